package replication

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
)

// A node that starts from a copy of a member's disk is that member's twin: it has the same id,
// cluster and disk id, and looks as if the member had moved. Raft is not safe if both take part,
// because they have different entries under one index and term. Three rules keep them apart:
//
//   - A node stops if its twin answers at the address that the cluster has recorded.
//   - A member does not answer a node whose twin is up.
//   - Nobody looks for a member at an address that it has left; see [addresses.noteRecorded].

// askOwnAddress returns the report of whoever answers under this node's id at an address.
func (n *Node) askOwnAddress(address string) (report, error) {
	ctx, cancel := context.WithTimeout(n.ctx, n.o.Timing.Exchange)
	defer cancel()
	// A whole report would give the original this address, and a newer cluster version would stop it.
	q := question{Report: report{ID: n.o.ID, Disk: n.admission.disk}}
	var a answerReport
	body, err := n.o.Port.Call(ctx, n.o.ID, address, callStatus, encode(q))
	if err == nil {
		err = decode(body, &a)
	}
	return a.Report, err
}

// stopIfTwin stops this node if the original runs. It reports whether that is settled.
// The twin of a cluster's only node may run, since it has no members to mislead.
func (n *Node) stopIfTwin() (isSettled bool) {
	self, isMember := n.member(n.o.ID)
	if !isMember || len(n.others()) == 0 {
		return true
	}
	there, err := n.askOwnAddress(string(self.Address))
	if err == nil && there.Disk == n.admission.disk && there.Process != n.process {
		n.fatal(firn.Errorf(firn.ErrInvalid, "node %s already runs at %s, and this directory is a copy of its disk. "+
			"To move the node, stop it before you copy its directory. For staging, use firn restore --copy", n.o.ID, self.Address))
	}
	return err == nil || n.failure() != nil
}

// watchForTwin looks for the original until a leader has reached this node.
func (n *Node) watchForTwin() {
	for !n.stopIfTwin() {
		if sleep.For(n.ctx, n.o.Timing.Exchange) != nil || n.knowsLeader() {
			return
		}
	}
}

// hasMoved reports whether the cluster has recorded another address for this node.
func (n *Node) hasMoved() bool {
	self, isMember := n.member(n.o.ID)
	return isMember && string(self.Address) != n.o.Port.Addr()
}

// checkNoTwin refuses a node that is up at another address. If it has only moved, the next exchange
// finds it down there.
func (n *Node) checkNoTwin(asker *report) error {
	known := n.exchange.peer(asker.ID)
	if known.up && known.report.Disk == asker.Disk && known.report.Peer != asker.Peer {
		return firn.Errorf(firn.ErrUnavailable, "node %s answers at %s with the same disk", asker.ID, known.report.Peer)
	}
	return nil
}
