package snapshot_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
)

// permits returns the events of one application for a permit.
func permits() []firn.Event {
	var events []firn.Event
	for i, typ := range []string{"Received", "Checked", "Determined", "Sent", "Advised", "Closed"} {
		data := fmt.Sprintf(`{"task":"task-%d","group":"Group %d","resource":"Resource%d","lifecycle":"complete"`, 4000+i, i%3, 20+i%2)
		if i == 0 {
			data += `,"channel":"Internet","department":"General","responsible":"Resource26","deadline":"2010-11-26 00:00:00+01:00"`
		}
		events = append(events, firn.Event{
			Stream: "permit-891", Revision: firn.Revision(i), Position: firn.Position(5000 + i), ID: firn.ID{1, byte(i)}, Type: typ,
			Time: time.Date(2010, 10, 2, 7, i, 39, 266e6, time.UTC), ContentType: firn.JSON, Data: []byte(data + "}"),
		})
	}
	return events
}

// BenchmarkApply measures one event, with the state read as a value after it. The state is
// read from JSON and written again once for each stream of six events.
func BenchmarkApply(b *testing.B) {
	for _, c := range []struct{ name, on string }{
		{"assignments", `{Received: ".channel = $event.data.channel | .opened = $event.time | .steps = 1",
			Sent: ".sent = $event.time | .steps += 1", "*": ".steps += 1"}`},
		{"branches", `{"*": 'if $event.data.group == "Group 1" then .sent = $event.time else .steps += 1 end'}`},
		{"sum", `{"*": ".balance += 19.99"}`},
		{"products", `{"*": ".balance += (19.99 * 3 * 1.19 * 100 | round) / 100"}`},
		{"whole-event", `{"*": '.last = ($event | length)'}`},
		{"merge", `{"*": merge}`},
	} {
		b.Run(c.name, func(b *testing.B) {
			fold, err := snapshot.Parse([]byte("{fold: permits, category: permit, numbers: decimal, initial: {steps: 0, sent: null}, on: "+c.on+"}"), firn.BinaryNumbers)
			if err != nil {
				b.Fatal(err)
			}
			events := permits()
			var state snapshot.State
			b.ReportAllocs()
			for i := 0; b.Loop(); i = (i + 1) % len(events) {
				if i == 0 {
					if state, err = fold.Start(nil); err != nil {
						b.Fatal(err)
					}
				}
				_, err := state.(interface {
					ApplyValue(context.Context, *firn.Event) (any, error)
				}).ApplyValue(b.Context(), &events[i])
				if err == nil && i == len(events)-1 {
					_, err = state.JSON()
				}
				if err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
