package rewrite

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/erased"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// StaleLayer returns a layer whose object should be written again: because a twentieth of its events
// was scavenged since, or because the newest purge concerns it.
func (rw *Rewriter) StaleLayer() (layer uint32, ok bool, err error) { return rw.staleLayer(true) }

// staleLayer looks only at the dropped layers, since the others will be.
func (rw *Rewriter) staleLayer(forSpace bool) (layer uint32, stale bool, err error) {
	s := rw.State()
	err = rw.WhileOpen(func() (err error) {
		for ; layer < min(s.Archive.Layers, rw.Dropped()); layer++ {
			if stale, err = rw.isStale(s, layer, forSpace); stale || err != nil {
				break
			}
		}
		return err
	})
	return layer, stale, err
}

func (rw *Rewriter) isStale(s *lookup.State, number uint32, forSpace bool) (stale bool, err error) {
	o, layer, purged := &s.Archive.Objects[number], &s.Sealed[number], s.Archive.Purged
	if o.Through < s.ScavengedAt() {
		outline, _, err := archive.ReadOutline(rw.DB, number)
		if err != nil {
			return false, err
		}
		if swept := int(outline.Removed) - int(o.Removed); swept > 0 {
			stale = o.Through < purged || forSpace && swept*compactWorth >= layer.Count()
		}
	}
	if stale || o.Through >= purged || len(s.Erased) == 0 {
		return stale, nil
	}
	err = erased.Each(rw.DB, layer.First, layer.Last, func(r erased.Replacement) error {
		stale = stale || o.Through < r.Step && r.Step <= purged
		return nil
	})
	return stale, err
}

// AwaitArchive waits until no object that this node reads has what the newest purge is to remove.
func (rw *Rewriter) AwaitArchive(ctx context.Context) error {
	var next time.Time
	return rw.Poll(ctx, func() (bool, error) {
		began := time.Now()
		if began.Before(next) || rw.Dropped() != rw.State().Archive.Layers {
			return false, nil
		}
		_, stale, err := rw.staleLayer(false)
		next = began.Add(10 * time.Since(began)) // a large archive is not looked through all the time
		return !stale, err
	})
}

// WriteObject writes the object for the next layer, or a new one for an archived layer.
func (rw *Rewriter) WriteObject(ctx context.Context, layer uint32, w io.Writer) (item *command.Archive, err error) {
	s := rw.State()
	if layer > s.Archive.Layers || int(layer) >= len(s.Sealed) {
		return nil, firn.Errorf(firn.ErrInvalid, "layer %d cannot be archived: %d layers are, and %d are sealed", layer, s.Archive.Layers, len(s.Sealed))
	}
	if rw.SweptThrough.Load() < uint64(s.ScavengedAt()) {
		return nil, firn.Errorf(firn.ErrBusy, "layer %d cannot be archived before the scavenge has ended on this node", layer)
	}
	item = &command.Archive{Layer: layer}
	if layer < s.Archive.Layers {
		item.Replaces = s.Archive.Objects[layer].Name
	}
	err = rw.WithReader(ctx, s, func(l *lookup.Reader) error {
		steps, err := l.NextAt(firn.ErasuresStream, s.Progress.Head)
		item.Erasures = lookup.EndingBefore(steps)
		if err != nil {
			return err
		}
		if err := rw.Writer.SaveSealed(); err != nil {
			return err
		}
		item.Object, err = rw.writeObject(&s.Sealed[layer], interruptible{ctx, w})
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("writing the object of layer %d: %w", layer, err)
	}
	item.Object.Through = s.Progress.Head
	return item, nil
}

func (rw *Rewriter) writeObject(layer *keys.Layer, w io.Writer) (command.Object, error) {
	local, err := pebbledb.Pin(rw.DB)
	if err != nil {
		return command.Object{}, err
	}
	defer local.Close()
	edits, from := archive.Edits{Replaced: map[firn.Position][]byte{}}, local
	err = erased.Each(local, layer.First, layer.Last, func(r erased.Replacement) error {
		edits.Replaced[r.Node.Position] = r.Record
		return nil
	})
	if err != nil {
		return command.Object{}, err
	}
	_, dropped, err := archive.ReadOutline(local, layer.Number)
	if dropped && err == nil {
		from = rw.Archive.WholeLayer(layer.Number) // after the pin, so it has all replacements whose x keys are gone
		edits.Kept, err = archive.SweptIn(local, layer.Number)
	}
	if err != nil {
		return command.Object{}, err
	}
	return archive.Write(w, from, layer, edits)
}

// interruptible is a writer that fails once its context has ended.
type interruptible struct {
	ctx context.Context
	to  io.Writer
}

func (w interruptible) Write(p []byte) (int, error) {
	if err := w.ctx.Err(); err != nil {
		return 0, err
	}
	return w.to.Write(p)
}
