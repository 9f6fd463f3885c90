package engine

import (
	"context"
	"iter"
	"time"

	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/snapshots"
)

// SnapshotInfo describes a stored snapshot.
type SnapshotInfo = snapshots.Info

// Snapshots yields the snapshots of a stream, or for "" of every stream, sorted by
// stream, version and revision.
func (e *Engine) Snapshots(ctx context.Context, stream string, now time.Time) iter.Seq2[SnapshotInfo, error] {
	return func(yield func(SnapshotInfo, error) bool) {
		for from := snapshots.AppendListKey(nil, stream); ; {
			found, err := e.nextSnapshots(ctx, from, now)
			if err != nil {
				yield(SnapshotInfo{}, pebbledb.WrapDamage(err))
				return
			}
			if len(found) == 0 || stream != "" && found[0].Stream != stream {
				return
			}
			for _, s := range found {
				if !yield(s, nil) {
					return
				}
			}
			from = append(snapshots.AppendListKey(from[:0], found[0].Stream), 0)
		}
	}
}

// nextSnapshots returns the snapshots of the first stream whose list is at or after a key.
func (e *Engine) nextSnapshots(ctx context.Context, from []byte, now time.Time) (found []SnapshotInfo, err error) {
	if err := e.store.Enter(); err != nil {
		return nil, err
	}
	defer e.store.Leave()
	if err := e.store.Interrupted(ctx); err != nil {
		return nil, err
	}
	return snapshots.Next(e.store.Archive, e.store.State, from, now)
}

// OutlivingSnapshots are those of a stream that cover events which a scavenge has made gone.
type OutlivingSnapshots = snapshots.Outliving

// OutlivingSnapshots yields them for the wanted streams, sorted by stream.
func (e *Engine) OutlivingSnapshots(ctx context.Context, wanted func(stream string) bool) iter.Seq2[OutlivingSnapshots, error] {
	return func(yield func(OutlivingSnapshots, error) bool) {
		if scavenged, _ := e.Scavenged(); scavenged == 0 {
			return
		}
		for from := snapshots.AppendListKey(nil, ""); from != nil; {
			var found *OutlivingSnapshots
			err := e.store.Interrupted(ctx)
			if err == nil {
				err = e.store.WithNewest(func(l *lookup.Reader) (err error) {
					found, from, err = snapshots.NextOutliving(l, from, wanted)
					return err
				})
			}
			if err != nil {
				yield(OutlivingSnapshots{}, err)
				return
			}
			if found != nil && !yield(*found, nil) {
				return
			}
		}
	}
}
