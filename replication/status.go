package replication

import (
	"cmp"
	"fmt"
	"time"

	"github.com/firndb/firn/internal/task"
)

// Status is the cluster as one node sees it. The node's data about itself is
// exact. Data about the others is at most two exchanges old.
type Status struct {
	Leader string // "": no leader is known
	Term   uint64
	Commit uint64       // last index that this node knows to be committed
	Nodes  []NodeStatus // in the order of the configuration

	// Trouble describes a problem of this node or between the replicas; "": none.
	Trouble string

	NoSpace   bool   // appends are refused, because disks are full
	ShortFree uint64 // the least free bytes of a voter that is short of space, and can still free some; 0: none is

	// Warnings are about other members, and about incidents that nobody has dismissed.
	Warnings []string
}

// NodeStatus is the status of one member.
type NodeStatus struct {
	ID   string
	Role Role
	Up   bool

	Client, Peer string            // addresses; empty if not known yet
	MovedFrom    string            // the peer address that it has left; see Node.Dismiss
	Doors        map[string]string // see Self.Doors; must not be changed

	Applied  uint64 // index of the last applied command
	Lag      uint64 // difference to the highest Applied of all members
	Version  string
	DiskFree uint64
	Damage   string // describes the damage to its data; "": none is known

	HoldVersion uint64 // see Self.HoldVersion

	FailingTasks []task.Status // must not be changed
	Warnings     []string      // see Self.Warnings; must not be changed
	Issuers      string        // see Self.Issuers
	Access       Access
	LastScrub    time.Time // see Self.LastScrub

	Copy Copy // the copy of the store that it is being sent

	// Stuck is for how long a member that is up and lags has neither applied an entry
	// nor been sent a part of a copy. It is 0 for the first ten exchanges.
	Stuck time.Duration

	ClockAhead float64 // seconds by which its clock is ahead of this node's
}

// Copy is how far a copy of the store has come on its way to a member. The zero
// value means that there is none.
type Copy struct {
	Sent, Bytes uint64
	GivenUp     string // why it was given up; "": it was not
}

// Role is the role of a member in the cluster.
type Role string

// The roles, as they are printed.
const (
	RoleVoter   Role = "voter"
	RoleLearner Role = "learner" // becomes a voter when it has caught up
	RoleReplica Role = "replica" // only serves reads, until it is promoted
)

// Joined reports whether this node's log names the members of a cluster.
func (n *Node) Joined() bool { return len(n.members()) > 0 }

// Status returns the cluster as this node sees it. A node that joins sees what
// the others have told it.
func (n *Node) Status() Status {
	_, leader := n.raft.LeaderWithID()
	s := Status{Leader: string(leader), Term: n.raft.CurrentTerm(), Commit: n.commitIndex(), Trouble: n.trouble(), Warnings: n.vet.allIncidents().Warnings()}
	s.NoSpace = n.space.refuses() != nil
	if w := n.unappliedWarning(); w != "" {
		s.Warnings = append(s.Warnings, w)
	}
	if w := n.versionTrouble(); w != "" {
		s.Warnings = append(s.Warnings, w)
	}
	furthest := uint64(0)
	copies := n.copies()
	for _, m := range n.memberList() {
		ns := NodeStatus{ID: m.ID, Peer: n.addresses.of(m.ID, m.Peer), MovedFrom: n.vet.movedFrom(m), Role: RoleVoter}
		var r report
		if ns.ID == n.o.ID {
			r, ns.Up = n.report(), n.failure() == nil
		} else {
			p := n.exchange.peer(ns.ID)
			r, ns.Up, ns.ClockAhead = p.report, p.up, p.offset.Seconds()
			if w := memberWarning(m, p); w != "" {
				s.Warnings = append(s.Warnings, w)
			}
		}
		if !m.Voter {
			ns.Role = RoleLearner
			if r.Replica || n.replicas.get(ns.ID) {
				ns.Role = RoleReplica
			}
		}
		ns.Client, ns.Doors, ns.Applied, ns.Version, ns.DiskFree, ns.Damage = r.Client, r.Doors, r.Applied, r.Version, r.DiskFree, r.Damage
		ns.FailingTasks, ns.Warnings, ns.Issuers, ns.Access, ns.LastScrub = r.FailingTasks, r.Warnings, r.Issuers, r.Access, r.LastScrub
		ns.HoldVersion = r.HoldVersion
		if takesPart := ns.Up && m.Voter && !r.Full; takesPart && r.Short {
			s.ShortFree = min(cmp.Or(s.ShortFree, r.DiskFree), r.DiskFree)
		}
		if w := lateHoldWarning(ns.ID, ns.HoldVersion, n.reachedVersion()); w != "" {
			s.Warnings = append(s.Warnings, w)
		}
		for id, c := range copies {
			if id.to == ns.ID {
				ns.Copy = Copy{c.Sent, c.Bytes, c.GivenUp}
			}
		}
		ns.Stuck = n.stuckFor(ns)
		furthest = max(furthest, ns.Applied)
		s.Nodes = append(s.Nodes, ns)
	}
	for i := range s.Nodes {
		s.Nodes[i].Lag = furthest - s.Nodes[i].Applied
	}
	return s
}

