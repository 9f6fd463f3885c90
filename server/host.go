package server

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/replication"
	"github.com/firndb/firn/server/internal/service"
	"github.com/firndb/firn/server/internal/web"
	"github.com/firndb/firn/server/wire"
)

// host is a node as its service sees it: a [service.Node]. It is a type of its own to
// keep these methods out of the public API.
type host struct{ *Node }

// Identity describes the node for handshakes.
func (h host) Identity() service.Identity {
	known := h.identity()
	id := service.Identity{Node: h.config.ID, Release: Version(), Cluster: known.Cluster, History: known.History}
	if r, err := h.current(); err == nil {
		status := r.raft.Status()
		for _, n := range status.Nodes {
			if n.ID == status.Leader {
				id.Leader = n.Client
			}
		}
	}
	return id
}

// Status returns the cluster's status, as this node sees it.
func (h host) Status() (wire.ClusterStatus, error) {
	r, err := h.current()
	if err != nil {
		return wire.ClusterStatus{}, err
	}
	s := r.raft.Status()
	out := wire.ClusterStatus{Leader: s.Leader, Term: s.Term, Version: r.engine.ClusterVersion(), CopiedAt: h.dir.copiedAt}
	known := h.identity()
	out.Cluster, out.History = known.Cluster, known.History
	access, err := h.service.Callers.Asked()
	if err != nil {
		return wire.ClusterStatus{}, err
	}
	out.Access, out.Warnings = string(access), h.Warnings()
	out.Warnings = append(out.Warnings, h.issuersWarnings(s.Nodes)...)
	out.Warnings = append(out.Warnings, startWarnings(h.config.ID, h.scrubWarnings(r))...)
	out.Tasks = h.taskStatus(s.Nodes)
	continuous, single := h.backupStatus()
	if out.Bucket, out.LastBackup = wireBucket(continuous), single; out.Bucket != nil {
		out.Bucket.Archive = h.archiveStatus(r, continuous)
	}
	for _, n := range s.Nodes {
		if n.Up && n.ID != h.config.ID {
			out.Warnings = append(out.Warnings, startWarnings(n.ID, n.Warnings)...)
		}
		if n.Stuck > 0 {
			out.Warnings = append(out.Warnings, stuckWarning(n))
		}
		out.Nodes = append(out.Nodes, wire.NodeStatus{
			ID: n.ID, Role: string(n.Role), Up: n.Up,
			Address: n.Client, Peer: n.Peer, HTTP: n.Doors[web.DoorName],
			Applied: n.Applied, Lag: n.Lag, Version: n.Version, DiskFree: n.DiskFree, Damage: n.Damage,
			Copied: n.Copy.Sent, CopyBytes: n.Copy.Bytes, CopyGivenUp: n.Copy.GivenUp, MovedFrom: n.MovedFrom, LastScrub: n.LastScrub,
			HoldVersion: n.HoldVersion,
		})
	}
	return out, nil
}

// Stats returns the statistics of what this node has applied, and of its process.
func (h host) Stats(ctx context.Context) (wire.Stats, error) {
	s, err := h.service.Stats(ctx, firn.Consistency{Local: true})
	if err != nil {
		return wire.Stats{}, err
	}
	stats := wireStats(s, h.Damage())
	stats.Figures = append(stats.Figures, wire.Figure{Name: "written_bytes", Value: h.written.Load()})
	stats.Figures = append(stats.Figures, processFigures()...)
	stats.Figures = append(stats.Figures, h.archiveStats(s.Layers)...)
	return stats, nil
}

func (h host) Raft() (*replication.Node, error) {
	r, err := h.current()
	if err != nil {
		return nil, err
	}
	return r.raft, nil
}

// CheckMember refuses an address that can never be reached: the other members would
// try it forever.
func (host) CheckMember(id, peer string) error {
	if !validID.MatchString(id) {
		return firn.Errorf(firn.ErrInvalid, "%.80q is not a valid node id; use 1 to 64 letters, digits, '.', '_' or '-'", id)
	}
	if err := checkAddress(peer); err != nil {
		return firn.Errorf(firn.ErrInvalid, "%.80q is not a valid peer address: %v", peer, err)
	}
	return nil
}
