package engine

import (
	"context"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/erased"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/schedules"
	"github.com/firndb/firn/engine/record"
)

// ErasedAt changes whenever events are erased. A caller that keeps records notes it before it
// reads them. If it has changed since, they must pass [Engine.UpdateErased].
func (e *Engine) ErasedAt() firn.Position { return e.published.Load().ErasedAt }

// UpdateErased gives an event its current bytes, if it was erased since it was read.
func (e *Engine) UpdateErased(r *record.Stored) error {
	if r.Bytes == nil || !e.published.Load().Erased.Has(r.Position) {
		return nil
	}
	if err := e.enter(); err != nil {
		return err
	}
	defer e.leave()
	stored, err := e.currentRecord(context.Background(), r.Stream, r.Position, r.Bytes)
	if err == nil {
		r.Bytes = stored
	}
	return pebbledb.WrapDamage(err)
}

// currentRecord returns held, or its replacement. It is called between enter and leave.
func (e *Engine) currentRecord(ctx context.Context, stream string, p firn.Position, held []byte) ([]byte, error) {
	s := e.published.Load()
	if held == nil || !s.Erased.Has(p) {
		return held, nil
	}
	l := e.newReader(ctx, s)
	defer l.Close()
	return erased.Current(l, layerAt(s, p), stream, held)
}

// updateErased is UpdateErased for a batch, between enter and leave.
func (e *Engine) updateErased(ctx context.Context, events []lookup.Event) (err error) {
	all := e.published.Load().Erased
	for i := 0; len(all) > 0 && i < len(events) && err == nil; i++ {
		found := &events[i]
		if found.Stored == nil || !all.Has(found.Node.Position) {
			continue
		}
		if found.Stored, err = e.currentRecord(ctx, found.Stream, found.Node.Position, found.Stored); err == nil {
			found.Node, found.Client, err = record.ParseNode(found.Stream, found.Stored)
		}
	}
	return err
}

// ErasedIn returns the position at which events of a stream were last erased, or 0.
func (e *Engine) ErasedIn(stream string) (firn.Position, error) {
	life, err := e.newestLife(stream)
	return life.Erased, err
}

// hideReasons takes from a page the reasons that consumers gave for erased events, until clean
// has removed them. The reader's iterator must be older than the page.
func hideReasons(l *lookup.Reader, asides []command.Aside) error {
	for i := range asides {
		pending, err := isPending(l, asides[i].Position)
		if err != nil {
			return err
		}
		if pending {
			asides[i].Reason = nil
		}
	}
	return nil
}

// isPending reports whether an event is erased, and its layer not rewritten yet.
func isPending(l *lookup.Reader, p firn.Position) (bool, error) {
	if !l.State.Erased.Has(p) {
		return false, nil
	}
	it, err := l.Iterator()
	if err != nil {
		return false, err
	}
	replacement, err := erased.Pending(it, p)
	return replacement != nil, err
}

// RecordsWithHidden is like Records, for a query of all streams. It leaves out only what a
// scavenge has made gone.
func (e *Engine) RecordsWithHidden(ctx context.Context, q firn.Query) iter.Seq2[record.Stored, error] {
	return checkedRecords(func(visit visitor) error { return e.read(ctx, &q, time.Time{}, alsoHidden, visit) })
}

// KeptSchedule is a schedule whose writes are stored, whether or not it has ended.
type KeptSchedule = schedules.Kept

// KeptSchedules yields all of them. One may come twice.
func (e *Engine) KeptSchedules(ctx context.Context) iter.Seq2[KeptSchedule, error] {
	return func(yield func(KeptSchedule, error) bool) {
		for walk := schedules.NewWalk(); walk.More(); {
			var page []KeptSchedule
			err := e.interrupted(ctx)
			if err == nil {
				err = e.readSchedules(func(r *schedules.Reader) (err error) {
					page, err = walk.Next(r)
					return err
				})
			}
			if err != nil {
				yield(KeptSchedule{}, err)
				return
			}
			for _, s := range page {
				if !yield(s, nil) {
					return
				}
			}
		}
	}
}
