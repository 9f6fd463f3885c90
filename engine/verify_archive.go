package engine

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
)

// CheckObject reads an uploaded object back from the bucket, and checks each of its events.
func (e *Engine) CheckObject(ctx context.Context, a *command.Archive) error {
	if err := e.store.Interrupted(ctx); err != nil {
		return err
	}
	return e.store.WhileOpen(func() error {
		_, err := e.store.Archive.For(ctx).Check(a.Object, &e.store.State().Sealed[a.Layer])
		return err
	})
}

// CheckObjectPages compares the bytes of an object with its checksums. It needs no store.
func CheckObjectPages(o *command.Object, r io.Reader) error { return archive.CheckPages(o, r) }

// VerifyArchive reads every object that this store needs from the bucket. One that is damaged or
// missing is a fault, and so is an event that the index of tags would not find. The error only says
// why VerifyArchive could not finish. progress may be nil.
func (e *Engine) VerifyArchive(ctx context.Context, progress func(done, total uint64)) (report Report, err error) {
	report.Index, report.Chain = e.Chain()
	for number := 0; ; number++ {
		objects := e.ArchivedObjects() // each time, since the check takes long and objects are replaced
		if number >= len(objects) {
			return report, nil
		}
		sealed := e.store.State().Sealed
		layer := &sealed[number]
		unindexed, err := e.verifyObject(ctx, objects[number], layer)
		switch {
		case archive.IsLoss(err) || errors.Is(err, firn.ErrDamaged):
			report.Add(Fault{Invariant: 20, Key: keys.ObjectKey(layer.Number), Position: layer.First, Text: err.Error()})
		case err != nil:
			return report, err
		case unindexed > 0:
			text := fmt.Sprintf("this node's index of types and tags does not agree with an event of the archived layer %d; replace the node", layer.Number)
			report.Add(Fault{Invariant: 18, Key: []byte{keys.PrefixTerm}, Position: unindexed, Text: text})
		}
		report.Layers, report.Events = report.Layers+1, uint64(layer.Last)
		if report.More {
			return report, nil
		}
		if progress != nil {
			progress(report.Events, uint64(sealed[len(objects)-1].Last))
		}
	}
}

// verifyObject checks an object. It returns the position of an event that the index lacks, or 0.
func (e *Engine) verifyObject(ctx context.Context, o command.Object, layer *keys.Layer) (unindexed firn.Position, err error) {
	if err := e.store.Interrupted(ctx); err != nil {
		return 0, err
	}
	var v *layers.View
	err = e.store.WhileOpen(func() error {
		object, err := e.store.Archive.For(ctx).Check(o, layer)
		if err == nil {
			v, err = layers.ReadSealed(object, layer)
		}
		return err
	})
	if err != nil {
		return 0, err
	}
	err = e.rewriter.WithCurrentLayer(ctx, v, func() (err error) {
		// Verify checks a local layer. A replaced object may have tags that were purged since.
		if s := e.store.State(); layer.Number < e.store.Dropped() && s.Archive.Objects[layer.Number].ID == o.ID {
			unindexed, err = e.store.TagIndex.Missing(s, layer, v)
		}
		return err
	})
	return unindexed, err
}
