package replication

import (
	"context"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/planted"
	"github.com/firndb/firn/replication/raftlog"
)

// After a recovery without the majority, the nodes that were given up may start again and elect a
// leader. Their appends would be lost to the recovered cluster. So the recovery is an incident, which
// every node of the new history shows as its port's notice. A lost node reads it when it looks for
// a member and is refused. From then on its cluster is superseded: it takes no appends,
// and serves only local reads.
//
// The recovered node never calls the others, because it may be a copy on which somebody practises.
// For the same reason the incident is dismissed if the recovered node's original answers.

// NoteRecovery records in the log of a stopped node that it is about to leave a history.
func NoteRecovery(log *raftlog.Log, id string, history firn.ID) error {
	var incidents memberFacts[incident]
	if err := incidents.load(log, nameIncidents); err != nil {
		return err
	}
	disk, err := log.Get(nameDisk)
	if err != nil || len(disk) != len(firn.ID{}) {
		return firn.Errorf(firn.ErrDamaged, "the Raft log has no disk id (%v); start the node once, stop it, and then recover it", err)
	}
	recovery := incident{Kind: incidentRecovery, Node: id, ID: firn.NewID(), History: history, Disk: firn.ID(disk)}
	incidents.updateLater(func(all map[string]incident) {
		for key, i := range all {
			if i.Kind != incidentRecovery || i.History == history { // it is about the members that are given up
				delete(all, key)
			}
		}
		all[recovery.key()] = recovery
	})
	return log.WriteLater()
}

// publishRecoveries sets the port's notice to the recoveries that have led to this history.
func (n *Node) publishRecoveries() {
	earlier := slices.DeleteFunc(n.listIncidents(), func(i incident) bool {
		return i.Kind != incidentRecovery || i.History == n.identity.get().History
	})
	if len(earlier) == 0 {
		n.o.Port.SetNotice(nil)
		return
	}
	n.o.Port.SetNotice(encode(earlier))
}

// readRecoveries returns the recoveries of this history that the node at an address knows.
func (n *Node) readRecoveries(ctx context.Context, address string) (found []incident) {
	notice, err := n.o.Port.ReadNotice(ctx, address)
	if err != nil || decode(notice, &found) != nil {
		return nil // it is asked again in the next exchange
	}
	return slices.DeleteFunc(found, func(i incident) bool { return !n.supersedes(i) })
}

func (n *Node) supersedes(i incident) bool {
	return i.Kind == incidentRecovery && !i.Dismissed && i.History == n.identity.get().History
}

// judgeRecoveries records what the last exchange has heard.
func (n *Node) judgeRecoveries() {
	heard := n.exchange.takeRecoveries()
	for _, i := range n.listIncidents() {
		if n.supersedes(i) {
			heard = append(heard, i)
		}
	}
	for k, i := range heard {
		p := n.exchange.peer(i.Node)
		heard[k].Dismissed = p.up && p.report.Disk == i.Disk || n.admission.disk == i.Disk
	}
	was := n.checkSuperseded()
	n.mergeIncidents(heard)
	if err := n.checkSuperseded(); err != nil && was == nil {
		n.log.Error("this cluster refuses appends", "error", err)
	}
}

// checkSuperseded returns an error if the cluster was recovered without this node.
func (n *Node) checkSuperseded() error {
	all := *n.incidents.stored.Load()
	if len(all) == 0 || planted.Is(planted.LosersAppend) {
		return nil
	}
	for _, i := range all {
		if n.supersedes(i) {
			return firn.Errorf(firn.ErrUnavailable, "the cluster was recovered on node %s without node %s, which therefore refuses appends and serves only local reads. "+
				"Use the recovered cluster, and stop this node. Keep its directory, which may have events that the recovery has lost. "+
				"If the recovery was a mistake, run firn cluster dismiss --recovery here", i.Node, n.o.ID)
		}
	}
	return nil
}

// DismissRecovery lets a superseded cluster take appends again.
func (n *Node) DismissRecovery(ctx context.Context) error {
	history := n.identity.get().History
	matches := func(i incident) bool { return i.Kind == incidentRecovery && i.History == history }
	if err := n.dismiss(ctx, matches); err != nil || slices.ContainsFunc(n.listIncidents(), matches) {
		return err
	}
	return firn.Errorf(firn.ErrNotFound, "node %s knows of no recovery that excluded it; use the address of a node that refuses appends for that reason", n.o.ID)
}
