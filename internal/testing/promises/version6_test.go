//go:build integration

package promises

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
)

const (
	rentKey     = "rent/"  // followed by the round
	claimsGroup = "claims" // likewise; it is also the group's category

	// version6Heading is the first line of [listingVersion6]. Listings of earlier releases lack it.
	version6Heading = "recurring and bypassed"
)

func moved(stream, amount string) firn.Write {
	return firn.To(stream, firn.Any, firn.Draft{Type: "Moved", Data: fmt.Appendf(nil, `{"amount":%s}`, amount)})
}

func nextDelivery(t *testing.T, c firn.Consumer) firn.Delivery {
	t.Helper()
	for d, err := range c.Deliveries(t.Context()) {
		if err != nil {
			t.Fatal(err)
		}
		return d
	}
	t.Fatal("the consumer has ended")
	return firn.Delivery{}
}

// listingVersion6 continues [listingVersion5]: with recurrences and bypass types.
func listingVersion6(t *testing.T, db *client.Client) string {
	t.Helper()
	l := &lister{db: db, ctx: t.Context(), t: t}
	l.line(version6Heading)
	for s, err := range db.Schedules(l.ctx, firn.ScheduleQuery{State: firn.SchedulePending}) {
		l.must(err)
		if strings.HasPrefix(s.Key, rentKey) {
			l.line("schedule %s every %v, catch up %v, fired %d, last due %s", s.Key, s.Recurrence.Every, s.Recurrence.CatchUp, s.Fired, at(s.LastDue))
		}
	}
	groups, err := db.Groups(l.ctx)
	l.must(err)
	for _, g := range groups {
		l.line("group %s, bypass types %q", g.Name, g.BypassTypes)
	}
	return l.text.String()
}

// usesVersion6 shows that the release's constraint still refuses, its schedule still recurs, and its
// group continues where it was.
func usesVersion6(t *testing.T, db *client.Client) {
	t.Helper()
	l := &lister{db: db, ctx: t.Context(), t: t}
	_, err := db.Append(l.ctx, moved("wallet-1", "-0.31"))
	if e, ok := errors.AsType[*firn.Error](err); !ok || e.Constraint == nil {
		t.Errorf("an overdraft: %v, want a refusal by the constraint", err)
	}
	_, err = db.Append(l.ctx, moved("wallet-1", "-0.30"))
	l.must(err)
	if _, err := db.Change(l.ctx, "wallet-1", firn.Any, firn.Delete{}); !errors.Is(err, firn.ErrInvalid) {
		t.Errorf("deleting a permanent stream: %v, want %v", err, firn.ErrInvalid)
	}

	_, err = db.Append(l.ctx, firn.RescheduleIn(rentKey+"1", 0))
	l.must(err)
	testenv.Await(t, "the second firing", func() bool {
		s, err := db.Schedule(l.ctx, rentKey+"1")
		return err == nil && s.Fired == 2 && s.State == firn.SchedulePending
	})
	finishesClaims(t, db)
}

// finishesClaims gets the pending redelivery, bypasses the parked event once more, and replays it. No
// event that has bypassed it comes again.
func finishesClaims(t *testing.T, db *client.Client) {
	t.Helper()
	const group = claimsGroup + "1"
	l := &lister{db: db, ctx: t.Context(), t: t}
	c, err := db.Consume(l.ctx, group, 1)
	l.must(err)
	defer c.Close()
	var got []string
	handle := func(count int) {
		for range count {
			d := nextDelivery(t, c)
			got = append(got, fmt.Sprintf("%s@%d", strings.TrimPrefix(d.Event.Stream, group+"-"), d.Event.Revision))
			l.must(c.Settle(l.ctx, firn.Settlement{Token: d.Token, Outcome: firn.Ack}))
		}
	}
	handle(1)
	_, err = db.Append(l.ctx, firn.To(group+"-stuck", firn.Any, firn.Draft{Type: "TimedOut"}, firn.Draft{Type: "Closed"}))
	l.must(err)
	handle(1)
	_, err = db.Replay(l.ctx, group, firn.ParkedSelection{Stream: group + "-stuck"})
	l.must(err)
	handle(3)
	if want := []string{"redone@0", "stuck@3", "stuck@0", "stuck@1", "stuck@4"}; !slices.Equal(got, want) {
		t.Errorf("the group delivers %q, want %q", got, want)
	}
}
