package kurrent

import (
	"context"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/connect/kurrentdb"
)

// In KurrentDB, metadata makes a stream exist: one that was never written, and one that was
// deleted. For the engine such an empty stream is still missing or deleted, so this door tells
// them apart by the stream's latest $metadata event.

// isEmptyStream reports whether only its metadata makes the loaded stream exist.
func (m *metadataWriter) isEmptyStream() bool {
	hasNoEvents := !m.described.exists() && m.described.life != firn.Tombstoned
	return hasNoEvents && m.metastream.Next > 0 && m.metastream.TruncateBefore != kurrentdb.SoftDeleted
}

// emptyStream returns nil unless only its metadata makes a stream exist, and the caller may read it.
func (d *Door) emptyStream(ctx context.Context, stream string) (m *metadataWriter, err error) {
	if firn.IsSystem(stream) || !d.mayRead(ctx, stream) {
		return nil, nil
	}
	m = &metadataWriter{lookup: d.lookup, door: d, stream: stream}
	if d.guard.Allowed(ctx, firn.RightAppend, stream) { // so that the audit records no read
		if m, err = d.metadataWriter(ctx, stream); err != nil {
			return nil, err
		}
	}
	// Most streams have events, which this node can tell without asking the others.
	if state, err := m.stateOf(ctx, stream, firn.Point{}); err != nil || state.exists() {
		return nil, err
	}
	if err := m.load(ctx); err != nil || !m.isEmptyStream() {
		return nil, err
	}
	return m, nil
}

// admitEmptyStreams lets empty streams meet the expectation that they exist. The append expects
// instead that $$name is unchanged, which it is not after a delete.
func (t *transaction) admitEmptyStreams(ctx context.Context) error {
	for i := range len(t.writes) {
		if t.writes[i].Expect != firn.Exists {
			continue
		}
		m, err := t.door.emptyStream(ctx, string(t.writes[i].Stream))
		if err != nil {
			return err
		}
		if m == nil {
			continue
		}
		if t.emptyStreams == nil {
			t.emptyStreams = map[string]bool{}
		}
		t.emptyStreams[m.stream], t.writes[i].Expect = true, firn.Any
		t.writes = append(t.writes, command.Write{Stream: []byte(firn.LifeStream(m.stream)), Expect: firn.At(m.last.Revision), Lenient: true})
	}
	return nil
}

// blameEmptyStream turns a conflict of a check that admitEmptyStreams has added into one of the
// client's own expectation. It returns other errors as they are.
func (t *transaction) blameEmptyStream(err error) error {
	if c, ok := errors.AsType[*firn.ConflictError](err); ok {
		if stream, isMetadata := describedBy(c.Stream); isMetadata && t.emptyStreams[stream] {
			return streamState{firn.Live, firn.None}.conflict(stream, firn.Exists)
		}
	}
	return err
}

// deleteEmptyStream deletes a stream again that metadata has recreated. It returns 0 for others.
func (d *Door) deleteEmptyStream(ctx context.Context, stream string) (firn.Position, error) {
	for {
		m, err := d.emptyStream(ctx, stream)
		if m == nil {
			return 0, err
		}
		p, err := m.recordTruncation(ctx, kurrentdb.SoftDeleted)
		if !errors.Is(err, errMetadataChanged) {
			return p, err
		}
	}
}
