package kurrent

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/connect/importer"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/server/wire"
)

const (
	pageEvents = 1 << 14
	skewMax    = time.Hour // a time further ahead is a mistake, which must not cost later events theirs
)

// catchUp copies at least all that the source has now.
func (r *run) catchUp(ctx context.Context) error {
	var head *event
	err := r.retry(ctx, func(ctx context.Context) (err error) {
		head, err = r.source.first(ctx, allFromEnd())
		return err
	})
	// A head before the cursor takes a page too, which checks the source.
	done := r.progress.isCursor(head) || head == nil && r.progress.Read == 0
	head = cmp.Or(head, &event{})
	for err == nil && !done {
		read := r.progress.Read
		err = r.retry(ctx, func(ctx context.Context) error { return r.copyPage(ctx, head) })
		done = r.progress.hasRead(head) || r.progress.Read == read
	}
	if err != nil {
		return err
	}
	return r.retry(ctx, r.flush)
}

func (r *run) copyPage(ctx context.Context, head *event) error {
	if err := r.flush(ctx); err != nil {
		return err
	}
	for e, err := range r.afterCursor(ctx, pageEvents) {
		if err != nil {
			return err
		}
		if r.progress.Read == 0 && len(r.batch.parts) == 0 {
			if err := r.begin(ctx, e, head); err != nil {
				return err
			}
		}
		if err := r.take(ctx, e); err != nil {
			return err
		}
		r.progress.Cursor, r.progress.CursorID, r.progress.CursorEvent = e.position, e.ID, e.String()
		r.progress.Read++
		if err := r.flushIfFull(ctx); err != nil {
			return err
		}
		if r.unchecked == nil && (r.progress.Read%r.Batch == 0 || e.position == head.position) {
			r.showProgress(e.position.Commit, head.position.Commit)
		}
	}
	return nil
}

// begin decides about times, and moves the door's positions above the source's.
func (r *run) begin(ctx context.Context, first, head *event) error {
	if r.progress.Dated && first.Occurred.Before(r.latest) {
		r.progress.Dated = false
		r.notef("the store has later events, so these get the time of the import, and their original time is kept as occurred; %s", importer.KeepTimeAdvice)
	}
	r.latest = first.Occurred
	return r.changeOrigin(ctx, func(p *kurrentdb.Positions) {
		*p = kurrentdb.Positions{Base: max(p.Base, kurrentdb.BaseAbove(head.position.Commit)), Import: r.Name}
	})
}

// take adds an event of $all to the batch, unless it is not to be copied. After an error it
// may be called again.
func (r *run) take(ctx context.Context, e *event) error {
	stream, isMetadata := strings.CutPrefix(e.stream, firn.LifeStream(""))
	switch {
	case firn.IsSystem(stream):
		return r.skipSystemEvent(ctx, stream, e)
	case r.foreign[stream]:
		return errOnBothSides(stream)
	case r.isLeftOut(stream):
		r.progress.Refused++
		return nil
	}
	if isNew, err := r.isNew(ctx, stream, e); !isNew {
		return err
	}
	if e.Occurred.After(r.latest) && e.Occurred.Before(r.Now().Add(skewMax)) {
		r.latest = e.Occurred
	}
	part := wire.CopyPart{Stream: stream, Time: r.partTime()}
	var err error
	wrong := firn.CheckStreamName(stream)
	switch {
	case wrong != nil:
	case isMetadata:
		if part.Steps, err = r.metadataSteps(ctx, stream, e); stepBytes(part.Steps) > firn.EventBytesMax {
			wrong = fmt.Errorf("metadata of %d bytes is too large", len(e.Data))
		}
	case e.isTombstone():
		part.Steps = []wire.CopyStep{{ID: e.ID, Life: firn.Tombstone{}}}
	default:
		err = r.takePredecessors(ctx, e)
		part, wrong = r.eventPart(e)
	}
	if err != nil {
		return err
	}
	if wrong != nil {
		return r.stopBefore(ctx, e, wrong)
	}
	r.add(part, e)
	return nil
}

func (r *run) skipSystemEvent(ctx context.Context, stream string, e *event) error {
	if slices.Contains(rightsStreams, stream) { // it may be newer than the survey
		restricted, err := r.changedRights(ctx)
		if err != nil {
			return err
		}
		if err := r.checkACLs(restricted...); err != nil {
			return err
		}
	}
	kind, _, _ := strings.Cut(stream, "-")
	skipped := r.skipped[kind]
	skipped.add(e)
	r.skipped[kind] = skipped
	return nil
}

// eventPart fails for an event that no store of Firn can hold.
func (r *run) eventPart(e *event) (wire.CopyPart, error) {
	part := wire.CopyPart{Stream: e.stream, Time: r.partTime(), Revision: e.revision, Record: record.AppendDraft(nil, &e.Draft)}
	d, err := record.ParseDraft(part.Record)
	if err != nil {
		return part, err
	}
	return part, d.CheckAnyType()
}

func (r *run) add(part wire.CopyPart, e *event) {
	r.addPart(part)
	r.taken++
	r.progress.Last, r.progress.LastAt = e.position.Commit, 0
	if r.unchecked != nil {
		r.uncheck(part.Stream, part.Revision)
	}
	if part.Record != nil {
		r.progress.Events++
		r.result.Appended++
		if part.Time.Equal(e.Occurred) {
			r.result.OwnTime++
		}
	}
}

// addPart adds a part for one of the source's streams to the batch.
func (r *run) addPart(part wire.CopyPart) {
	r.batch.add(part)
	s := r.streams[part.Stream]
	switch {
	case part.Record != nil:
		s.next = part.Revision + 1
	case part.Steps == nil:
		s.next = part.Revision
	default:
		_, s.tombstoned = part.Steps[0].Life.(firn.Tombstone)
	}
	r.streams[part.Stream] = s
}

// stopBefore stores the batch, and ends the import at an event that no store of Firn can hold.
func (r *run) stopBefore(ctx context.Context, e *event, why error) error {
	if err := r.flush(ctx); err != nil {
		return err
	}
	return fmt.Errorf("%.100q cannot be stored: %s; delete and scavenge it at the source, and run the same command again to resume", e, why.Error())
}
