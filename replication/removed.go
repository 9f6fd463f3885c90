package replication

import (
	"slices"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
)

// A removed node gets no more entries, so its data and its users become outdated. It
// learns of its removal from its own log, or from the members if it was away at the
// time. Neither is final: a node that joins also replays a log that does not name it yet,
// and a member can lag. So the node keeps running, and checks again.

// CheckMembership returns an ErrUnavailable if this node must not answer callers,
// because it is not a member.
func (n *Node) CheckMembership() error {
	if n.confirmed.Load() || !n.isRemoved() {
		return nil
	}
	return firn.Errorf(firn.ErrUnavailable, "node %s was removed from the cluster, or has not finished joining it, and serves no requests; use another node", n.o.ID)
}

func (n *Node) isRemoved() bool {
	if _, ok := n.member(n.o.ID); !ok {
		return len(n.members()) > 0
	}
	return !n.knowsLeader() && slices.ContainsFunc(n.others(), func(m member) bool { return n.exchange.peer(m.ID).disowns })
}

func (n *Node) knowsLeader() bool {
	_, id := n.raft.LeaderWithID()
	return id != ""
}

func (n *Node) isAddedByLeader() bool {
	return slices.ContainsFunc(n.others(), func(m member) bool {
		p := n.exchange.peer(m.ID)
		return p.up && p.added
	})
}

// judgeMembership reports once that this node was removed. A node that hears from a
// leader is joining. So is one that the leader has added: its full copy may be older than that.
func (n *Node) judgeMembership() {
	n.confirmed.Store(!n.isRemoved())
	err := n.CheckMembership()
	removed := err != nil && !n.knowsLeader() && !n.isAddedByLeader()
	if removed && !n.removalLogged {
		n.log.Error("this node was removed from the cluster, and serves no requests; if firn status agrees, stop it")
		if n.o.OnRemoved != nil {
			n.o.OnRemoved(err)
		}
	}
	n.removalLogged = removed
}

// membersChanged is called when a change of the members is applied.
func (n *Node) membersChanged(members raft.Configuration) {
	n.confirmed.Store(false)
	n.vet.forgetRemovedDisks(members)
}
