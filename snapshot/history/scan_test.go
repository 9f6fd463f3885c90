//go:build integration

package history_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
)

// TestScanSeesEachState compares what a condition gets after each event with the state
// that is loaded there. A scan keeps its own copy of the state, and changes it in place.
func TestScanSeesEachState(t *testing.T) {
	ctx := context.Background()
	var events []firn.Event
	for i, data := range []string{
		`{"a":{"b":1,"c":{"d":2}}}`, `{"a":{"c":{"d":null,"e":[1,{"f":null}]}}}`, ``, `{"a":5}`, `{"a":{"g":{"h":null}}}`,
		`{"a":null,"i":1,"i":{"j":1.10}}`, `[1]`, `{"k":1}`, `null`, ``, `{"l":{}}`, `{"l":{"m":1}}`,
	} {
		events = append(events, event(2*i, "T", data), event(2*i+1, "Ignored", `{"no":1}`))
	}
	for _, rules := range []string{`{T: merge, Ignored: ignore}`, `{T: merge, Ignored: .}`} {
		fold, err := snapshot.Parse([]byte("fold: f\ncategory: order\non: "+rules), firn.BinaryNumbers)
		if err != nil {
			t.Fatal(err)
		}
		p, m := past(fold, events...)
		for revision := range uint64(len(events)) {
			before, _ := m.State(ctx, revision)
			after, _ := m.State(ctx, revision+1)
			b, err := p.Scan(ctx, condition(t, fmt.Sprintf("$event.revision == %d and . == %s", revision, after.State)))
			if err != nil || !b.Found || string(b.HasState) != string(after.State) || revision > 0 && string(b.Had) != string(before.State) {
				t.Errorf("%s, revision %d: found %v, from %s to %s (%v); want from %s to %s", rules, revision, b.Found, b.Had, b.HasState, err, before.State, after.State)
			}
		}
	}
}
