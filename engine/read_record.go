package engine

import (
	"context"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/record"
)

// RecordAt returns the record at a position, even if readers can no longer see it. It waits for the
// archive only as long as ctx lasts. The caller may keep the bytes. ErrNotFound: the event was removed.
func (e *Engine) RecordAt(ctx context.Context, p firn.Position) (record.Stored, error) {
	var stored record.Stored
	err := e.store.WithReader(ctx, e.store.State(), func(l *lookup.Reader) (err error) {
		l.LastChunk = &e.lastChunk
		stored, err = e.recordAt(ctx, l, p)
		return err
	})
	return stored, err
}

func (e *Engine) recordAt(ctx context.Context, l *lookup.Reader, p firn.Position) (record.Stored, error) {
	if p == 0 || p > l.State.Progress.Head {
		return record.Stored{}, firn.Errorf(firn.ErrNotFound, "there is no event at position %d; the head is %d", p, l.State.Progress.Head)
	}
	found, err := l.At(p)
	if err != nil {
		return record.Stored{}, err
	}
	if found.Stored == nil {
		return record.Stored{}, firn.Errorf(firn.ErrNotFound, "the event at position %d, of stream %q, was hidden and has been scavenged", p, found.Stream)
	}
	stored, err := e.store.CurrentRecord(ctx, found.Stream, p, found.Stored)
	return record.Stored{Stream: found.Stream, Position: p, Bytes: stored}, err
}

// TimeAt returns the time of the event at a position, even if the event was
// removed.
func (e *Engine) TimeAt(p firn.Position) (time.Time, error) {
	var micros int64
	err := e.store.WithNewest(func(l *lookup.Reader) (err error) {
		micros, err = l.TimeAt(p)
		return err
	})
	return record.Time(micros), err
}
