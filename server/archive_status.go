package server

import (
	"cmp"

	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server/internal/metrics"
	"github.com/firndb/firn/server/wire"
)

// archive returns the state of a replica's archive. shown is false if there is none, and the node
// has no settings for one.
func (n *Node) archive(r *replica) (a engine.ArchiveStatus, shown bool) {
	a = r.engine.Archive()
	return a, a.Layers > 0 || a.Dropped > 0 || n.config.Archive != Archive{}
}

// archiveTrouble says why layers cannot move or be rewritten; "": they can.
func archiveTrouble(s *continuous.Status) string { return cmp.Or(s.Archive.Trouble, s.Trouble) }

func localLayers(a *engine.ArchiveStatus, sealed uint64) uint64 {
	return sealed - min(sealed, uint64(a.Dropped))
}

// archiveStatus returns nil if there is nothing to show.
func (n *Node) archiveStatus(r *replica, s *continuous.Status) *wire.ArchiveStatus {
	a, shown := n.archive(r)
	if !shown && s.Archive.Retired == 0 {
		return nil
	}
	stats, _ := r.engine.Stats() // a store that has failed is reported elsewhere
	status := &wire.ArchiveStatus{
		State: wire.ArchiveKept, Layers: uint64(a.Layers), Through: a.Through, Bytes: uint64(a.ObjectBytes),
		LocalLayers: localLayers(&a, stats.Layers), LocalBytes: stats.DiskBytes,
		CachedBytes: uint64(a.CachedBytes), CacheBytesMax: uint64(a.CacheBytesMax),
		Retired: uint64(s.Archive.Retired), Trouble: s.Archive.Trouble, Holds: s.Archive.Holds, Copying: uint64(s.Archive.Copying),
	}
	if c := &n.config.Archive; c.moves() {
		status.State = wire.ArchiveOn
	} else if c.Off {
		status.State = wire.ArchiveOff
	}
	return status
}

// archiveStats returns the archive's part of the statistics, for a store with so many sealed layers.
func (n *Node) archiveStats(sealed uint64) []wire.Figure {
	r, err := n.current()
	if err != nil {
		return nil
	}
	a, shown := n.archive(r)
	if !shown {
		return nil
	}
	return []wire.Figure{
		{Name: "local_layers", Value: localLayers(&a, sealed)},
		{Name: "archived_layers", Value: uint64(a.Layers)},
		{Name: "archived_position", Value: uint64(a.Through)},
		{Name: "archived_bytes", Value: uint64(a.ObjectBytes)},
		{Name: "archive_cached_bytes", Value: uint64(a.CachedBytes)},
		{Name: "archive_requests", Value: a.Requests},
		{Name: "archive_fetched_bytes", Value: a.FetchedBytes},
		{Name: "archive_failures", Value: a.Failures},
	}
}

// archiveFigures returns the metrics of the archive; nil if there is nothing to show.
func (n *Node) archiveFigures(r *replica, sealed uint64) *metrics.Archive {
	a, shown := n.archive(r)
	if !shown {
		return nil
	}
	return &metrics.Archive{
		Layers: uint64(a.Layers), LocalLayers: localLayers(&a, sealed), Bytes: uint64(a.ObjectBytes), CachedBytes: uint64(a.CachedBytes),
		Requests: a.Requests, FetchedBytes: a.FetchedBytes, Failures: a.Failures, Losses: a.Losses,
		Trouble: r.backer == nil || r.backer.Status().Archive.Trouble != "",
	}
}

// archiveWarnings names no object, because callers without rights see warnings too.
func (n *Node) archiveWarnings(r *replica) (all []string) {
	a := r.engine.Archive()
	if n.bucketInUse().Bucket == nil && max(a.Layers, a.Dropped) > 0 {
		all = append(all, "old events are archived, and this node cannot read them; start it with the cluster's --bucket")
	}
	if a.Losses > 0 {
		all = append(all, "this node found a corrupt or missing archived layer since it started; check the current state with firn verify --archive")
	}
	return all
}
