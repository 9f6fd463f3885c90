package kurrent

import (
	"context"
	"errors"
	"iter"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb"
)

// A server that was restored, or a node that lagged and became the leader, gives positions out
// again. The protocol has no id of the log, so the last event that was read identifies it. Each
// page begins with that event, in the same call: no new connection can come between the two.

// afterCursor yields a page of $all, and fails if the source has another log than before.
func (r *run) afterCursor(ctx context.Context, count uint64) iter.Seq2[*event, error] {
	return func(yield func(*event, error) bool) {
		page := allFrom(r.progress.Cursor)
		page.Count = &count
		checked := r.progress.Read == 0
		for e, err := range r.source.events(ctx, page) {
			switch {
			case checked:
			case err == nil:
				checked, err = true, r.checkCursor(ctx, e)
			case errors.Is(err, errRequestRefused): // the position is beyond the end, or within a record
				err = errors.Join(r.errOtherLog(), err)
			}
			if err != nil {
				yield(nil, err)
				return
			}
			if !r.progress.hasRead(e) && !yield(e, nil) {
				return
			}
		}
		if !checked {
			if err := r.checkCursor(ctx, nil); err != nil {
				yield(nil, err)
			}
		}
	}
}

// checkSource makes sure that an import continues with the log that it began with.
func (r *run) checkSource(ctx context.Context) error {
	if r.progress.Read == 0 {
		return nil
	}
	for _, err := range r.afterCursor(ctx, 1) {
		if err != nil {
			return err
		}
	}
	r.progress.Source = r.source.String()
	return nil
}

// checkCursor takes the source's first event from the cursor on, or nil.
func (r *run) checkCursor(ctx context.Context, first *event) error {
	p := &r.progress
	switch {
	case p.isCursor(first):
		return nil
	case first != nil && first.position == p.Cursor, p.Source != r.source.String():
		return r.errOtherLog()
	}
	isFirn, err := r.source.isFirn(ctx)
	if err != nil {
		return err
	}
	if first == nil && !isFirn { // KurrentDB's log never gets shorter; Firn's $all leaves hidden events out
		return r.errOtherLog()
	}
	removed, err := r.cursorWasRemoved(ctx)
	switch {
	case err != nil:
		return err
	case !removed:
		return r.errOtherLog()
	case !isFirn && r.removedCursor != p.Cursor: // the log is likely the same, but that is no proof
		r.removedCursor, r.compareAll = p.Cursor, true
	}
	return nil
}

// cursorWasRemoved reports whether the source has had the event at the cursor, which is not in
// its $all.
func (r *run) cursorWasRemoved(ctx context.Context) (bool, error) {
	if stream, revision, ok := kurrentdb.ParseLink([]byte(r.progress.CursorEvent)); ok {
		return r.hasOrRemoved(ctx, stream, revision, firn.ID{})
	}
	// The progress of an earlier release does not name that event. The last copy stands for it.
	last, err := r.firstStored(ctx, firn.Query{All: true, From: firn.PositionPoint(r.stored.LastAt)})
	if last == nil || last.Position != r.stored.LastAt {
		return true, err
	}
	return r.hasOrRemoved(ctx, last.Stream, last.Revision, last.ID)
}

// hasOrRemoved reports whether the source shows the event with this id at a revision, or has
// reached that revision and shows no event there.
func (r *run) hasOrRemoved(ctx context.Context, stream string, revision firn.Revision, id firn.ID) (bool, error) {
	switch at, err := r.source.look(ctx, stream, revision); {
	case err != nil:
		return false, err
	case at.shows(revision):
		return at.first.ID == id, nil
	case at.first != nil, at.tombstoned:
		return true, nil
	case at.next > 0:
		return at.next > revision, nil
	case firn.IsSystem(stream): // none of them is soft-deleted
		return false, nil
	}
	metadata, err := r.source.look(ctx, firn.LifeStream(stream), 0) // only metadata hides a whole stream
	return metadata.first != nil, err
}

func (r *run) errOtherLog() error {
	p := &r.progress
	last := p.CursorID.String()
	if p.CursorEvent != "" {
		last = p.CursorEvent
	}
	return firn.Errorf(firn.ErrConflict, "the import %s has read %s up to the event %.100q at position %d, but %s has a different log; "+
		"if this node lags, try again when it has caught up; if the source was restored or has lost events, import into an empty store; for a second server, use a different --name",
		r.Name, p.Source, last, p.Cursor.Commit, r.source)
}
