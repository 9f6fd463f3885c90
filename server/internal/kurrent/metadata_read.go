package kurrent

import (
	"bytes"
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb"
)

// metastreamAt returns the last record of a stream $$name up to a position, or nil,
// and the state after it.
func (l lookup) metastreamAt(ctx context.Context, name string, p firn.Position) (*firn.Event, kurrentdb.Metastream, error) {
	last, err := l.first(ctx, firn.Query{Stream: name, Backwards: true, From: firn.PositionPoint(p)})
	if last == nil {
		return nil, kurrentdb.Metastream{}, err
	}
	state, err := metastreams{}.after(ctx, l, last)
	return last, state, err
}

// metastreams has the states that one reader has computed, by the name $$name. With
// them, reading in either direction takes linear time.
type metastreams map[string]stateRun

const metastreamsMax = 4096

// stateRun has the states after consecutive records.
type stateRun struct {
	first  firn.Revision
	states []kurrentdb.Metastream
}

func (known metastreams) after(ctx context.Context, l lookup, record *firn.Event) (state kurrentdb.Metastream, err error) {
	if state, ok := kurrentdb.MetastreamAt(record); ok {
		return state, nil
	}
	run := known[record.Stream]
	switch end := run.first + firn.Revision(len(run.states)); {
	case record.Revision == end:
		if end > 0 {
			state = run.states[len(run.states)-1]
		}
		kept := *record
		kept.Data = bytes.Clone(record.Data)
		run = stateRun{end, []kurrentdb.Metastream{state.After(&kept)}}
	case record.Revision < run.first || record.Revision > end:
		if run, err = l.loadStates(ctx, record); err != nil {
			return state, err
		}
	}
	if len(known) == metastreamsMax {
		clear(known)
	}
	known[record.Stream] = run
	return run.states[record.Revision-run.first], nil
}

// loadStates reads back from a record to the nearest one that has the whole state.
func (l lookup) loadStates(ctx context.Context, last *firn.Event) (run stateRun, err error) {
	var records []firn.Event
	q := firn.Query{Stream: last.Stream, Backwards: true, From: firn.RevisionPoint(last.Revision), Consistency: local}
	for record, err := range l.store.Read(ctx, q) {
		if err != nil {
			return run, err
		}
		records, run.first = append(records, record), record.Revision
		if _, whole := kurrentdb.MetastreamAt(&record); whole {
			break
		}
	}
	if len(records) == 0 || records[0].Revision != last.Revision {
		return run, firn.Errorf(firn.ErrUnavailable, "this node's store was replaced during the read; try again")
	}
	var state kurrentdb.Metastream
	for _, record := range slices.Backward(records) {
		state = state.After(&record)
		run.states = append(run.states, state)
	}
	return run, nil
}

// showChange turns a record of $$name into the event that KurrentDB has for it. It
// returns false if there is none.
func (p *presenter) showChange(ctx context.Context, e *firn.Event) (bool, error) {
	stream, _ := describedBy(e.Stream)
	switch {
	case kurrentdb.IsPart(e):
		return false, nil
	case e.Type == firn.TypeTombstoned && p.kind == metadataStream:
		return false, gone(firn.ErrTombstoned, e.Stream)
	case e.Type == firn.TypeTombstoned:
		e.Stream, e.Revision, e.Type, e.ContentType, e.Data = stream, kurrentdb.End, kurrentdb.TypeTombstone, kurrentdb.Binary, nil
		return true, nil
	}
	if p.metastreams == nil {
		p.metastreams = metastreams{}
	}
	l, allowed, err := p.lookupFor(ctx, stream)
	if !allowed {
		return false, err
	}
	state, err := p.metastreams.after(ctx, l, e)
	if err != nil {
		return false, err
	}
	data := state.Data()
	if state.TruncateBefore == kurrentdb.SoftDeleted {
		if state.TruncateBefore, err = l.shownTruncation(ctx, stream, e.Position); state.TruncateBefore != kurrentdb.SoftDeleted {
			data = state.Document()
		}
	}
	e.Revision, e.Type, e.Data, e.Metadata = state.Next-1, firn.TypeMetadata, data, nil
	return err == nil, err
}

// shownTruncation returns the $tb to show for a record of $$name that has the stream as
// deleted. If no record says that the stream began again (see metadata_revive.go), the
// last one must, or a client that writes it back would delete the stream once more.
func (l lookup) shownTruncation(ctx context.Context, stream string, p firn.Position) (firn.Revision, error) {
	later, err := l.first(ctx, firn.Query{
		Stream: firn.LifeStream(stream), From: firn.PositionPoint(p + 1),
		Types: []string{firn.TypeDeleted, firn.TypeTombstoned, firn.TypeTruncated, firn.TypeLimits, firn.TypeMetadata}, // not erasures
	})
	if err != nil {
		return 0, err
	}
	var at firn.Point
	if later != nil {
		at = firn.PositionPoint(p)
	}
	state, err := l.stateOf(ctx, stream, at)
	if err != nil || !state.exists() {
		return kurrentdb.SoftDeleted, err
	}
	return l.deletedBefore(ctx, stream, p)
}

// deletedBefore returns the first revision after the last delete up to a position.
func (l lookup) deletedBefore(ctx context.Context, stream string, p firn.Position) (firn.Revision, error) {
	deletion, err := l.first(ctx, firn.Query{
		Stream: firn.LifeStream(stream), Types: []string{firn.TypeDeleted}, Backwards: true, From: firn.PositionPoint(p),
	})
	if deletion == nil {
		return 0, err
	}
	then, err := l.store.Stream(ctx, stream, firn.PositionPoint(deletion.Position), local)
	return then.Revision + 1, err
}
