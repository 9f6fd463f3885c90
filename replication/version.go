package replication

import (
	"cmp"
	"context"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// The cluster version decides what an entry does, so every member that applies an entry must support
// it. The leader raises it by one of three rules:
//
//   - When all members answer, to the highest version that all support.
//   - In a cluster that it has just founded, to the highest that those who answer support.
//   - Otherwise only to command.VersionMin. Below it no node of this release serves, so a lost member
//     must not hold the cluster there. Above it a member that is down holds the version, because it may
//     return with the previous release.
//
// A member with a [Self.HoldVersion] counts as supporting nothing above it. So one such member holds the
// whole cluster, whoever leads. A leader of the previous release does not know holds, but it cannot raise
// the version above command.VersionMin either.
//
// A member whose release lacks command.VersionMin is refused, and counts as down. It stops once it hears
// of a version that it does not support; see [Node.mustKnow].

var errTooOld = firn.Errorf(firn.ErrForbidden, "that release is too old for a rolling upgrade; stop all nodes, and start them with the new one (firn docs upgrading)")

// checkRelease returns an error if another node's release is too old to work with. No request of Raft
// passes between two nodes before this check.
func checkRelease(other *report, own *Options) error {
	if other.Knows >= min(command.VersionMin, own.Machine.Knows()) { // tests play old releases with a lower Knows
		return nil
	}
	return fmt.Errorf("node %s runs release %s, which supports only cluster version %d, and node %s needs %d: %w",
		other.ID, other.Version, other.Knows, own.ID, command.VersionMin, errTooOld)
}

// offeredVersion returns the highest version to which a member agrees.
func offeredVersion(knows, hold uint64) uint64 { return min(knows, cmp.Or(hold, knows)) }

// allowedVersion returns the version to which a leader may raise its cluster, or 0.
func (n *Node) allowedVersion(isNew bool) uint64 {
	lowest, allAnswer := offeredVersion(n.o.Machine.Knows(), n.o.Self.HoldVersion), true
	_, needed := n.quorum()
	for _, m := range n.others() {
		p := n.exchange.peer(m.ID)
		if !p.up {
			allAnswer = false
			continue
		}
		if m.Voter {
			needed--
		}
		lowest = min(lowest, offeredVersion(p.report.Knows, p.report.HoldVersion))
	}
	switch {
	case needed > 0:
		return 0
	case allAnswer || isNew:
		return lowest
	}
	return min(lowest, command.VersionMin)
}

// raiseVersion follows an exchange on the leader.
func (n *Node) raiseVersion() {
	current := n.o.Machine.ClusterVersion()
	to := n.allowedVersion(current == 0 && n.isFounder.Load())
	if cluster, _ := n.o.Machine.Identity(); cluster == ([16]byte{}) || to <= current {
		return
	}
	ctx, cancel := context.WithTimeout(n.ctx, 4*n.o.Timing.Heartbeat)
	defer cancel()
	// After a crash, the log may have a higher version than the machine.
	if n.ReadIndex(ctx) == nil && to > n.o.Machine.ClusterVersion() {
		n.proposeOwn(ctx, "raise the cluster version", &command.Version{To: to})
	}
}

// CheckVersion returns an ErrUnavailable until this node has applied command.VersionMin.
func (n *Node) CheckVersion() error {
	if n.o.Machine.ClusterVersion() >= command.VersionMin {
		return nil
	}
	if why := n.versionTrouble(); why != "" {
		return firn.Errorf(firn.ErrUnavailable, "%s", why)
	}
	if _, leader := n.raft.LeaderWithID(); leader == "" {
		return n.notLeader()
	}
	return firn.Errorf(firn.ErrUnavailable, "node %s is starting, and has not caught up with its cluster; nothing was done, try again", n.o.ID)
}

// versionTrouble says what ends a wait for command.VersionMin. It returns "" if the cluster has that
// version, or none yet: then it is new, or this node has crashed before it recorded one.
func (n *Node) versionTrouble() string {
	reached := n.reachedVersion()
	if reached == 0 || reached >= command.VersionMin {
		return ""
	}
	return fmt.Sprintf("node %s serves no data until the cluster version rises from %d to %d. Run this release on a majority of the voters, including the leader; if a majority is lost, see firn cluster recover",
		n.o.ID, reached, command.VersionMin)
}

// reachedVersion returns the cluster's version, which this node may not have applied yet.
func (n *Node) reachedVersion() uint64 {
	reached := max(n.o.Machine.ClusterVersion(), n.vet.identity.known.Load().Version)
	for _, m := range n.others() {
		reached = max(reached, n.exchange.peer(m.ID).report.Cluster)
	}
	return reached
}

// lateHoldWarning returns "" unless the cluster has passed a member's hold. That member still serves,
// because stopping it would bring no way back.
func lateHoldWarning(id string, hold, reached uint64) string {
	if hold == 0 || hold >= reached {
		return ""
	}
	return fmt.Sprintf("node %s has --hold-version %d, but the cluster is already at version %d, so the previous release cannot run on it; remove the setting",
		id, hold, reached)
}
