package query

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/schema"
)

// List describes the views that a caller may query. Those that are nearly up to date get a
// moment to reach the head.
func (x *Executor) List(ctx context.Context, who Caller) ([]firn.View, error) {
	if _, err := x.current(ctx); err != nil {
		return nil, err
	}
	head, _ := x.engine.Head()
	c, err := x.catalogs.AwaitFor(ctx, 100*time.Millisecond, func(c *schema.Catalog) bool {
		return !slices.ContainsFunc(c.Views, func(l schema.View) bool { return l.Serving != nil && !l.Paused && !l.Serving.Answers(head, x.now()) })
	})
	if err != nil {
		return nil, err
	}
	var all []firn.View
	for i := range c.Views {
		l := &c.Views[i]
		if !mayQueryView(l, who) {
			continue
		}
		view := l.Describe(head)
		if p := l.Shown(); p != nil && !who.MayRead(p.Follows) {
			if err := x.describePart(ctx, p, who, &view); err != nil {
				return nil, err
			}
		}
		all = append(all, view)
	}
	return all, nil
}

// describePart replaces the counts of a view by those of the caller's part.
func (x *Executor) describePart(caller context.Context, p *schema.Layout, who Caller, view *firn.View) error {
	var rows int64
	var gaps firn.ViewGaps
	count := func(_ context.Context, reader *reader, _ *schema.Catalog) error {
		t, err := reader.tableFor(p, who)
		if err != nil || !t.Serving {
			return err
		}
		if rows, err = t.countRows(reader.DB, math.MaxInt64); err != nil {
			return err
		}
		gaps, err = t.gapsAt(reader.DB, t.Position)
		return err
	}
	err := x.withinLimit(caller, func(ctx context.Context) error { return x.read(ctx, count) })
	view.Rows, view.Bytes, view.FirstTruncated = uint64(rows), 0, gaps.FirstTruncated
	view.Failed, view.Partial, view.Keyless, view.FirstKeyless = gaps.Failed, gaps.Partial, gaps.Keyless, gaps.FirstKeyless
	return err
}

// Status describes all views without waiting.
func (x *Executor) Status() (all []firn.View) {
	head, _ := x.engine.Head()
	for _, l := range x.catalogs.Latest().Views {
		all = append(all, l.Describe(head))
	}
	return all
}
