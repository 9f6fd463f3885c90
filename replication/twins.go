package replication

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
)

// A node that starts from a copy of a member's disk is that member's twin: it has the same id,
// cluster and disk id, and looks as if the member had moved. Raft is not safe if both take part,
// because they have different entries under one index and term. Three rules keep them apart:
//
//   - A node stops if its twin answers at the address that the cluster has recorded.
//   - A member refuses the reports of a node that is up at another address, so neither finds the other.
//   - Nobody looks for a member at an address that it has left; see [addresses.noteRecorded].
//
// A member which both clusters have recorded works with the twin that it has met first (trust.go), and
// warns until an operator dismisses that. If the twins have committed different entries, conflict.go
// applies.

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

// stopIfTwin stops this node if the original runs. The error says that nobody has answered.
// The twin of a cluster's only node may run, since it has no members to mislead.
func (n *Node) stopIfTwin() error {
	self, isMember := n.member(n.o.ID)
	if !isMember || len(n.others()) == 0 || n.failure() != nil {
		return nil
	}
	there, err := n.askOwnAddress(string(self.Address))
	if err == nil && there.Disk == n.admission.disk && there.Process != n.process {
		n.fatal(firn.Errorf(firn.ErrInvalid, "node %s already runs at %s, and this directory is a copy of its disk. "+
			"To move the node, stop it before you copy its directory. For staging, use firn restore --copy", n.o.ID, self.Address))
	}
	return err
}

// watchForTwin asks until this node or the original answers at the recorded address.
func (n *Node) watchForTwin() {
	for n.stopIfTwin() != nil {
		if sleep.For(n.ctx, n.o.Timing.Exchange) != nil {
			return
		}
	}
}

// hasMoved reports whether the cluster has recorded another address for this node.
func (n *Node) hasMoved() bool {
	self, isMember := n.member(n.o.ID)
	return isMember && string(self.Address) != n.o.Port.Addr()
}

// checkNoTwin refuses a node that runs at another address. If it has only moved, it has a later start,
// and the next exchange finds it down there.
func (n *Node) checkNoTwin(other *report) error {
	if n.defersToRecorded(other.ID, other.Peer) {
		return firn.Errorf(firn.ErrUnavailable, "node %s has moved away from %s, and node %s has not yet checked its new address; try again", other.ID, other.Peer, n.o.ID)
	}
	known := n.trust.get(other.ID)
	if known.level == trustNone || known.disk != other.Disk || known.address == other.Peer {
		return nil
	}
	isNoMove := other.Start.Number != 0 && other.Start.Number <= known.start.Number && time.Since(known.heard) < n.twinPeriod()
	if p := n.exchange.peer(other.ID); !isNoMove && (!p.up || p.report.Peer == other.Peer) {
		return nil
	}
	err := firn.Errorf(firn.ErrConflict, "node %s runs twice, at %s and at %s, on copies of one disk. Stop the one that is not production's, and keep its directory",
		other.ID, known.address, other.Peer)
	// The last report from before a move can arrive after the first one from the new address.
	mayBeLate := other.Start.Number < known.start.Number && time.Since(known.arrived) < n.exchangeTimeout()
	if isLasting := n.noteTwin(err); isLasting || isNoMove && !mayBeLate {
		n.raiseTwin(other.ID, known.address, other.Peer)
	}
	return err
}

func (n *Node) raiseTwin(id, address, other string) {
	n.raise(incident{Kind: incidentTwin, Node: id, Text: fmt.Sprintf(
		"node %s was seen both at %s and at %s, on copies of one disk. Check which one is production's, and whether the other has sent appends or erasures", id, address, other)})
}

// noteReturn raises an incident if an outdated node is at the address from which it seemed to have
// moved. That move was a copy's.
func (n *Node) noteReturn(r *report) {
	if m, ok := n.member(r.ID); ok && r.Outdated != "" && n.hasLeft(r.ID, r.Peer) {
		n.raiseTwin(r.ID, string(m.Address), r.Peer)
	}
}

// hasLeft reports whether a member's last recorded move was away from an address.
func (n *Node) hasLeft(id, address string) bool {
	move := n.incidents.get(incident{Kind: incidentMove, Node: id}.key())
	if address == "" || move.From != address {
		return false
	}
	m, isMember := n.member(id)
	return isMember && string(m.Address) != address
}

// defersToRecorded reports whether to ignore an address until the member was asked at its recorded one.
// A restart forgets which twin this node worked with, and the one that was left behind may be faster.
func (n *Node) defersToRecorded(id, address string) bool {
	return n.exchange.rounds.Load() == 0 && n.hasLeft(id, address)
}

// hasAskedEverywhere reports whether a round has ended that left out no address.
func (n *Node) hasAskedEverywhere() bool {
	if rounds := n.exchange.rounds.Load(); rounds != 1 {
		return rounds > 1
	}
	return !slices.ContainsFunc(n.listIncidents(), func(i incident) bool { return i.Kind == incidentMove })
}

// twinRefusals are the recent errors of [Node.checkNoTwin], given or received.
type twinRefusals struct {
	mu     sync.Mutex
	byText map[string]twinRefusal
}

type twinRefusal struct {
	first, last time.Time
	isLasting   bool // it has gone on for longer than a move explains
}

// forgetOlderThan needs mu.
func (t *twinRefusals) forgetOlderThan(age time.Duration) {
	maps.DeleteFunc(t.byText, func(_ string, r twinRefusal) bool { return time.Since(r.last) > age })
}

func (n *Node) twinPeriod() time.Duration { return movedRounds * n.exchangeTimeout() }

// noteTwin reports whether the refusal is lasting.
func (n *Node) noteTwin(refusal error) bool {
	t, text := &n.twinRefusals, refusal.Error()
	t.mu.Lock()
	defer t.mu.Unlock()
	t.forgetOlderThan(n.twinPeriod())
	r, isKnown := t.byText[text]
	r.last = time.Now()
	if !isKnown {
		r.first = r.last
	}
	if !r.isLasting && r.last.Sub(r.first) > n.twinPeriod() {
		r.isLasting = true
		n.log.Error("two nodes are running as the same member", "error", refusal)
	}
	t.byText[text] = r
	return r.isLasting
}

// twinTrouble describes a member that runs twice; "" if none is known.
func (n *Node) twinTrouble() string {
	t := &n.twinRefusals
	t.mu.Lock()
	defer t.mu.Unlock()
	t.forgetOlderThan(n.twinPeriod())
	for _, text := range slices.Sorted(maps.Keys(t.byText)) {
		if t.byText[text].isLasting {
			return text
		}
	}
	return ""
}
