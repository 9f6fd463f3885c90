package kurrent

import (
	"context"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/server/wire"
)

// streamMetadata is what a run knows about a stream that has metadata.
//
// Of the events in $$name, the one with the highest revision counts, and the first of those
// that share it. So an event is in order if its revision is above all before it in the log.
type streamMetadata struct {
	// Of the event that counts, which may not be copied yet.
	sourceNext     firn.Revision // the revision after it
	truncateBefore firn.Revision
	hasACL         bool

	hasOldDelete bool // a $tb of oldSoftDeleted has deleted the stream

	// Of the events that were copied.
	next   firn.Revision
	limits firn.Limits
}

func (r *run) metadataOf(stream string) *streamMetadata {
	m := r.metadata[stream]
	if m == nil {
		m = &streamMetadata{}
		if r.resumed {
			m.limits.MaxAge = -1 // not known, so they differ from any
		}
		r.metadata[stream] = m
	}
	return m
}

// understand returns what an event of $$name means at the source, and remembers it if it is
// the newest.
func (r *run) understand(ctx context.Context, stream string, e *event) (document, error) {
	m, d := r.metadataOf(stream), readDocument(e.ContentType, e.Data)
	if atPort, err := kurrentdb.ParseMetadata(e.Data); err == nil && !d.hidesLike(atPort) {
		if isFirn, err := r.source.isFirn(ctx); err != nil {
			return d, err
		} else if isFirn {
			d.Metadata = atPort
		}
	}
	if d.TruncateBefore == oldSoftDeleted && e.revision >= m.sourceNext {
		at, err := r.source.look(ctx, stream, 0)
		if err != nil {
			return d, err
		}
		m.hasOldDelete = at.notFound
	}
	if d.TruncateBefore == oldSoftDeleted && m.hasOldDelete {
		d.TruncateBefore = kurrentdb.SoftDeleted
	}
	if e.revision+1 >= m.sourceNext {
		m.sourceNext, m.truncateBefore, m.hasACL = e.revision+1, d.TruncateBefore, d.hasACL
	}
	return d, nil
}

// metadataSteps returns the changes for an event of the stream $$name that is in order.
//
// In KurrentDB a lowered $tb brings events back, in Firn it does not. So no step hides more
// than the newest $tb does.
func (r *run) metadataSteps(ctx context.Context, stream string, e *event) ([]wire.CopyStep, error) {
	d, err := r.understand(ctx, stream, e)
	if err != nil {
		return nil, err
	}
	m, next := r.metadata[stream], r.streams[stream].next
	if m.hasACL && !r.IgnoreACL {
		return nil, r.checkACLs(stream)
	}
	hiddenBefore := m.truncateBefore
	if hiddenBefore == kurrentdb.SoftDeleted && d.TruncateBefore != hiddenBefore { // a delete hides no future event
		hiddenBefore = next
	}
	before := kurrentdb.Metastream{Metadata: kurrentdb.Metadata{Limits: m.limits}, Next: e.revision}
	all, err := before.Steps(e.ID, r.documentForPort(e, d), next > 0 && next <= hiddenBefore)
	var steps []wire.CopyStep
	for _, step := range all {
		if t, ok := step.Life.(firn.Truncate); !ok || t.Before <= hiddenBefore {
			steps = append(steps, wire.CopyStep(step))
		}
	}
	m.next, m.limits = e.revision+1, d.Limits
	return steps, err
}

// documentForPort returns the event's data, or other data if Firn's port would refuse or
// misread it.
func (r *run) documentForPort(e *event, d document) []byte {
	if atPort, err := kurrentdb.ParseMetadata(e.Data); err == nil && d.hidesLike(atPort) {
		return e.Data
	}
	data := d.Document()
	switch r.progress.Rewritten.add(e); {
	case r.progress.Rewritten.Count > shownMax:
	case d.void == nil:
		r.notef("%q is copied as %#.200q, which is how KurrentDB reads it", e, data)
	case string(data) == "{}":
		r.notef("%q is copied as empty metadata, since KurrentDB ignores it: %v", e, d.void)
	default:
		r.notef("%q is copied without $maxAge, $maxCount and $tb, since KurrentDB ignores it: %v", e, d.void)
	}
	return data
}

// storedStream is a stream of the store. next is 0 if it was never written.
type storedStream struct {
	firn.StreamInfo
	next firn.Revision
}

func (r *run) streamInfo(ctx context.Context, stream string) (storedStream, error) {
	ctx, cancel := context.WithTimeout(ctx, r.Timeout)
	defer cancel()
	info, err := r.db.Stream(ctx, stream, firn.Point{})
	if errors.Is(err, firn.ErrNotFound) {
		return storedStream{}, nil
	}
	return storedStream{info, info.Revision + 1}, err
}
