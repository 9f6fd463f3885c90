package projection

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"regexp"
	"slices"
	"time"

	"github.com/firndb/firn"
)

// Source is the store that a projection reads: a client, an embedded node, or
// firn.Memory in tests.
type Source interface {
	Subscribe(ctx context.Context, q firn.Query) iter.Seq2[firn.Message, error]
	Head(ctx context.Context, c firn.Consistency) (firn.Position, time.Time, error)
}

// Projection defines how events become tables.
type Projection struct {
	// Name identifies the projection in its database: lower-case letters, digits
	// and _, not beginning with a digit, at most 48 bytes.
	Name string

	// Version must be raised whenever Tables, Setup or a handler changes. The
	// tables of a higher version are built beside those that serve, and replace
	// them once they have caught up. Zero means 1.
	Version uint32

	// Query selects the events. Its From is where a new table set starts; zero
	// means the first event. If it names no types and Otherwise is nil, only the
	// types in On are read.
	Query firn.Query

	// Tables are the names of the tables, in the order in which Setup creates
	// them. The rules for Name apply. Readers use these names; statements in Setup
	// and in handlers write {name}, see [Tx].
	Tables []string

	// Setup creates the tables, empty.
	Setup func(ctx context.Context, tx *Tx) error

	// On has a handler for each type of event. Otherwise, if set, handles the
	// types that are not in On.
	On        map[string]Handler
	Otherwise Handler

	// OnLife, if set, handles changes to a stream as a whole: delete, tombstone,
	// truncate, limits, metadata.
	OnLife func(ctx context.Context, tx *Tx, mark firn.Mark, info Info) error

	// OnErasure, if set, is told that events of a stream were erased, so that it can remove
	// what the tables hold of them. For a whole stream, OnLife then gets its tombstone.
	OnErasure func(ctx context.Context, tx *Tx, mark firn.Mark, info Info) error

	// Ignore lets the tables keep what was erased or deleted. Otherwise the runner returns
	// [ErrUnhandled] at such a change of events that it has applied, unless a handler gets the change.
	Ignore Removals
}

// Handler updates the tables for an event. What it does through tx becomes
// visible together with the checkpoint, or not at all. An error rolls the
// transaction back. The handler may then run again for the same event, so it
// must do nothing except through tx.
type Handler func(ctx context.Context, tx *Tx, e firn.Event, info Info) error

// Info tells a handler about the circumstances of a call.
type Info struct {
	Replaying bool    // the event was already in the store when this run started
	Run       firn.ID // identifies the run: this runner, since it took over the table set
	Set       int     // number of the table set, as in the real names of its tables
	Attempt   int     // from 1; higher after the event's handler failed
}

var nameForm = regexp.MustCompile(`^[a-z_][a-z0-9_]{0,47}$`)

// check returns a copy of the projection with defaults filled in, and everything
// that is wrong with it.
func (p Projection) check() (Projection, []error) {
	p.Query, p.Tables, p.On = p.Query.Clone(), slices.Clone(p.Tables), maps.Clone(p.On)
	var faults []error
	for i, name := range append([]string{p.Name}, p.Tables...) {
		if !nameForm.MatchString(name) {
			what := "the projection's name"
			if i > 0 {
				what = "the table's name"
			}
			faults = append(faults, fmt.Errorf("%s is %.64q; it must be at most 48 bytes of lower-case letters, digits and _, and not begin with a digit", what, name))
		}
	}
	if len(p.Tables) == 0 {
		faults = append(faults, errors.New("the Tables field is required; list the tables that Setup creates"))
	}
	if p.Setup == nil {
		faults = append(faults, errors.New("a Setup function is required to create the tables"))
	}
	if len(p.On) == 0 && p.Otherwise == nil && p.OnLife == nil && p.OnErasure == nil {
		faults = append(faults, errors.New("there is no handler; set On, Otherwise, OnLife or OnErasure"))
	}
	if p.Query.From.Kind() == firn.PointEnd {
		faults = append(faults, errors.New("the query's From cannot be the end, because the end moves between restarts; use the position after the one that Head returns"))
	}
	if !p.Query.History.IsZero() {
		faults = append(faults, errors.New("the query's History must not be set; the runner stores the history with its checkpoint"))
	}
	if !p.Query.CheckpointTime.IsZero() {
		faults = append(faults, errors.New("the query's CheckpointTime must not be set; the runner stores the time with its checkpoint"))
	}
	if err := p.Query.CheckSubscribe(); err != nil {
		faults = append(faults, fmt.Errorf("the query: %w", err))
	}
	for _, typ := range slices.Sorted(maps.Keys(p.On)) {
		if !maySelect(&p.Query, typ) {
			faults = append(faults, fmt.Errorf("there is a handler for %s, but the query leaves that type out; add it there, or remove the handler", typ))
		}
	}
	if p.Version == 0 {
		p.Version = 1
	}
	if len(p.Query.Types) == 0 && len(p.Query.TypePrefixes) == 0 && p.Otherwise == nil {
		p.Query.Types = slices.Sorted(maps.Keys(p.On))
	}
	return p, faults
}

// handler returns the handler for an event, or nil. One for a name that a renamed
// event had before still works.
func (p *Projection) handler(e *firn.Event) Handler {
	for typ := range e.Types() {
		if h := p.On[typ]; h != nil {
			return h
		}
	}
	return p.Otherwise
}
