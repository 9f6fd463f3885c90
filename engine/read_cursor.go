package engine

import (
	"context"
	"errors"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/match"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/streamread"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/fair"
)

// A read holds no snapshot of Pebble, so that a slow reader cannot delay an erasure. It can
// therefore lose events that it has yet to return: a truncation, a tombstone and a scavenge hide
// them as of every point in time, and an erasure replaces them. Deletes and limits hide nothing
// as of an earlier point, so they reach a running read only through a scavenge.

// lossPolicy says what a cursor does about lost events. None returns an erased value.
type lossPolicy uint8

const (
	// failOnChange ends the read at a hidden or erased event. A read that completes shows the store
	// as it was at one moment, so a state or a decision may rest on it.
	failOnChange lossPolicy = iota

	// failOnRemoval also shows one moment, but returns events that are hidden meanwhile, and ends only
	// at a scavenged or erased one. It is for computations within the node, which can start again.
	failOnRemoval

	// failOnGap ends the read at a hidden event, and returns the replacement of an erased one.
	// A backward read that comes to the stream's new beginning is complete.
	failOnGap

	// skipLost leaves out hidden events, and returns the replacements of erased ones. It is for
	// scans of many streams, which may take longer than the pause between two truncations.
	skipLost
)

// source returns the visible events for a query in the query's order, a batch
// at a time. It does not filter by type, and may step over what was removed since it began.
// Fill is called between Enter and Leave. Between two calls, a source holds no resources of
// Pebble, so a slow or lost consumer blocks nothing.
type source interface {
	// Fill returns the next events, at most about want of them, or none at the
	// end. The batch is valid until the next call. The bytes of the records never
	// change.
	Fill(ctx context.Context, l *lookup.Reader, want int) ([]lookup.Event, error)
}

// batchEvents and batchBytes are the approximate maximum size of a batch.
const (
	batchEvents = 256
	batchBytes  = streamread.BatchBytes
)

// shortEvents is how many events a read returns before it begins to yield the processor.
// A yield wakes a thread, which costs a short read more than it helps the others.
const shortEvents = 128

// errRestart ends a cursor that may restart, if it loses events before it has returned any.
var errRestart = errors.New("the read starts again")

// visitor takes an event, which is valid until it returns, and reports whether it wants more.
type visitor func(*lookup.Event) bool

// cursor returns the events of a source that a query selects, and applies a lossPolicy.
type cursor struct {
	turn fair.Turn
	// Set before the first event, then only read.
	engine     *Engine
	query      *firn.Query
	policy     lossPolicy
	state      *lookup.State // which src reads
	began      *lookup.State // losses count from here: state, or the earlier one of a Pin
	bound      lookup.Bound
	src        source // nil: there are no events
	types      typeFilter
	matching   *match.Query
	mayRestart bool

	returned uint64        // number of events
	last     firn.Revision // of the last of them
	passed   firn.Position // of the last event taken from src; 0: none
	checked  *lookup.State // the newest state whose losses are accounted for
	lostAt   firn.Position // of the next lost event, at which the read fails; 0: none
}

// openCursor begins a read of the store as s describes it. open returns the source of its events,
// and the bound as of which they count as visible.
func (e *Engine) openCursor(ctx context.Context, s *lookup.State, q *firn.Query, policy lossPolicy, open func(*lookup.Reader) (source, lookup.Bound, error)) (*cursor, error) {
	c := &cursor{engine: e, query: q, policy: policy, state: s, began: s, checked: s, types: typesOf(q)}
	err := e.store.WithReader(ctx, s, func(l *lookup.Reader) (err error) {
		l.Direct = e.store.Direct
		c.src, c.bound, err = open(l)
		return err
	})
	if err != nil {
		return nil, err
	}
	c.matching, err = compile(s, q.Match, q.Raw)
	return c, err
}

// each calls visit with the events, up to the query's limit or until visit returns false. It
// verifies the node part of each, but not the client part.
func (c *cursor) each(ctx context.Context, visit visitor) error {
	for c.src != nil {
		batch, err := c.engine.readBatch(ctx, &c.turn, c.state, c.src, c.batchSize())
		if err != nil {
			return err
		}
		if len(batch) == 0 {
			break
		}
		if more, err := c.eachIn(ctx, batch, visit); !more || err != nil {
			return err
		}
	}
	// The source also ends if all its remaining events were removed.
	if _, err := c.applyLosses(ctx, nil); err != nil {
		return err
	}
	if c.lostAt != 0 {
		return c.endAtLoss()
	}
	return nil
}

