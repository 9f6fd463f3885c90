package kurrent

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
)

// describedBy returns the stream whose metadata is in a stream $$name.
func describedBy(metastream string) (stream string, ok bool) {
	return strings.CutPrefix(metastream, firn.LifeStream(""))
}

// setMetadata answers an append to $$name.
func (d *Door) setMetadata(ctx context.Context, w *command.Write) (*pb.Success, error) {
	name := string(w.Stream)
	if len(w.Records) != 1 {
		return nil, invalid("the append has %d events for the stream %.64q; set metadata with one event at a time", len(w.Records), name)
	}
	draft, err := record.ParseDraft(w.Records[0])
	if err != nil {
		return nil, err
	}
	stream, _ := describedBy(name)
	m, err := d.metadataWriter(ctx, stream)
	if err != nil {
		return nil, err
	}
	p, err := m.try(ctx, w.Expect, &draft)
	for errors.Is(err, errMetadataChanged) {
		p, err = m.try(ctx, w.Expect, &draft)
	}
	if err != nil {
		return nil, err
	}
	_, state, err := m.metastreamAt(ctx, name, p)
	if err != nil {
		return nil, err
	}
	return d.success(ctx, firn.At(state.Next-1), p)
}

var errMetadataChanged = errors.New("the metadata has changed since it was read")

// metadataWriter changes the metadata of one stream. Its caller need not have the right
// to read.
type metadataWriter struct {
	lookup
	door   *Door
	stream string

	// Set by load.
	head       firn.Position
	last       *firn.Event // the last record of $$name; nil: none
	metastream kurrentdb.Metastream
	described  streamState
}

func (d *Door) metadataWriter(ctx context.Context, stream string) (*metadataWriter, error) {
	if err := firn.CheckStreamName(stream); err != nil {
		return nil, err
	}
	store, err := d.guard.LookUpToChange(ctx, stream)
	return &metadataWriter{lookup: lookup{store}, door: d, stream: stream}, err
}

func (m *metadataWriter) load(ctx context.Context) (err error) {
	if m.head, _, err = m.door.guard.Head(ctx, firn.Consistency{}); err != nil {
		return err
	}
	if m.last, m.metastream, err = m.metastreamAt(ctx, firn.LifeStream(m.stream), m.head); err != nil {
		return err
	}
	m.described, err = m.stateOf(ctx, m.stream, firn.PositionPoint(m.head))
	return err
}

// try judges the expectation, which counts $metadata events, and makes the change.
func (m *metadataWriter) try(ctx context.Context, expect firn.Expectation, draft *record.Draft) (firn.Position, error) {
	if err := m.load(ctx); err != nil {
		return 0, err
	}
	shown := streamState{firn.Live, firn.None}
	if m.metastream.Next > 0 {
		shown.last = firn.At(m.metastream.Next - 1)
	}
	switch {
	case m.described.life == firn.Tombstoned:
		return 0, gone(firn.ErrTombstoned, m.stream)
	case m.last != nil && m.last.ID == draft.ID:
		return m.last.Position, nil
	case m.last != nil && m.last.ID == revivalID(draft.ID):
		return m.last.Position - 1, nil
	case !shown.meets(expect):
		return 0, shown.conflict(firn.LifeStream(m.stream), expect)
	case m.missesRevival() && exact(expect) != nil && deletes(draft.Data):
		// The client may have read this version while the stream was still deleted.
		return 0, cmp.Or(m.recordRevival(ctx), errMetadataChanged)
	}
	steps, err := m.metastream.Steps(draft.ID, draft.Data, m.described.exists())
	if err != nil {
		return 0, err
	}
	if m.described.life == firn.Deleted && !m.isEmptyStream() && !deletes(draft.Data) {
		return m.commitRevival(ctx, steps, draft.Data)
	}
	return m.commit(ctx, steps)
}

func deletes(document []byte) bool {
	m, err := kurrentdb.ParseMetadata(document)
	return err == nil && m.TruncateBefore == kurrentdb.SoftDeleted
}

// commit writes on the condition that $$name has got no further record since load.
func (m *metadataWriter) commit(ctx context.Context, steps []command.Step) (firn.Position, error) {
	unchanged := firn.None
	if m.last != nil {
		unchanged = firn.At(m.last.Revision)
	}
	p, err := m.door.guard.ChangeAll(ctx, m.stream, unchanged, steps)
	if errors.Is(err, firn.ErrConflict) {
		return 0, errMetadataChanged
	}
	return p, err
}
