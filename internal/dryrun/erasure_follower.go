package dryrun

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
)

// Follower is a fold or a view: it makes states of events in today's shape.
type Follower struct {
	Name     string   // such as "view orders"
	Prefixes []string // of the streams that it follows; each has a whole category

	// Route returns the rows of an event, and what its stream remembers. It gets that again with the
	// stream's next event, also after an error. nil: each stream is a row.
	Route func(ctx context.Context, e *firn.Event, remembered any) (_ []Target, remembers any, _ error)

	// Start returns the function that applies events to a new row.
	Start func() (Step, error)
}

// Target is a row of an event.
type Target struct {
	Key   string
	Input any // for its Step
}

// Step applies an event to a row. After an error it is not called again.
type Step func(ctx context.Context, e *firn.Event, input any) error

func foldFollower(fold *snapshot.Declared) *Follower {
	return &Follower{Name: "fold " + fold.Name(), Prefixes: []string{fold.Category() + "-"}, Start: func() (Step, error) {
		row, err := fold.StartRow(nil)
		if err != nil {
			return nil, err
		}
		return func(ctx context.Context, e *firn.Event, _ any) error { return row.Step(ctx, e) }, nil
	}}
}

// tryFold tries a fold on the events as the rules in force would erase them.
func tryFold(ctx context.Context, store Store, fold *snapshot.Declared, o Options) (ErasureReport, error) {
	r, err := runInForce(store, o)
	if r == nil || err != nil {
		return ErasureReport{}, err
	}
	err = r.eachStored(ctx, fold.Category(), func(context.Context, *firn.Event, *change) error { return nil })
	if err == nil {
		err = r.tryFollower(ctx, foldFollower(fold))
	}
	return r.finish(), err
}

// loadDefinitions reads the schemas, and returns the folds and views. One that cannot be read is
// left out with a note.
func (r *erasureRun) loadDefinitions() (followers []*Follower, err error) {
	folds := map[string]*snapshot.Declared{}
	add := func(d *firn.Definition) error {
		switch d.Class {
		case firn.SchemaDefinition:
			s, err := parseSchema(d)
			if err == nil {
				r.schemas = append(r.schemas, s)
			}
			return err
		case firn.FoldDefinition:
			fold, err := snapshot.ParseWith(d.Source, d.Numbers)
			if err == nil {
				folds[d.Name], followers = fold, append(followers, foldFollower(fold))
			}
			return err
		}
		view, err := r.ParseView(d.Source, folds)
		if err == nil {
			followers = append(followers, view)
		}
		return err
	}
	for _, class := range []firn.DefinitionClass{firn.SchemaDefinition, firn.FoldDefinition, firn.ViewDefinition} {
		defined, err := r.definitions(class)
		if err != nil && !errors.Is(err, firn.ErrUnsupported) { // a store of an earlier release has no views
			return nil, err
		}
		for i := range defined {
			if err := add(&defined[i]); err != nil {
				r.report.Notes = append(r.report.Notes, fmt.Sprintf("the %s %s cannot be read, and was not tried on erased events: %v", class, defined[i].Name, err))
			}
		}
	}
	return followers, nil
}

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
			for info, err := range r.store.Streams(ctx, firn.StreamQuery{Prefix: prefix, Bound: firn.PositionPoint(r.Head)}) {
				if err == nil && info.State == firn.Live && info.Events > 0 {
					err = r.replay(ctx, f, subject, firn.Query{Stream: info.Name})
				}
				if err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// rowsMax bounds the memory of a replay. Only a view with a key has more than one row in it.
const rowsMax = 100_000

// replay applies the events of a query to two sets of rows, as stored and as erased.
func (r *erasureRun) replay(ctx context.Context, f *Follower, subject string, q firn.Query) error {
	q.Raw = true
	stored, erased := newRows(f), newRows(f)
	for e, err := range r.store.Read(ctx, r.query(q)) {
		if errors.Is(err, firn.ErrTombstoned) || errors.Is(err, firn.ErrNotFound) {
			return nil // gone since it was listed
		}
		if err != nil {
			return err
		}
		if max(len(stored.byKey), len(erased.byKey), len(stored.remembered)) > rowsMax {
			r.report.Notes = append(r.report.Notes, fmt.Sprintf("the %s has over %d rows or remembers as many streams; it was tried on erased events before position %d only", f.Name, rowsMax, e.Position))
			return nil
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
		// A failed step of an upcaster is reported once, by tryEvent.
		for _, w := range failures {
			// The erasure may have changed the key, so the row in the same place counts too.
			failsAnyway := slices.ContainsFunc(broken, func(b *row) bool { return b.key == w.key || b.place == w.place })
			if !failsAnyway && after.Fault == nil {
				r.add(ErasureFailure{Event: e, Rule: cmp.Or(w.rules, "the rules for "+subject), Cause: w.explain(f, &e, w.failure), Row: w.key})
			}
		}
	}
	return nil
}

// rows are the states of a follower.
type rows struct {
	*Follower
	byKey      map[string]*row
	remembered map[string]any // by stream
}

func newRows(f *Follower) rows { return rows{f, map[string]*row{}, map[string]any{}} }

type row struct {
	key     string
	step    Step
	failure error
	place   int // among the rows of its last event

	// Of its last event that an erasure would change.
	rules    string
	position firn.Position
}

// apply gives an event to its rows. It returns those that are broken afterwards, and those that fail
// at this event. A failure of the keys counts as a row without one. An error is not the event's fault.
func (s rows) apply(ctx context.Context, e *firn.Event, rules string) (broken, failed []*row, _ error) {
	targets := []Target{{Key: e.Stream}}
	if s.Route != nil {
		var remembers any
		var failure error
		if targets, remembers, failure = s.Route(ctx, e, s.remembered[e.Stream]); remembers != nil {
			s.remembered[e.Stream] = remembers
		}
		if failure != nil {
			w := &row{failure: failure, rules: rules, position: e.Position}
			broken, failed = []*row{w}, []*row{w}
		}
	}
	for i, t := range targets {
		w, failsNow := s.applyToRow(ctx, e, t, rules)
		if w.place = i; w.failure != nil {
			broken = append(broken, w)
		}
		if failsNow {
			failed = append(failed, w)
		}
	}
	for _, w := range failed {
		if errors.Is(w.failure, firn.ErrUnavailable) {
			return nil, nil, w.failure
		}
	}
	return broken, failed, ctx.Err()
}

func (s rows) applyToRow(ctx context.Context, e *firn.Event, t Target, rules string) (_ *row, failsNow bool) {
	w := s.byKey[t.Key]
	failedBefore := w != nil && w.failure != nil
	if w == nil {
		w = &row{key: t.Key}
		s.byKey[t.Key] = w
		w.step, w.failure = s.Start()
	}
	if rules != "" {
		w.rules, w.position = rules, e.Position
	}
	switch {
	case w.failure != nil:
	case e.Fault != nil:
		w.failure = e.Fault
	default:
		w.failure = w.step(ctx, e, t.Input)
	}
	return w, w.failure != nil && !failedBefore
}

func (w *row) explain(f *Follower, e *firn.Event, failure error) string {
	if w.rules == "" || w.position == e.Position {
		return fmt.Sprintf("%s: %v", f.Name, failure)
	}
	return fmt.Sprintf("%s, once @%d is erased: %v", f.Name, w.position, failure)
}
