//go:build integration

package servertest_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
)

func TestDerivedTags(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, testDerivedTags)
}

func testDerivedTags(t *testing.T) {
	c, ctx := servertest.Start(t, 3), t.Context()
	db := c.Dial()
	succeeds(db.Append(ctx,
		firn.To("booking-1", firn.Any, firn.Draft{Type: "Bookd", Data: []byte(`{"room":2}`)}),
		firn.To("booking-2", firn.Any, firn.Draft{Type: "Bookd", Data: []byte(`{"room":1}`), Tags: []string{"guest:7"}}),
	))(t)
	room := firn.Match{{Types: []string{"Booked"}, Tags: []string{"room:1"}}}
	book := func(db firn.Store, m firn.Match) error {
		_, err := db.Append(ctx, firn.To("booking-3", firn.Any, draft()), firn.Unless(m))
		return err
	}

	var early firn.Mark
	succeeds(eventStreams(db.Read(ctx, firn.Query{Match: room, Mark: &early})))(t)

	// The rule waits for a node that is down. Other tags work meanwhile.
	away := (c.AwaitLeader() + 1) % 3
	c.Stop(away)
	define(t, db, firn.UpcasterDefinition, "rooms", `{upcaster: rooms, tags: [{type: Bookd, key: room, value: /room}],
  steps: [{type: Bookd, from: 1, to: 1, renameType: Booked}]}`)
	succeeds(db.CreateGroup(ctx, firn.Group{Name: "room", Match: room}))(t)
	wantKind(t, "a stored tag", book(db, firn.Match{{Tags: []string{"guest:7"}}}), firn.ErrConflict)
	leader := c.Node(c.AwaitLeader()).Store()
	_, err := eventStreams(leader.Read(ctx, firn.Query{Match: room}))
	wantKind(t, "a read before the rule is in force", err, firn.ErrUnavailable)
	wantKind(t, "a condition before the rule is in force", book(leader, room), firn.ErrUnavailable)
	testenv.Await(t, "the status warns", func() bool {
		return strings.Contains(strings.Join(succeeds(db.Status(ctx, c.Address(c.AwaitLeader())))(t).Warnings, "\n"), "rules are waiting for")
	})

	c.Run(away)
	testenv.Await(t, "the rule is in force", func() bool { return errors.Is(book(db, room), firn.ErrConflict) })
	_, err = db.Append(ctx, firn.UnlessSince(room, early))
	wantKind(t, "a decision on a read from before the rule", err, firn.ErrConflict)
	since := succeeds(db.Definitions(ctx, firn.TagsDefinition, firn.Point{}))(t)[0].Position
	succeeds(db.Append(ctx, firn.UnlessSince(room, firn.Mark{At: since, History: early.History})))(t)
	var found []firn.Event
	for e, err := range db.Read(ctx, firn.Query{Match: room}) {
		found = append(found, succeeds(e, err)(t))
	}
	for m, err := range db.Subscribe(ctx, firn.Query{Match: room}) {
		if succeeds(m, err)(t).Mark == nil {
			found = append(found, m.Event)
			break
		}
	}
	consumer := succeeds(db.Consume(ctx, "room", 0))(t)
	for d, err := range consumer.Deliveries(ctx) {
		found = append(found, succeeds(d, err)(t).Event)
		break
	}
	consumer.Close()
	for _, e := range found {
		if len(found) != 3 || e.Type != "Booked" || !slices.Equal(e.Tags, []string{"guest:7", "room:1"}) {
			t.Fatalf("the read, the subscription and the group got %+v", found)
		}
	}
	if raw := succeeds(eventStreams(db.Read(ctx, firn.Query{Match: room, Raw: true})))(t); len(raw) > 0 {
		t.Errorf("a raw read found %q", raw)
	}

	define(t, db, firn.UpcasterDefinition, "rooms", "")
	if err := book(db, firn.Match{{Tags: []string{"room:1"}}}); err != nil {
		t.Errorf("without the rule: %v", err)
	}
}

func TestConditionsNeedAllStreams(t *testing.T) {
	t.Parallel()
	c, ctx := servertest.Start(t, 1), t.Context()
	admin := as(t, c.Address(0), defineUser(t, c.Dial(), "root", firn.RoleAdmin))
	event, m := firn.Draft{Type: "T", Tags: []string{"x"}}, firn.Match{{Tags: []string{"x"}}}
	done := succeeds(admin.Append(ctx, firn.To("secret-1", firn.Any, event), firn.To("order-1", firn.Any, event, event)))(t)
	for _, user := range []struct {
		name, rules string
		first       int // the first write that it may read
		want        firn.Kind
	}{
		{"all", `{"allow":["read","append:order-"]}`, 0, firn.ErrConflict},
		{"some", `{"allow":["all:order-"]}`, 1, firn.ErrForbidden},
		{"most", `{"allow":["read,append"],"deny":["read:secret-"]}`, 1, firn.ErrForbidden},
	} {
		db := as(t, c.Address(0), userWith(t, admin, user.name, user.rules))
		_, err := db.Append(ctx, firn.To("order-2", firn.Any, event), firn.Unless(m))
		wantKind(t, user.name, err, user.want)
		var read firn.Mark
		seen := succeeds(eventStreams(db.Read(ctx, firn.Query{Match: m, Limit: 1, Mark: &read})))(t)
		if w := done.Writes[user.first]; !slices.Equal(seen, []string{w.Stream}) || read.At != w.FirstPosition {
			t.Errorf("%s read %q up to %d", user.name, seen, read.At)
		}
	}
}
