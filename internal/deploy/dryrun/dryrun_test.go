//go:build integration

package dryrun

import (
	"context"
	"slices"
	"testing"

	"github.com/firndb/firn"
)

// memory is a store without consumer groups.
type memory struct{ firn.Store }

func (memory) Groups(context.Context) ([]firn.Group, error) { return nil, nil }

// hundredEvents returns a store in which category a has gaps.
func hundredEvents(t *testing.T) memory {
	db := memory{firn.NewMemory(firn.MemoryOptions{})}
	for i := range 100 {
		stream := "a-1"
		if i%7 == 0 || (i > 60 && i < 80) {
			stream = "b-1"
		}
		if _, err := db.Append(t.Context(), firn.To(stream, firn.Any, firn.Draft{Type: "T", Data: []byte(`{}`)})); err != nil {
			t.Fatal(err)
		}
	}
	return db
}

func TestRangesAreTheWholeHistory(t *testing.T) {
	db := hundredEvents(t)
	for _, query := range []firn.Query{{All: true}, {Category: "a"}, {Category: "none"}} {
		r := &rangeReader{store: db, query: query, head: 100}
		var got, want []firn.Position
		ranges := r.ranges(t.Context(), 9, 2)
		for _, events := range ranges {
			for e, err := range events {
				if err != nil {
					t.Fatal(err)
				}
				got = append(got, e.Position)
			}
		}
		for e := range db.Read(t.Context(), query) {
			want = append(want, e.Position)
		}
		if len(ranges) != 8 || !slices.Equal(got, want) || r.done.Load() != 100 {
			t.Errorf("%+v: %d ranges gave %v, want %v; %d positions are done", query, len(ranges), got, want, r.done.Load())
		}
	}
}

func TestUnreadableUpcasterIsLeftOut(t *testing.T) {
	u := []byte("{upcaster: new, category: a, steps: [{type: T, from: 1, to: 2, jq: .n = 1}]}")
	db := hundredEvents(t)
	for name, want := range map[string]struct{ events, notes int }{
		"other": {events: 69, notes: 1},
		"new":   {events: 100}, // the one that is replaced may have been about any category
	} {
		inForce := []firn.Definition{{Name: name, Source: []byte("of a later release"), Numbers: firn.DecimalNumbers}}
		r, err := Upcaster(t.Context(), db, u, inForce, Options{Head: 100, Workers: 1, Failures: 1})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if int(r.Events) != want.events || r.Changed != 69 || len(r.Remarks) != want.notes {
			t.Errorf("%s: %d events, %d changed, notes %q; want %+v", name, r.Events, r.Changed, r.Remarks, want)
		}
	}
}
