package service

import (
	"context"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/record"
)

// Pin is [engine.Pin].
type Pin = engine.Pin

// Page is one of several reads that are to show one state of the store.
type Page struct {
	Pin     Pin  // zero for the first page, which sets it
	Partial bool // set by the read: its stream lacks its beginning
}

// PageRecords is like Records, as of the page's pin; see [engine.Engine.RecordsPinned].
func (g Guard) PageRecords(ctx context.Context, q firn.Query, page *Page) iter.Seq2[record.Stored, error] {
	pinned := func(e *engine.Engine, ctx context.Context, q firn.Query, _ time.Time) iter.Seq2[record.Stored, error] {
		if q.Stream != "" {
			var err error
			if page.Partial, err = e.Partial(ctx, q.Stream, q.Bound, page.Pin); err != nil {
				return failed[record.Stored](err)
			}
		}
		return e.RecordsPinned(ctx, q, page.Pin)
	}
	read := func(ctx context.Context, q firn.Query) iter.Seq2[record.Stored, error] {
		if page.Pin == (Pin{}) { // before the read takes the upcasters, so that it notices newer ones
			r, err := g.s.serving(ctx, &q)
			if err != nil {
				return failed[record.Stored](err)
			}
			page.Pin, q.Consistency = r.Engine.Pin(g.s.options.Now()), firn.Consistency{Local: true}
		}
		return g.s.records(ctx, q, pinned)
	}
	return readVisible(ctx, g, q, read, principal.seesRecord)
}
