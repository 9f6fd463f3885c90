package kurrent

import (
	"context"
	"strings"

	"github.com/firndb/firn"
)

// uncheck notes that a stream must be compared from a revision on.
func (r *run) uncheck(stream string, from firn.Revision) {
	if before, ok := r.unchecked[stream]; (!ok || from < before) && !r.foreign[stream] && !r.isLeftOut(stream) {
		r.unchecked[stream] = from
	}
}

// uncheckAll lists the streams of both sides. It does not trust the copy to have seen them all.
func (r *run) uncheckAll(ctx context.Context) error {
	r.unchecked, r.compareAll = map[string]firn.Revision{}, false
	for from, more := (position{}), true; more; {
		err := r.retry(ctx, func(ctx context.Context) (err error) {
			more, err = r.uncheckPage(ctx, &from)
			return err
		})
		if err != nil {
			return err
		}
		r.showProgress(from.Commit, r.progress.Cursor.Commit)
	}
	for stream := range r.metadata { // some have no events
		r.uncheck(stream, 0)
	}
	if err := r.retry(ctx, r.uncheckStored); err != nil {
		return err
	}
	r.notef("comparing %s", count(len(r.unchecked), "stream"))
	return nil
}

// uncheckPage reads a page of the source's $all, and moves from to its end or to the cursor.
func (r *run) uncheckPage(ctx context.Context, from *position) (more bool, err error) {
	start, page := *from, allFrom(*from)
	page.Count = new(uint64(pageEvents))
	for e, err := range r.source.events(ctx, page) {
		if err != nil {
			return false, err
		}
		if more = r.progress.hasRead(e); more {
			if *from = e.position; !firn.IsSystem(e.stream) {
				r.uncheck(e.stream, 0)
			}
		}
	}
	return more && *from != start, nil
}

func (r *run) uncheckStored(ctx context.Context) (err error) {
	if r.watched, _, err = r.db.Head(ctx, firn.Consistency{}); err != nil {
		return err
	}
	for info, err := range r.db.Streams(ctx, firn.StreamQuery{}) {
		if err != nil {
			return err
		}
		r.uncheck(info.Name, 0)
	}
	return nil
}

// uncheckWritten finds the copied streams that were changed in Firn since they were compared.
func (r *run) uncheckWritten(ctx context.Context) error {
	for e, err := range r.db.Read(ctx, firn.Query{All: true, System: true, Raw: true, From: firn.PositionPoint(r.watched + 1)}) {
		if err != nil {
			return err
		}
		stream, isChange := strings.CutPrefix(e.Stream, firn.LifeStream(""))
		switch _, copied := r.streams[stream]; {
		case copied && isChange:
			r.uncheck(stream, 0)
		case copied:
			r.uncheck(stream, e.Revision)
		}
		r.watched = e.Position
	}
	return nil
}
