package dryrun

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/noevents"
)

// tryFollower computes its rows with and without erasures, if these change events that it follows.
func (r *erasureRun) tryFollower(ctx context.Context, f *Follower) error {
	for _, subject := range r.subjects {
		reached := slices.DeleteFunc(slices.Clone(f.Prefixes), func(prefix string) bool { return !r.reached[subject][firn.Category(prefix)] })
		if len(reached) > 0 && f.Route != nil {
			if err := r.replay(ctx, f, subject, firn.Query{All: true, StreamPrefixes: f.Prefixes}); err != nil {
				return err
			}
			continue
		}
		for _, prefix := range reached {
			err := r.eachStream(ctx, r.store, prefix, func(name string) error { return r.replay(ctx, f, subject, firn.Query{Stream: name}) })
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// replay applies the events of a query to two sets of rows, as stored and as erased.
func (r *erasureRun) replay(ctx context.Context, f *Follower, subject string, q firn.Query) error {
	q.Raw = true
	return r.eachPartition(r.store, func(part *partition) error {
		stored, erased := newRows(f, part), newRows(f, part)
		err := r.replayPartition(ctx, &stored, &erased, subject, q)
		for _, key := range slices.Sorted(maps.Keys(erased.byKey)) {
			if report := erased.byKey[key].report; report != nil {
				r.add(*report)
			}
		}
		return err
	})
}

func (r *erasureRun) replayPartition(ctx context.Context, stored, erased *rows, subject string, q firn.Query) error {
	f := stored.Follower
	shownErased := func(ctx context.Context, e firn.Event) (Event, error) {
		return r.shown(ctx, r.erase(&e, subject, false).Event)
	}
	for e, err := range r.store.Read(ctx, r.query(q)) {
		if noevents.Is(err) {
			return nil
		}
		if err == nil {
			err = stored.recall(ctx, &e, 0, r.shown)
		}
		if err == nil {
			err = erased.recall(ctx, &e, 0, shownErased)
		}
		if err != nil {
			return err
		}
		c := r.erase(&e, subject, false)
		before, err := r.shown(ctx, e)
		after := before
		if err == nil && c.rules != "" {
			after, err = r.shown(ctx, c.Event)
		}
		if err != nil {
			return err
		}
		broken, _, err := stored.apply(ctx, &before, "")
		if err != nil {
			return err
		}
		_, failures, err := erased.apply(ctx, &after, c.rules)
		if err != nil {
			return err
		}
		if losesList := stored.replacedAt == e.Position && erased.replacedAt != e.Position; losesList && len(failures) == 0 && stored.part.isFirst() {
			r.fail(&e, cmp.Or(c.rules, "the rules for "+subject), f.String()+
				": replace does not hold for the erased event, so any earlier list would count again; erase the list to [], or let replace test $event.type")
		}
		if f.Protects && c.rules != "" {
			r.compareNumbers(f, stored.byKey[e.Stream], erased.byKey[e.Stream])
		}
		// A failed step of an upcaster is reported once, by tryEvent.
		for _, w := range failures {
			// The erasure may have changed the key, so the row in the same place counts too.
			failsAnyway := slices.ContainsFunc(broken, func(b *row) bool { return b.key == w.key || b.place == w.place })
			if failsAnyway || after.Fault != nil {
				continue
			}
			// A row is reported at the end of the pass, which may still drop it.
			w.report = &ErasureFailure{Event: e, Rule: cmp.Or(w.rules, "the rules for "+subject), Cause: w.explain(f, &e, w.failure), Row: w.key}
			if w.ofKeys {
				r.add(*w.report)
			}
		}
		stored.part.fit(&e, stored, erased)
		r.count(&e)
	}
	return nil
}

// compareNumbers notes a rule that would change a balance. Names in a state are meant to change.
func (r *erasureRun) compareNumbers(f *Follower, stored, erased *row) {
	note := fmt.Sprintf("erasing by %s changes numbers in the states of the %s, which protects its category; unless those numbers are personal, replace only fields that the fold does not compute with", erased.rules, f)
	if stored.failure != nil || erased.failure != nil || slices.Contains(r.report.Notes, note) {
		return
	}
	if !slices.Equal(numbersIn(stored.state), numbersIn(erased.state)) {
		r.report.Notes = append(r.report.Notes, note)
	}
}

// numbersIn returns the numbers of a state, sorted, because an erasure may change their keys.
func numbersIn(state Row) (numbers []json.Number) {
	text, _ := state.JSON() // a fold's does not fail
	tokens := json.NewDecoder(bytes.NewReader(text))
	tokens.UseNumber()
	for token, err := tokens.Token(); err == nil; token, err = tokens.Token() {
		if number, ok := token.(json.Number); ok {
			numbers = append(numbers, number)
		}
	}
	slices.Sort(numbers)
	return numbers
}

func (w *row) explain(f *Follower, e *firn.Event, failure error) string {
	if w.rules == "" || w.position == e.Position {
		return fmt.Sprintf("%s: %v", f, failure)
	}
	return fmt.Sprintf("%s, once @%d is erased: %v", f, w.position, failure)
}
