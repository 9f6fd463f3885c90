package kurrent

import (
	"context"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/connect/kurrentdb"
)

// When a deleted stream is written again, KurrentDB adds a $metadata event whose $tb is
// the first new revision. So metadata that was read before has an outdated version.
//
// This door adds that event after its own appends. It is missing after an append through
// another door, or a crash between the two steps. Then it is added when a client is about
// to write the old $tb back; see metadataWriter.try.

// recordRevivals adds the event for each stream that an append has begun again. The
// append is stored and must be acknowledged, so a failure here is only logged.
func (d *Door) recordRevivals(ctx context.Context, done *firn.Appended) {
	for _, w := range done.Writes {
		revived, err := d.guard.BeginsAgainAt(w.Stream, w.FirstRevision)
		if revived {
			err = d.recordRevivalOf(ctx, w.Stream)
		}
		if err != nil {
			d.o.Logger.Debug("could not record in a stream's metadata that it was recreated", "stream", w.Stream, "error", err)
		}
	}
}

func (d *Door) recordRevivalOf(ctx context.Context, stream string) error {
	m, err := d.metadataWriter(ctx, stream)
	if err != nil {
		return err
	}
	for {
		if err := m.load(ctx); err != nil || !m.missesRevival() {
			return err
		}
		if err := m.recordRevival(ctx); !errors.Is(err, errMetadataChanged) {
			return err
		}
	}
}

// missesRevival reports whether the metadata says that a live stream is deleted.
func (m *metadataWriter) missesRevival() bool {
	return m.metastream.TruncateBefore == kurrentdb.SoftDeleted && m.described.exists()
}

func (m *metadataWriter) recordRevival(ctx context.Context) (err error) {
	// With the new $tb in the state as well, Steps truncates nothing: the delete has
	// hidden these events already, and they can still be brought back.
	revived := m.metastream
	if revived.TruncateBefore, err = m.deletedBefore(ctx, m.stream, m.head); err != nil {
		return err
	}
	steps, err := revived.Steps(firn.NewID(), revived.Document(), true)
	if err != nil {
		return err
	}
	// The document rounds a max age to seconds, and lacks metadata that is no object. An
	// append must change neither, so only the event is stored, with the metadata as it is.
	info, err := m.store.Stream(ctx, m.stream, firn.PositionPoint(m.head), local)
	if err != nil {
		return err
	}
	event := steps[len(steps)-1]
	event.Life = firn.Metadata{Data: info.Metadata}
	_, err = m.commit(ctx, []command.Step{event})
	return err
}
