package engine

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// IndexTags adds the sealed layers to the index of types and tags. It should be called
// after each signal of TagsDue: queries find the same without it, but read more. It
// returns the position of the newest definition that the index takes into account.
func (e *Engine) IndexTags(ctx context.Context) (firn.Position, error) {
	if e.ClusterVersion() < command.VersionShortPostings { // the release that has written the store may open it again
		return 0, nil
	}
	for ctx.Err() == nil {
		defined, worked, err := e.indexOneLayer()
		if !worked && err == nil {
			worked, err = e.indexArchived(ctx)
		}
		if !worked || err != nil {
			return defined, pebbledb.WrapDamage(err)
		}
	}
	return 0, ctx.Err()
}

func (e *Engine) indexOneLayer() (defined firn.Position, worked bool, err error) {
	err = e.store.WithNewest(func(l *lookup.Reader) (err error) {
		defined = l.State.Definitions.At
		worked, err = e.store.TagIndex.Step(l)
		return err
	})
	return defined, worked, err
}

// TagsDue signals to one receiver that IndexTags may have work.
func (e *Engine) TagsDue() <-chan struct{} { return e.store.TagsDue() }

// TagsIndexed returns the position up to which types and stored tags are indexed.
func (e *Engine) TagsIndexed() firn.Position { return e.store.TagIndex.Through() }

// indexArchived adds the oldest archived layer that a new rule for tags lacks to the index.
func (e *Engine) indexArchived(ctx context.Context) (worked bool, err error) {
	s := e.store.State()
	layer := e.store.TagIndex.Lacks(s)
	if layer == nil || layer.Number >= s.Archive.Boundary {
		return false, nil
	}
	var v *layers.View
	if err := e.store.WhileOpen(func() (err error) {
		if err = e.store.Writer.SaveSealed(); err == nil {
			v, err = layers.ReadSealed(e.store.Archive.For(ctx), layer)
		}
		return err
	}); err != nil {
		return false, err
	}
	return true, e.rewriter.WithCurrentLayer(ctx, v, func() error { return e.store.TagIndex.AddArchived(s, layer, v) })
}

// UpdateIndexes adds new layers to the index of ids, and takes out what Sweep has removed.
// It should be called regularly: searches find the same without it, but read more. It calls
// pace after each small piece of work; an error of pace ends it.
func (e *Engine) UpdateIndexes(ctx context.Context, pace func(bytes int) error) error {
	return pebbledb.WrapDamage(e.store.IDIndex.Update(ctx, pace))
}

// UnindexedLayers returns the number of sealed layers that a search reads one by one.
func (e *Engine) UnindexedLayers() uint64 { return uint64(e.store.IDIndex.Missing()) }
