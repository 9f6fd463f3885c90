package engine

import (
	"context"
	"slices"
	"sort"

	"github.com/firndb/firn/engine/internal/erased"
	"github.com/firndb/firn/engine/internal/keys"
)

// clean moves the replacements of erased events into their sealed layers, and rewrites the files
// of these layers. The x keys are removed last, so after an interruption the next call knows
// what is left to do.
func (e *Engine) clean(ctx context.Context, scope *purgeScope) error {
	s := e.published.Load()
	var layers []*keys.Layer
	err := e.whileOpen(func() error {
		if err := e.writer.SaveSealed(); err != nil { // rule 4 of package ingest
			return err
		}
		return erased.Each(e.db, 1, s.Tail.First-1, func(r erased.Replacement) error {
			if n := len(layers); n == 0 || layers[n-1].Last < r.Node.Position {
				layers = append(layers, &s.Sealed[layerAt(s, r.Node.Position)])
			}
			return nil
		})
	})
	if err != nil || len(layers) == 0 {
		return err
	}
	dropped := sort.Search(len(layers), func(i int) bool { return layers[i].Number >= e.dropped() })
	if err := e.cleanDropped(ctx, layers[:dropped], scope); err != nil {
		return err
	}
	for some := range slices.Chunk(layers[dropped:], compactLayers) {
		if err := e.cleanLayers(ctx, some, scope); err != nil {
			return err
		}
	}
	return nil
}

func (e *Engine) cleanLayers(ctx context.Context, layers []*keys.Layer, scope *purgeScope) error {
	var moved [][]byte
	for _, layer := range layers {
		if err := e.interrupted(ctx); err != nil {
			return err
		}
		w, err := e.rewriteLayer(layer, scope)
		if err != nil {
			return err
		}
		moved = append(moved, w.Keys...)
		// A file of the index of ids has a hash of the layer's old digest.
		if scope.whole || w.LostIDs {
			err = e.idIndex.Forget(ctx, layer.Number)
		} else {
			err = e.idIndex.Restamp(ctx, layer.Number)
		}
		if err != nil {
			return err
		}
	}
	for _, layer := range layers {
		lower, upper := layerRange(keys.PrefixEvent, layer.Number, layer.Number)
		if err := e.compact(ctx, lower, upper); err != nil {
			return err
		}
	}
	return e.forgetReplacements(ctx, moved)
}

// forgetReplacements removes the x keys whose records are in their layers.
func (e *Engine) forgetReplacements(ctx context.Context, moved [][]byte) error {
	if err := e.forgetReasons(ctx); err != nil {
		return err
	}
	return e.whileOpen(func() error {
		b := e.db.NewBatch()
		defer b.Close()
		for _, key := range slices.DeleteFunc(moved, e.objectLacks) {
			if err := b.Delete(key, nil); err != nil {
				return err
			}
		}
		return e.commitBeside(b)
	})
}

// rewriteLayer changes a layer's records, its digest and its indexes in one batch.
func (e *Engine) rewriteLayer(layer *keys.Layer, scope *purgeScope) (w *erased.Rewrite, err error) {
	err = e.whileOpen(func() error {
		e.rewriting.Lock()
		defer e.rewriting.Unlock()
		b := e.db.NewBatch()
		defer b.Close()
		if w, err = erased.NewRewrite(e.db, b, layer); err != nil {
			return err
		}
		defer e.layers.Forget(layer.Number)
		l := e.newReader(context.Background(), e.published.Load())
		defer l.Close()
		if err := e.tagIndex.CommitReplacement(l, b, layer, w.Before, w.After); err != nil {
			return err
		}
		return scope.addKeysOf(b)
	})
	return w, err
}
