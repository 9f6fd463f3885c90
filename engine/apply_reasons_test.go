//go:build integration

package engine_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// The reasons are in the hash chain. They are those that the release 30f3e266 stores, and never change.
func TestStoredReasons(t *testing.T) {
	t.Parallel()
	scheduleID, now := firn.ID{1}, openScheduling(t).now
	scheduled := func(n int) firn.Draft { // as the schedule will append it
		return firn.Draft{ID: firn.DeriveID(scheduleID, n), Type: "A", CausationID: scheduleID.String(), CorrelationID: "c", Occurred: now}
	}
	first, second := scheduled(0), scheduled(1)
	id := first.ID.String()
	to := func(expect firn.Expectation, drafts ...firn.Draft) firn.Write {
		return firn.To("order-1", expect, drafts...)
	}
	due := dueEvent("due-1", "")
	paid := firn.Unless(firn.Match{{Types: []string{"A"}}})
	for _, c := range []struct {
		scheduled []firn.Write
		meanwhile []any // writes, and changes of order-1
		want      string
	}{
		{[]firn.Write{to(firn.Exists, first)}, nil, `stream "order-1": expected a live stream, but there is no such stream`},
		{[]firn.Write{to(firn.None, first)}, []any{to(firn.Any, second)}, `stream "order-1": expected no stream, but it is at revision 0`},
		{[]firn.Write{to(firn.At(3), first)}, []any{to(firn.Any, second), firn.Delete{}}, `stream "order-1": expected revision 3, but it was deleted at revision 0`},
		{[]firn.Write{due, paid}, []any{to(firn.Any, first)},
			`condition 1 failed: the event at position 2 matches it (type "A", stream "order-1", revision 0, id ` + id + `); read again and decide again`},
		{[]firn.Write{due, paid}, []any{to(firn.Any, first), firn.Delete{}}, `condition 1 failed: the event at position 2 has matched it since the schedule was set`},
		{[]firn.Write{to(firn.Any, first)}, []any{to(firn.Any, second), firn.Delete{}}, `the stream "order-1" was deleted at position 3, after the schedule was set`},
		{[]firn.Write{to(firn.Any, first)}, []any{firn.Tombstone{}}, `the stream "order-1" was tombstoned at position 2; its name is out of use for good, choose another`},
		{[]firn.Write{to(firn.Any, first)}, []any{to(firn.Any, firn.Draft{ID: first.ID, Type: "B"})},
			`stream "order-1" holds the id ` + id + ` at position 2 with other content; a new event needs a new id`},
		{[]firn.Write{to(firn.Any, first)}, []any{to(firn.Any, first)}, `another append has stored the schedule's events, up to position 2`},
		{[]firn.Write{to(firn.Any, first, second)}, []any{to(firn.Any, first)},
			`1 of the append's 2 events are already stored (the first is ` + id + `); repeat an append whole, or leave them out`},
		{[]firn.Write{to(firn.Any, first, second)}, []any{to(firn.Any, second, first)},
			`the append's 2 events are all stored (the first is ` + id + `), but not one behind the other in this order; repeat an append as it was`},
		{[]firn.Write{to(firn.None, first)}, []any{to(firn.Any, first), firn.Delete{}},
			`the event ` + id + ` is stored in stream "order-1" at position 2 already, and the stream was deleted at position 3; with new ids it can begin again, unless it was tombstoned`},
	} {
		s := openScheduling(t)
		set := firn.ScheduleIn("k", 0, c.scheduled...)
		set.Schedule.ID = scheduleID
		s.do(s.item(set))
		for _, step := range c.meanwhile {
			switch step := step.(type) {
			case firn.Write:
				s.do(s.item(step))
			case firn.Life:
				s.life("order-1", step)
			}
		}
		s.do(s.due())
		if got := s.show("k").Reason; got == nil || got.Message != c.want {
			t.Errorf("the stored reason is\n%v\nwant\n%s", got, c.want)
		}
	}
}

// Apply stores these names in events. More may be added at the end.
func TestStoredNames(t *testing.T) {
	t.Parallel()
	const kinds = "[internal invalid too-large conflict tombstoned id-reused partial-repeat not-found deleted unavailable not-leader no-space " +
		"unknown damaged unauthenticated forbidden other-history unsupported busy before-store already-exists timeout stale program deleted-since"
	if got := fmt.Sprint(firn.Kinds()); !strings.HasPrefix(got, kinds) {
		t.Errorf("the kinds of errors are %s", got)
	}
	var classes []string
	for class := command.Class(1); class <= command.ClassView; class++ {
		classes = append(classes, class.String())
	}
	if got := strings.Join(classes, " "); got != "group fold upcaster schema user role removal tags view" {
		t.Errorf("the classes of definitions are %s", got)
	}
}
