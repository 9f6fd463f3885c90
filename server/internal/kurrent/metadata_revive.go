package kurrent

import (
	"context"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/connect/kurrentdb"
)

// When a deleted stream or its metadata is written again, KurrentDB adds a $metadata event whose
// $tb is the first new revision. So metadata that was read before has an outdated version.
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

func (m *metadataWriter) recordRevival(ctx context.Context) error {
	before, err := m.deletedBefore(ctx, m.stream, m.head)
	if err != nil {
		return err
	}
	_, err = m.recordTruncation(ctx, before)
	return err
}

// truncationEvent returns a $metadata event that follows a state, and changes only its $tb. It
// truncates nothing: a delete has hidden these events already, and they can still be brought back.
func truncationEvent(id firn.ID, state kurrentdb.Metastream, before firn.Revision) (command.Step, error) {
	state.TruncateBefore = before
	steps, err := state.Steps(id, state.Document(), false)
	if err != nil {
		return command.Step{}, err
	}
	return steps[len(steps)-1], nil
}

func (m *metadataWriter) recordTruncation(ctx context.Context, before firn.Revision) (firn.Position, error) {
	event, err := truncationEvent(firn.NewID(), m.metastream, before)
	if err != nil {
		return 0, err
	}
	// The document rounds a max age to seconds, and lacks metadata that is no object. An
	// append must change neither, so only the event is stored, with the metadata as it is.
	info, err := m.store.Stream(ctx, m.stream, firn.PositionPoint(m.head), local)
	if err != nil {
		return 0, err
	}
	event.Life = firn.Metadata{Data: info.Metadata}
	return m.commit(ctx, []command.Step{event})
}

// revivalID is the id of the event that follows one whose metadata recreates a stream.
func revivalID(cause firn.ID) firn.ID { return firn.DeriveID(cause, command.StepsMax) }

// commitRevival sets the metadata of a deleted stream, which recreates it without events. It returns
// the position of the client's own event, which is the last of steps.
func (m *metadataWriter) commitRevival(ctx context.Context, steps []command.Step, document []byte) (firn.Position, error) {
	set, err := kurrentdb.ParseMetadata(document)
	if err != nil {
		return 0, err
	}
	last, _ := m.described.last.Exact()
	after := kurrentdb.Metastream{Metadata: set, Next: m.metastream.Next + 1}
	event, err := truncationEvent(revivalID(steps[len(steps)-1].ID), after, max(last+1, set.TruncateBefore))
	if err != nil {
		return 0, err
	}
	p, err := m.commit(ctx, append(steps, event))
	if err != nil {
		return 0, err
	}
	return p - 1, nil
}
