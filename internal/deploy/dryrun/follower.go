package dryrun

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/snapshot"
)

// Follower is a fold or a view: it makes states of events in today's shape.
type Follower struct {
	Class    firn.DefinitionClass
	Name     string
	Version  string   // identifies all that its rows depend on, except upcasters
	UsesTags bool     // its rows may depend on derived tags
	Prefixes []string // of the streams that it follows; each has a whole category
	Types    []string // that have a rule
	Columns  []string // of a view
	Answers  []string // the kinds of queries that not every view answers

	HasPast   bool          // it answers queries of the past
	Retention time.Duration // how far back; 0: there is no limit

	// For its notes.
	Fold, Memory       *snapshot.Declared // of its states, and of what a view remembers; Memory may be nil
	On                 map[string]string  // see [snapshot.Declared.RuleTexts]
	Protects           bool               // it is a fold that is permanent or has constraints, other than unique ones
	Key, Each, Replace *jq.Program        // of a view; each may be nil
	Numbers            firn.Numbers
	RememberedTypes    []string // that have a rule under remember
	AcceptsPartial     bool
	Subtracts          bool   // an event can leave a row without a fold of the others
	NotAdditive        string // see [RowStats]

	// Route finds the rows of an event. It returns what the stream remembers also with an error. nil: each
	// stream is a row.
	Route func(ctx context.Context, e *Event, remembered any) (Route, error)

	Start func() (Row, error)
}

// ruleName returns the type whose rule an event gets, or "*".
func (f *Follower) ruleName(e *firn.Event) string {
	for typ := range e.Types() {
		if f.On[typ] != "" {
			return typ
		}
	}
	return "*"
}

func (f *Follower) String() string { return fmt.Sprintf("%s %s", f.Class, f.Name) }

func (f *Follower) categories() (all []string) {
	for _, prefix := range f.Prefixes {
		all = append(all, firn.Category(prefix))
	}
	return slices.Compact(all)
}

func (f *Follower) follows(stream string) bool {
	return slices.ContainsFunc(f.Prefixes, func(prefix string) bool { return strings.HasPrefix(stream, prefix) })
}

// Route is where an event goes.
type Route struct {
	Targets   []Target
	Keyless   bool // a key is null, although the event has a rule
	Replaces  bool // its items replace the earlier ones
	Remembers any  // for the stream's next event
}

// Target is a row of an event.
type Target struct {
	Key    string
	Input  any        // for its Step
	Shared *SharedKey // nil unless several items have the key
}

// Row is one state of a follower.
type Row interface {
	// Step applies an event. After an error it is not called again.
	Step(ctx context.Context, e *Event, input any) error

	// JSON returns the state of a fold, or the columns of a view; null if the view has no such row.
	JSON() ([]byte, error)

	// Columns returns the values of a view's row, which == can compare; nil if there is no such row, and for a fold.
	Columns() []any

	// Bytes returns the size of a view's state; 0 for a fold.
	Bytes() int
}

type foldRow struct {
	state snapshot.Row
	from  firn.Revision // earlier events are in the snapshot that it began with
}

func (r foldRow) Step(ctx context.Context, e *Event, _ any) error {
	if e.Revision < r.from {
		return nil
	}
	return r.state.Step(ctx, &e.Event)
}

func (r foldRow) JSON() ([]byte, error) { return r.state.Text(), nil }
func (foldRow) Columns() []any          { return nil }
func (foldRow) Bytes() int              { return 0 }

func foldFollower(fold *snapshot.Declared) *Follower {
	return &Follower{
		HasPast: true, On: fold.RuleTexts(),
		Class: firn.FoldDefinition, Name: fold.Name(), Version: fold.Category() + " " + fold.RulesID(),
		Prefixes: []string{fold.Category() + "-"}, Types: fold.Types(), Protects: fold.Permanent() || len(fold.Constraints()) > 0,
		Fold: fold, Numbers: fold.Numbers(),
		Start: func() (Row, error) {
			state, err := fold.StartRow(nil)
			return foldRow{state: state}, err
		},
	}
}

