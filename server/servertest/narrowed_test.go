//go:build integration

package servertest_test

import (
	"errors"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/aggregate"
	"github.com/firndb/firn/server/servertest"
)

func TestTenantsUseNarrowedConditions(t *testing.T) {
	t.Parallel()
	ctx, c := t.Context(), servertest.Start(t, 1)
	boss := as(t, c.Address(0), defineUser(t, c.Dial(), "boss", firn.RoleAdmin))
	tenant := as(t, c.Address(0), defineUser(t, boss, "tenant", firn.RoleWrite, "acme-"))
	room := firn.Match{{Tags: []string{"room:1"}}}
	book := func(stream string) firn.Write {
		return firn.To(stream, firn.Any, firn.Draft{Type: "Booked", Data: []byte("1"), Tags: []string{"room:1"}})
	}
	succeeds(boss.Append(ctx, book("globex-1")))(t)

	for what, w := range map[string]firn.Write{
		"all streams":      firn.Unless(room),
		"a shorter prefix": firn.Unless(room).InPrefix("acme"),
		"another category": firn.Unless(room).InCategory("globex"),
		"another stream":   firn.UnlessHas("globex-1", "Booked"),
		"in a schedule":    firn.ScheduleIn("k", time.Hour, book("acme-1"), firn.UnlessHas("globex-1", "Booked")),
	} {
		_, err := tenant.Append(ctx, book("acme-1"), w)
		wantKind(t, what, err, firn.ErrForbidden)
	}

	errTaken := errors.New("the room is taken")
	decide := func(taken bool) ([]firn.Write, error) {
		if taken {
			return nil, errTaken
		}
		return []firn.Write{book("acme-1")}, nil
	}
	// Last comes first, because it refuses to decide after a delete.
	for _, isTaken := range []aggregate.Query[bool]{{Stream: "acme-1", Last: true}, {Stream: "acme-1"}, {Category: "acme"}, {Prefix: "acme-"}} {
		isTaken.Match, isTaken.Apply = room, func(bool, firn.Event) (bool, error) { return true, nil }
		command := firn.NewID()
		first := succeeds(isTaken.Decide(ctx, tenant, command, decide))(t)
		if again := succeeds(isTaken.Decide(ctx, tenant, command, decide))(t); !again.Repeated || again.Position != first.Position {
			t.Errorf("the repeated command got %+v, the first %+v", again, first)
		}
		if _, err := isTaken.Decide(ctx, tenant, firn.NewID(), decide); !errors.Is(err, errTaken) {
			t.Errorf("the second booking: %v", err)
		}
		succeeds(tenant.Change(ctx, "acme-1", firn.Any, firn.Delete{}))(t)
	}

	guard := firn.UnlessHas("acme-2", "Booked")
	succeeds(tenant.Append(ctx, firn.ScheduleIn("acme-2/book", time.Hour, book("acme-2"), guard)))(t)
	if kept := succeeds(tenant.Schedule(ctx, "acme-2/book"))(t).Writes[1].Condition; kept.Stream != "acme-2" || !kept.FailIfEventsMatch.Equal(guard.Condition.FailIfEventsMatch) {
		t.Errorf("the schedule has the condition %+v", kept)
	}
}
