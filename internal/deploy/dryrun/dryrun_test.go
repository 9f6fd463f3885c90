//go:build integration

package dryrun

import (
	"context"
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

// check tries one definition, whose name is u, beside those of the options and some upcasters.
func check(t *testing.T, db Events, class firn.DefinitionClass, source string, upcasters []firn.Definition, o Options) (*Report, []string) {
	t.Helper()
	next := firn.Definition{Class: class, Name: "u", Source: []byte(source)}
	effects, err := Check(t.Context(), db, Change{InForce: upcasters, Next: []firn.Definition{next}, All: true}, o)
	if err != nil {
		t.Fatal(err)
	}
	return &effects.Report, effects.NotesOn(&next)
}

func TestCheckBesideOtherUpcasters(t *testing.T) {
	const u = "{upcaster: u, category: a, steps: [{type: T, from: 1, to: 2, jq: .n = 1}]}"
	db := hundredEvents(t)
	for _, c := range []struct {
		name, source  string
		events, notes int
	}{
		{"unreadable", "of a later release", 69, 1},
		{"u", "{upcaster: u, category: b, steps: [{type: T, from: 1, to: 2}]}", 100, 0}, // the events of b lose it
	} {
		inForce := []firn.Definition{{Class: firn.UpcasterDefinition, Name: c.name, Source: []byte(c.source), Numbers: firn.DecimalNumbers}}
		r, notes := check(t, db, firn.UpcasterDefinition, u, inForce, Options{Head: 100, Workers: 1, Failures: 1})
		if int(r.Upcast.Events) != c.events || r.Upcast.Changed != 69 || len(notes) != c.notes {
			t.Errorf("%s: %d events, %d changed, notes %q", c.name, r.Upcast.Events, r.Upcast.Changed, notes)
		}
	}
}