// unappliedWarning is for a node that has crashed and finds no leader. Its store may look empty,
// although its log has the last copy of the events. The whole log counts, because the node may have
// crashed before it recorded a commit.
func (n *Node) unappliedWarning() string {
	if n.raft.CommitIndex() > 0 || n.unreached() == "" { // Raft has had a leader since the start, or may soon
		return ""
	}
	applied, _ := n.o.Machine.Applied()
	if last, err := n.lastCommand(n.raft.LastIndex()); err != nil || last <= applied {
		return ""
	}
	return fmt.Sprintf("node %s has applied its Raft log only up to index %d of %d, and needs a leader for the rest. Local reads lack those events, but they are on its disk: keep its directory",
		n.o.ID, applied, n.raft.LastIndex())
}

// memberWarning says why a member that answers takes no part, or returns "".
func memberWarning(m member, p peerState) string {
	switch {
	case p.up && p.refusesDisk != "":
		return fmt.Sprintf("node %s refuses this node: %s. Check that this is the member's current data directory", m.ID, p.refusesDisk)
	case p.up:
		return p.report.Outdated
	}
	return p.refusal
}

// trouble says in words what keeps this node from serving.
func (n *Node) trouble() string {
	if err := n.failure(); err != nil {
		return err.Error()
	}
	if err := n.vet.checkSuperseded(); err != nil {
		return err.Error()
	}
	if !n.vet.identity.isKnown() {
		if why := n.vet.view().DescribeFounding(); why != "" {
			return why
		}
	}
	if why := n.vet.outdatedTrouble(); why != "" {
		return why
	}
	if err := n.diverged.Load(); err != nil {
		return err.Error()
	}
	if twin := n.vet.twinTrouble(); twin != "" {
		return twin
	}
	if err := n.space.refuses(); err != nil {
		return err.Error()
	}
	if stalled := n.stalledLeader(); stalled != "" {
		return stalled
	}
	if silent := n.unreached(); silent != "" {
		return silent
	}
	if err := n.clockTrouble(); err != nil {
		return err.Error()
	}
	if ahead, _ := n.clockOff(); ahead.Abs() > clockWarn {
		if n.clock.isAlone() && ahead < 0 {
			return fmt.Sprintf("this node's clock was set back by %v", -ahead)
		}
		if n.clock.isAlone() {
			return fmt.Sprintf("this node's clock has jumped ahead by %v", ahead)
		}
		return fmt.Sprintf("this node's clock is %v ahead of the other members'; above %v in either direction it does not append", ahead, clockRefuse)
	}
	if !n.vet.admission.admitted.Load() && len(n.memberList()) > 0 {
		return "this node is waiting for a first response from a quorum of the members; in an existing cluster, it does not count towards that quorum"
	}
	return ""
}
