package engine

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
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/archivewait"
)

// The oldest layers may be archived: each is then an object in a bucket, once for the cluster.
//
//  1. The leader writes an object ([Engine.WriteObject]), uploads it, reads it back
//     ([Engine.CheckObject]), and proposes a command.Archive (archiveapply.go).
//  2. Each node drops the layer, and keeps its outline ([Engine.MoveLayers]).
//  3. Apply reads no archived event. The proposer of an item tells it what it needs to know of
//     them ([Engine.SearchArchive]).
//  4. Sweeps and purges change only what is local (archiveprune.go). The leader then writes the
//     objects again ([Engine.StaleLayer]).

// Objects is the bucket of an archive.
type Objects = archive.Objects

// RetiredObject is an object that was replaced or released. A node still reads it if it has not
// applied the entry at Index, or has not brought the released layer back.
type RetiredObject = keys.Retired

// FromArchive reports whether an error is that of the bucket or an object, and so no reason to
// repair the node.
func FromArchive(err error) bool { return archive.IsOwn(err) }

// BeforeArchive returns a context whose reads call a function before they wait for the bucket. They
// end with its error. It may be called often, and by several goroutines of one read.
func BeforeArchive(ctx context.Context, allow func() error) context.Context {
	return archivewait.Before(ctx, allow)
}

// ArchiveStatus describes the archive as one node sees it.
type ArchiveStatus struct {
	Layers      uint32        // the number of oldest layers that are archived
	Dropped     uint32        // the number of those whose events are not on this node's disk
	Through     firn.Position // the last archived position
	ObjectBytes int64
	archive.Stats
}

// Archive returns the status of the archive.
func (e *Engine) Archive() ArchiveStatus {
	s := e.published.Load()
	status := ArchiveStatus{Layers: s.Archive.Layers, Dropped: e.dropped(), Stats: e.store.Stats()}
	for i := range s.Archive.Layers {
		status.Through, status.ObjectBytes = s.Sealed[i].Last, status.ObjectBytes+s.Archive.Objects[i].Bytes
	}
	return status
}

func (e *Engine) dropped() uint32 { return archive.Dropped(e.store) }

// ArchivedObjects returns the objects that this store needs, by layer. The caller must not change them.
func (e *Engine) ArchivedObjects() []command.Object {
	dropped := e.dropped() // first, so that it is within the boundary
	a := &e.published.Load().Archive
	n := max(a.Layers, dropped)
	return a.Objects[:n:n]
}

// RetiredObjects returns the retired objects, by name.
func (e *Engine) RetiredObjects() (all []RetiredObject, err error) {
	err = e.whileOpen(func() (err error) {
		all, err = archive.Retired(e.db)
		return err
	})
	return all, err
}

// LayerInfo describes a layer that could be archived.
type LayerInfo struct {
	Number     uint32
	LastTime   time.Time
	Bytes      uint64 // of its records
	LocalBytes uint64 // of its records and those of all later layers
}

// NextToArchive returns the oldest layer that is not archived, if it is sealed and outside the
// window of repetitions.
func (e *Engine) NextToArchive() (l LayerInfo, ok bool) {
	s := e.published.Load()
	rest := s.Sealed[s.Archive.Layers:]
	if s.Version < command.VersionArchive || len(rest) == 0 || inWindow(&rest[0], s.Settings, s.Progress.Head) {
		return l, false
	}
	l = LayerInfo{Number: rest[0].Number, LastTime: record.Time(rest[0].LastTime), Bytes: rest[0].Bytes, LocalBytes: uint64(s.Tail.Bytes)}
	for i := range rest {
		l.LocalBytes += rest[i].Bytes
	}
	return l, true
}

func inWindow(layer *keys.Layer, settings keys.Settings, head firn.Position) bool {
	return uint64(layer.Last)+settings.Window > uint64(head)
}

// StaleLayer returns a layer whose object should be written again: because a twentieth of its
// events was scavenged since, or because the newest purge concerns it.
func (e *Engine) StaleLayer() (layer uint32, ok bool, err error) { return e.staleLayer(true) }

// staleLayer looks only at the dropped layers, since the others will be.
func (e *Engine) staleLayer(forSpace bool) (layer uint32, stale bool, err error) {
	s := e.published.Load()
	err = e.whileOpen(func() (err error) {
		for ; layer < min(s.Archive.Layers, e.dropped()); layer++ {
			if stale, err = e.isStale(s, layer, forSpace); stale || err != nil {
				break
			}
		}
		return err
	})
	return layer, stale, err
}

func (e *Engine) isStale(s *lookup.State, number uint32, forSpace bool) (stale bool, err error) {
	o, layer, purged := &s.Archive.Objects[number], &s.Sealed[number], s.Archive.Purged
	if o.Through < s.ScavengedAt() {
		outline, _, err := archive.ReadOutline(e.db, number)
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
	err = erased.Each(e.db, layer.First, layer.Last, func(r erased.Replacement) error {
		stale = stale || o.Through < r.Step && r.Step <= purged
		return nil
	})
	return stale, err
}

// AwaitArchive waits until no object that this node reads has what the newest purge is to remove.
// It is called between Sweep and Purge, and needs MoveLayers to be called meanwhile.
func (e *Engine) AwaitArchive(ctx context.Context) error {
	var next time.Time
	return e.poll(ctx, func() (bool, error) {
		began := time.Now()
		if began.Before(next) || e.dropped() != e.published.Load().Archive.Layers {
			return false, nil
		}
		_, stale, err := e.staleLayer(false)
		next = began.Add(10 * time.Since(began)) // a large archive is not looked through all the time
		return !stale, err
	})
}

// WriteObject writes the object for the next layer, or a new one for an archived layer. The caller
// fills in the result's Term and Object.Name. ErrBusy: this node has not swept yet.
func (e *Engine) WriteObject(ctx context.Context, layer uint32, w io.Writer) (item *command.Archive, err error) {
	s := e.published.Load()
	if layer > s.Archive.Layers || int(layer) >= len(s.Sealed) {
		return nil, firn.Errorf(firn.ErrInvalid, "layer %d cannot be archived: %d layers are, and %d are sealed", layer, s.Archive.Layers, len(s.Sealed))
	}
	if e.swept.Load() < uint64(s.ScavengedAt()) {
		return nil, firn.Errorf(firn.ErrBusy, "layer %d cannot be archived before the scavenge has ended on this node", layer)
	}
	item = &command.Archive{Layer: layer}
	if layer < s.Archive.Layers {
		item.Replaces = s.Archive.Objects[layer].Name
	}
	err = e.withReader(ctx, s, func(l *lookup.Reader) error {
		steps, err := l.NextAt(firn.ErasuresStream, s.Progress.Head)
		if item.Erasures = endingBefore(steps); err != nil {
			return err
		}
		if err := e.writer.SaveSealed(); err != nil {
			return err
		}
		item.Object, err = e.writeObject(&s.Sealed[layer], interruptible{ctx, w})
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("writing the object of layer %d: %w", layer, err)
	}
	item.Object.Through = s.Progress.Head
	return item, nil
}

func (e *Engine) writeObject(layer *keys.Layer, w io.Writer) (command.Object, error) {
	local, err := pebbledb.Pin(e.db)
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
		from = e.store.WholeLayer(layer.Number) // after the pin, so it has all replacements whose x keys are gone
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