// rows are the states of a follower.
type rows struct {
	*Follower
	byKey      map[string]*row
	remembered map[string]any // by stream
	keyless    uint64         // events
	replacedAt firn.Position  // of the last event that has replaced a list
	targets    []Target       // of the last event

	observer     *observer  // may be nil
	failures     *failures  // likewise
	part         *partition // nil: they are all
	hasForgotten bool       // remembered may lack a stream
}

func newRows(f *Follower, part *partition) rows {
	return rows{Follower: f, part: part, byKey: map[string]*row{}, remembered: map[string]any{}}
}

type row struct {
	key       string
	ofKeys    bool // it is the failure of an event's keys
	state     Row
	failure   error
	failedAt  firn.Position
	goesOn    bool // it has failed, and state still follows the events; see failures.stepPast
	place     int  // among the rows of its last event
	events    uint64
	isPartial bool // it is a stream whose first events are hidden

	// Of its last event that an erasure would change.
	rules    string
	position firn.Position
	report   *ErasureFailure // if it fails only because of an erasure
}

// apply gives an event to its rows. It returns those that are broken afterwards, and those that fail
// at this event. A failure of the keys counts as a row without one. An error is not the event's fault.
func (s *rows) apply(ctx context.Context, e *Event, rules string) (broken, failed []*row, _ error) {
	targets := []Target{{Key: e.Stream}}
	if s.Route != nil {
		route, failure := s.Route(ctx, e, s.remembered[e.Stream])
		if targets = route.Targets; route.Remembers != nil {
			s.remembered[e.Stream] = route.Remembers
		}
		if route.Replaces {
			s.replacedAt = e.Position
		}
		if route.Keyless && failure == nil && s.part.isFirst() {
			s.keyless++
		}
		if failure != nil && s.part.isFirst() {
			w := &row{ofKeys: true, failure: failure, failedAt: e.Position, rules: rules, position: e.Position}
			broken, failed = []*row{w}, []*row{w}
		}
	}
	if s.part.isFirst() {
		s.observer.watch(&e.Event)
		s.observer.addSharedKeys(ctx, s.Follower, e, targets)
	}
	for i, t := range targets {
		if !s.part.has(t.Key) {
			continue
		}
		w, failsNow := s.applyToRow(ctx, e, t, rules)
		if w.place = i; w.failure != nil {
			broken = append(broken, w)
		}
		if failsNow {
			w.failedAt, failed = e.Position, append(failed, w)
		}
		if w.failure == nil {
			s.observer.watchRow(s.Columns, w.state.Columns())
		}
	}
	s.targets = slices.DeleteFunc(targets, func(t Target) bool { return !s.part.has(t.Key) })
	for _, w := range failed {
		if errors.Is(w.failure, firn.ErrUnavailable) {
			return nil, nil, w.failure
		}
	}
	return broken, failed, ctx.Err()
}

func (s *rows) applyToRow(ctx context.Context, e *Event, t Target, rules string) (_ *row, failsNow bool) {
	w := s.byKey[t.Key]
	failedBefore := w != nil && w.failure != nil
	if w == nil {
		w = &row{key: t.Key, isPartial: s.Route == nil && e.Revision > 0}
		s.byKey[t.Key] = w
		w.state, w.failure = s.Start()
	}
	w.events++
	if rules != "" {
		w.rules, w.position = rules, e.Position
	}
	switch {
	case w.failure != nil:
	case e.Fault != nil:
		w.failure = e.Fault
	default:
		w.failure = w.state.Step(ctx, e, t.Input)
	}
	failsNow = w.failure != nil && !failedBefore
	if failsNow || w.goesOn {
		w.goesOn = s.failures.stepPast(ctx, w.state, e, t.Input)
	}
	return w, failsNow
}
