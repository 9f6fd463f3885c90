package engine

import (
	"context"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/archivewait"
)

// The oldest layers may be archived: each is then an object in a bucket, once for the cluster.
//
//  1. The leader writes an object ([Engine.WriteObject]), uploads it, reads it back
//     ([Engine.CheckObject]), and proposes a command.Archive.
//  2. Each node drops the layer, and keeps its outline ([Engine.MoveLayers]).
//  3. Apply reads no archived event. The proposer of an item tells it what it needs to know of
//     them ([Engine.SearchArchive]).
//  4. Sweeps and purges change only what is local. The leader then writes the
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
	s := e.store.State()
	status := ArchiveStatus{Layers: s.Archive.Layers, Dropped: e.store.Dropped(), Stats: e.store.Archive.Stats()}
	for i := range s.Archive.Layers {
		status.Through, status.ObjectBytes = s.Sealed[i].Last, status.ObjectBytes+s.Archive.Objects[i].Bytes
	}
	return status
}

// ArchivedObjects returns the objects that this store needs, by layer. The caller must not change them.
func (e *Engine) ArchivedObjects() []command.Object {
	dropped := e.store.Dropped() // first, so that it is within the boundary
	a := &e.store.State().Archive
	n := max(a.Layers, dropped)
	return a.Objects[:n:n]
}

// RetiredObjects returns the retired objects, by name.
func (e *Engine) RetiredObjects() (all []RetiredObject, err error) {
	err = e.store.WhileOpen(func() (err error) {
		all, err = archive.Retired(e.store.DB)
		return err
	})
	return all, err
}

// LayerInfo describes a layer that could be archived.
type LayerInfo struct {
	Number      uint32
	First, Last firn.Position
	LastTime    time.Time
	Bytes       uint64 // of its records
	LocalBytes  uint64 // of its records and those of all later layers
}

// NextToArchive returns the oldest layer that is not archived, if it is sealed and outside the
// window of repetitions.
func (e *Engine) NextToArchive() (l LayerInfo, ok bool) {
	s := e.store.State()
	rest := s.Sealed[s.Archive.Layers:]
	if s.Version < command.VersionArchive || len(rest) == 0 || s.Settings.InWindow(&rest[0], s.Progress.Head) {
		return l, false
	}
	l = LayerInfo{Number: rest[0].Number, First: rest[0].First, Last: rest[0].Last, LastTime: record.Time(rest[0].LastTime), Bytes: rest[0].Bytes, LocalBytes: uint64(s.Tail.Bytes)}
	for i := range rest {
		l.LocalBytes += rest[i].Bytes
	}
	return l, true
}

// Unlike [Engine.Archive], these take no lock and no time, so they may be asked for every call.

// SearchedThrough returns the last position for which Apply relies on [Engine.SearchArchive]; 0 if
// no layer was ever archived.
func (e *Engine) SearchedThrough() firn.Position { return e.store.State().ArchivedThrough() }

// DroppedThrough returns the last position whose event this node may have to fetch from the bucket;
// 0 if it has all events.
func (e *Engine) DroppedThrough() firn.Position {
	dropped := e.store.Dropped() // first, so that it is within the sealed layers
	if dropped == 0 {
		return 0
	}
	return e.store.State().Sealed[dropped-1].Last
}
