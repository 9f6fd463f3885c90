package server

import (
	"context"
	"time"

	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server/internal/metrics"
)

// figures returns the values that the node computes when its metrics are read.
func (n *Node) figures() (metrics.Figures, bool) {
	r, err := n.current()
	if err != nil {
		return metrics.Figures{}, false
	}
	stats, err := r.engine.Stats()
	if err != nil {
		return metrics.Figures{}, false
	}
	status := r.raft.Status()
	role := ""
	for _, m := range status.Nodes {
		if m.ID == n.config.ID {
			role = string(m.Role)
		}
	}
	f := metrics.Figures{
		Head: stats.Head, Events: stats.Events, Streams: stats.Streams, Layers: stats.Layers, DiskUsed: stats.DiskBytes,
		Leader: status.Leader == n.config.ID, Role: role, Term: status.Term, Commit: status.Commit,
	}
	f.Applied, _ = r.engine.Applied()
	f.DiskFree, _ = n.diskFree()
	f.DiskReserve = n.config.DiskReserve
	f.ScavengeLayersLeft = stats.LayersToSweep
	f.Caches = caches(&stats)
	n.backupFigures(&f)
	f.ScrubAge = n.scrubAge(r)
	f.Archive = n.archiveFigures(r, stats.Layers)
	f.Groups, f.Holds = n.groups(), n.service.Holds(n.ctx)
	f.Views = n.service.ViewStatus()
	if f.Schedules, err = r.engine.ScheduleStatus(); err != nil {
		return metrics.Figures{}, false
	}
	f.Schedules.Now, _ = r.raft.AgreedTime()
	if n.secure != nil {
		c := n.secure.Figures()
		f.Certificates = []metrics.Certificate{{Name: "node", Days: c.Days}, {Name: "authority", Days: c.AuthorityDays}}
		f.CertificatesRefused = c.Refused
	}
	f.HasIssuers, f.IssuersRefused = n.issuers != nil, n.issuersFailure.Load() != nil
	f.Subscriptions = n.service.Subscriptions()
	if n.tcp != nil {
		f.Connections = n.tcp.Connections()
		f.CallsRunning = n.tcp.Calls()
	}
	return f, true
}

// groupsWait limits how long reading the metrics waits for groups that are
// still being loaded, or whose lag is being counted.
const groupsWait = 100 * time.Millisecond

// groups returns the metrics of the consumer groups.
func (n *Node) groups() (groups []metrics.Group) {
	ctx, cancel := context.WithTimeout(n.ctx, groupsWait)
	defer cancel()
	for _, i := range n.service.GroupInfos(ctx) {
		groups = append(groups, metrics.Group{Name: i.Group.Name, Lag: i.Lag, LagExact: i.LagExact, LagTime: i.LagTime, Parked: i.Parked, Waiting: i.WaitingEvents, InFlight: i.InFlight, Hidden: i.Hidden, Stopped: i.Group.Lost != ""})
	}
	return groups
}

// caches returns the metrics of the engine's caches.
func caches(s *engine.Stats) []metrics.Cache {
	return []metrics.Cache{
		{Name: "blocks", Hits: uint64(s.BlockCacheHits), Misses: uint64(s.BlockCacheMisses)},
		{Name: "layers", Hits: s.LayerCacheHits, Misses: s.LayerCacheMisses},
		{Name: "states", Hits: s.StateCacheHits, Misses: s.StateCacheMisses},
	}
}

// diskFree returns the free bytes of the disk. Replication asks for it, to stop
// before the disk is full.
func (n *Node) diskFree() (uint64, error) {
	if n.config.DiskFree != nil {
		return n.config.DiskFree()
	}
	usage, err := n.dir.fs.GetDiskUsage(n.dir.path)
	return usage.AvailBytes, err
}

// Chain returns the index of the newest command that this node has applied, and
// the hash chain at that index. All nodes have the same hash at the same index.
// Both are zero while the node has no data.
func (n *Node) Chain() (index, hash uint64) {
	r, err := n.current()
	if err != nil {
		return 0, 0
	}
	return r.engine.Chain()
}
