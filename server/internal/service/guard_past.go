package service

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// requirePast waits until the requested consistency is reached. It returns an error
// if the caller may not see the past of a stream, or the fold, if one is named.
func (g Guard) requirePast(ctx context.Context, stream, fold string, c *firn.Consistency) error {
	if err := firn.CheckStreamName(stream); err != nil {
		return err
	}
	who, err := g.identifyAt(ctx, c)
	if err == nil {
		g.auditRead(who, "stream", stream)
		err = g.refused(who, who.Require(firn.RightRead, "read the stream", stream))
	}
	if err != nil || fold == "" || fold == firn.MergeFold || who.CoversAll(firn.RightRead, "") {
		return err
	}
	r, err := g.s.current()
	if err != nil {
		return err
	}
	sh := g.s.shapes.of(r.Engine)
	if f := sh.folds[fold]; f == nil || !who.UsesCategory(f.Category()) {
		return sh.noFold(fold, func(category string) bool { return category != "" && who.UsesCategory(category) })
	}
	return nil
}

// Loading is the result of a load.
type Loading = engine.Loading

// Load is [Service.Load].
func (g Guard) Load(ctx context.Context, q firn.LoadQuery) (Loading, error) {
	if err := g.requirePast(ctx, q.Stream, "", &q.Consistency); err != nil {
		return Loading{}, err
	}
	return g.s.Load(ctx, q)
}
