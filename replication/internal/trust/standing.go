package trust

import (
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/planted"
)

// Level says what a node may do.
type Level uint8

// The levels.
const (
	None     Level = iota
	Follower       // it has no cluster yet, or was removed: it may get entries and give its vote
	Full           // it may also ask for votes and lead
)

// Standing is what the last report of a node has shown.
type Standing struct {
	Level   Level
	Address string // its own peer address
	Process firn.ID
	Disk    firn.ID
	Start   Start
	Heard   time.Time
	Arrived time.Time // when it was first heard at Address, after another one

	Conflicts bool // see conflict.go
	Leads     bool
}

// StandingOf returns the standing of a node whose report has not been accepted yet.
func StandingOf(r *Report, heard time.Time) Standing {
	return Standing{Address: r.Peer, Process: r.Process, Disk: r.Disk, Start: r.Start, Heard: heard, Leads: r.Leads}
}

// After returns the standing that replaces an earlier one of the same node.
func (s Standing) After(before Standing) Standing {
	if before.Address == s.Address {
		s.Arrived = before.Arrived
	} else if before.Address != "" {
		s.Arrived = s.Heard
	}
	return s
}

// MayRequest reports whether a request of Raft is accepted from the node, at the address that the
// request names. Another address is that of a twin.
func (s Standing) MayRequest(from string) bool {
	return s.Level == Full && s.Address == from
}

// Level evaluates a node's cluster and disk. The handshake has compared the ids that both nodes
// know, but an unknown id proves nothing. The error says why the node takes no part.
func (v *View) Level(r *Report) (Level, error) {
	if planted.Is(planted.IdentityForgotten) {
		return Full, nil
	}
	m, isMember := v.member(r.ID)
	if why := v.Disks.Refusal(r.ID, r.Disk, v.IsAdmitted(r), m.Voter); isMember && why != "" {
		return None, firn.Errorf(firn.ErrForbidden, "node %s is refused: %s", r.ID, why)
	}
	switch {
	case !isMember && v.Disks.isRetired(r.ID, r.Disk) && r.Tip.Index <= v.Committed:
		return Follower, nil // it was removed, and may not know
	case !v.Identity.isKnown() || v.ShowsCluster(r):
		return Full, nil
	}
	return Follower, nil
}

// IsLate reports whether a report is from before the node learnt the cluster's id, and must not
// lower its level. A new cluster's leader tells the id, and an earlier report may arrive later.
func (v *View) IsLate(r *Report) bool {
	before := v.Met[r.ID]
	return !v.ShowsCluster(r) && before.Level == Full && before.Process == r.Process
}

// IsStray reports whether a question comes from another address than the member's answers. If it
// is refused, that must not cost the real member its standing.
func (v *View) IsStray(r *Report) bool {
	known := v.Peers[r.ID]
	return known.Up && known.Peer != r.Peer
}

// ShowsCluster reports whether a node is of this node's cluster and history.
func (v *View) ShowsCluster(r *Report) bool {
	return r.ClusterID == v.Identity.Cluster && r.History == v.Identity.History
}

// IsAdmitted reports whether a majority of this cluster has recorded a node's disk.
func (v *View) IsAdmitted(r *Report) bool {
	return r.Admitted && (!v.Identity.isKnown() || v.ShowsCluster(r) || planted.Is(planted.IdentityForgotten))
}

// IsStranger reports whether a handshake has shown a cluster or history that this node was never
// part of. Such a node does not count it as a member, but has not removed it.
func (v *View) IsStranger(cluster, history firn.ID) bool {
	switch {
	case cluster.IsZero():
		return false
	case v.Identity.isKnown():
		return cluster != v.Identity.Cluster || history != v.Identity.History
	}
	return v.IsNew()
}
