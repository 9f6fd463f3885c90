package engine

import (
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
)

// checkNewNames is for a sequence whose type an upcaster renames. A query by the old name does not match
// events that are stored with the new one, so old and new writers would issue the same numbers. It fails
// if such an event is the last. Otherwise it returns the condition that none comes before the append.
func (e *Engine) checkNewNames(ctx context.Context, c *firn.Condition, writes []command.Write) (*firn.Condition, error) {
	state, wider := e.store.State(), *c
	wider.FailIfEventsMatch, wider.After = slices.Clone(c.FailIfEventsMatch), state.Progress.Head
	var added []string
	for _, w := range writes {
		for _, b := range w.Records {
			if d, err := record.ParseDraft(b); err == nil && c.Covers(string(w.Stream)) {
				names := state.Definitions.Rules().Names(string(w.Stream), &d)
				added = append(added, addNames(wider.FailIfEventsMatch, string(d.Type), names)...)
			}
		}
	}
	if len(added) == 0 {
		return nil, nil
	}
	byAnyName, err := e.keptMatches(ctx, &wider, 1)
	if len(byAnyName) == 0 || err != nil {
		return &wider, err
	}
	byOldName, err := e.keptMatches(ctx, c, 1)
	if err != nil {
		return nil, err
	}
	if last := byAnyName[0]; len(byOldName) == 0 || byOldName[0].position < last.position {
		return nil, firn.Errorf(firn.ErrProgram, "the query misses the event at position %d in stream %q, which has the new name of a renamed type; add %q to the query's types",
			last.position, last.Stream, added)
	}
	return &wider, nil
}

// addNames adds a type's other names to the items that have it, and returns those that were missing.
func addNames(m firn.Match, typ string, names []string) (added []string) {
	for i := range m {
		for _, name := range names {
			if types := m[i].Types; slices.Contains(types, typ) && !slices.Contains(types, name) {
				m[i].Types, added = append(slices.Clip(types), name), append(added, name)
			}
		}
	}
	return added
}