func (c *cursor) batchSize() int {
	q := c.query
	filters := !c.types.all() || c.matching != nil && q.Stream != ""
	if q.Limit == 0 || filters {
		return batchEvents
	}
	return int(min(q.Limit-c.returned, batchEvents))
}

// eachIn is each for one batch. It reports whether the read continues.
func (c *cursor) eachIn(ctx context.Context, batch []lookup.Event, visit visitor) (more bool, err error) {
	if c.policy == skipLost {
		c.checked = c.began // the source knows of no loss, so each batch is filtered
	}
	for q := c.query; len(batch) > 0; batch = batch[1:] {
		if c.engine.store.State() != c.checked {
			if batch, err = c.applyLosses(ctx, batch); err != nil || len(batch) == 0 {
				return err == nil, err
			}
		}
		found := &batch[0]
		c.passed = found.Node.Position
		if c.lostAt != 0 && !c.precedes(c.passed, c.lostAt) {
			return false, c.endAtLoss()
		}
		wanted, err := isWanted(found, &c.types, c.matching)
		if err != nil {
			return false, err
		}
		if !wanted {
			continue
		}
		c.returned++
		c.last = found.Node.Revision
		last := c.returned == q.Limit
		if last && q.Mark != nil && !q.Backwards {
			q.Mark.Kind, q.Mark.At, q.Mark.Time = firn.Checkpoint, c.passed, record.Time(found.Node.Time)
		}
		if !visit(found) || last {
			return false, nil
		}
		if c.returned > shortEvents && c.returned%pebbledb.YieldEvents == 0 {
			pebbledb.Yield()
		}
	}
	return true, nil
}

// precedes reports whether the read comes to one position before another.
func (c *cursor) precedes(a, b firn.Position) bool { return a != b && a < b != c.query.Backwards }

// applyLosses applies the policy to what has changed since the last call, and returns what remains
// of the rest of a batch. A change is published before its events leave the disk. So a call after
// a batch was read knows of everything that the batch lacks.
func (c *cursor) applyLosses(ctx context.Context, rest []lookup.Event) ([]lookup.Event, error) {
	before, now := c.checked, c.engine.store.State()
	c.checked = now
	tolerated := c.policy == failOnRemoval && !removedBetween(before, now)
	if tolerated || hidingOf(before) == hidingOf(now) {
		return rest, nil
	}
	err := c.engine.store.WhileOpen(func() error { return c.engine.updateErased(ctx, rest) })
	if err != nil {
		return nil, err
	}
	var lost bool
	if c.policy == skipLost {
		had := len(rest)
		rest, err = c.withoutHidden(now, rest)
		lost = len(rest) < had || before.ScavengedAt() != now.ScavengedAt()
	} else {
		err = c.findLoss(ctx, before, now)
		lost = c.lostAt != 0
	}
	canRestart := c.mayRestart && c.returned == 0
	if err == nil && lost && canRestart {
		return nil, errRestart
	}
	return rest, err
}

func (c *cursor) withoutHidden(s *lookup.State, events []lookup.Event) ([]lookup.Event, error) {
	places := make([]Place, len(events))
	for i := range events {
		places[i] = Place{events[i].Stream, uint64(events[i].Node.Revision), events[i].Node.Position}
	}
	hidden, err := c.engine.hiddenAsOf(s, c.bound, places)
	if err != nil || !slices.Contains(hidden, true) {
		return events, err
	}
	visible := events[:0]
	for i := range events {
		if !hidden[i] {
			visible = append(visible, events[i])
		}
	}
	return visible, nil
}

// readBatch returns the next events of a source, with the replacements of erased ones.
func (e *Engine) readBatch(ctx context.Context, turn *fair.Turn, s *lookup.State, src source, want int) (events []lookup.Event, err error) {
	if err := turn.BeginStep(ctx); err != nil {
		return nil, err
	}
	defer turn.EndStep()
	e.batches.Add(1)
	e.readers.Add(1)
	defer e.readers.Add(-1)
	err = e.store.WithReader(ctx, s, func(l *lookup.Reader) (err error) {
		l.Readers, l.Direct = &e.readers, e.store.Direct
		if events, err = src.Fill(ctx, l, want); err != nil {
			return err
		}
		return e.updateErased(ctx, events)
	})
	return events, err
}
