package dryrun

import (
	"context"
	"fmt"
	"slices"

	"github.com/firndb/firn"
)

// Example is an event of a test.
type Example struct {
	firn.Event
	Place string // its file and line
}

// Locator returns the file and line of a place in a definition, such as "view pay". at is [namecheck.Expression.At].
type Locator func(subject string, at []string) string

// ExampleNotes returns the notes on some definitions, as a plan has them, from the events of tests. Each
// history begins with an empty store. Tests need not have events for every rule, so that is no note. It
// also returns the names that the events have.
func ExampleNotes(ctx context.Context, definitions []firn.Definition, histories [][]Example, parseView ViewParser, locate Locator) ([]string, *Names, error) {
	var places []string
	var samples []*sample
	for _, history := range histories {
		var events []firn.Event
		for _, e := range history {
			places = append(places, e.Place)
			e.Position = firn.Position(len(places))
			events = append(events, e.Event)
		}
		samples = append(samples, sampleOf(events))
	}
	o := Options{Head: firn.Position(len(places)), Workers: 1, ParseView: parseView, locate: locate}
	o.place = func(p firn.Position) string { return places[p-1] }
	c, err := newComparison(&Change{Next: definitions}, o)
	if err != nil {
		return nil, nil, err
	}
	for _, s := range slices.Concat([]*sample{sampleOf(nil)}, samples) { // so that each definition is observed
		c.events, c.sample = s, s
		if err := c.observeUpcasters(ctx); err != nil {
			return nil, nil, err
		}
		for _, f := range c.after.followers {
			if _, err := c.replayRows(ctx, nil, f, f.Prefixes); err != nil {
				return nil, nil, err
			}
		}
	}
	together, err := namesOf(ctx, samples)
	if err != nil {
		return nil, nil, err
	}
	if c.Head, _, err = together.Head(ctx, firn.Consistency{}); err != nil {
		return nil, nil, err
	}
	err = c.gatherWarnings(ctx, together)
	names := c.namesAfter(together)
	for _, e := range slices.Concat(histories...) {
		for _, misfit := range names.declared.Schemas.Misfits(&e.Event) {
			c.Warnings = append(c.Warnings, fmt.Sprintf("test event %s: %s (%s)", e.Type, misfit, e.Place))
		}
	}
	return c.Warnings, names, err
}

// namesOf returns a store with an empty event for each stream, type and version of some samples.
func namesOf(ctx context.Context, samples []*sample) (firn.Store, error) {
	type names struct {
		stream, typ string
		schema      uint32
	}
	store, seen := firn.Memory(), map[names]bool{}
	for _, s := range samples {
		for i := range s.events {
			n := names{s.events[i].Stream, s.events[i].Type, s.events[i].Schema}
			if seen[n] {
				continue
			}
			seen[n] = true
			if _, err := store.Append(ctx, firn.To(n.stream, firn.Any, firn.Draft{Type: n.typ, Schema: n.schema})); err != nil {
				return nil, err
			}
		}
	}
	return store, nil
}
