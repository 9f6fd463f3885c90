package replication

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
)

// An outdated node runs on an older copy of its directory (lineage.go). It may have voted in terms,
// and acknowledged entries, that it does not remember. It recovers in three steps:
//
//  1. It takes no part in Raft.
//  2. It learns a floor: a term and an end of the log that are at least those that it has forgotten.
//     A confirmed leader has them, and so have all other voters together. Then it takes entries, but
//     votes only in later terms, and for logs that reach the floor.
//  3. Once its own log reaches the floor, it is an ordinary member.
//
// docs/internals/decisions/replication-known-disks.md explains why that is safe.

type outdated struct {
	floor atomic.Pointer[floor] // nil: the node is not outdated

	// The report of a leader that has joined after this directory was copied, since the last exchange.
	// This node does not ask it, and would not learn of it without its entries.
	newLeader atomic.Pointer[report]
}

type floor struct {
	isKnown bool
	term    uint64
	last    entryID
}

var errOutdated = firn.Errorf(firn.ErrUnavailable, "this node runs on an older copy of its data directory, and has not caught up yet")

func (o *outdated) is() bool { return o.floor.Load() != nil }

// check returns an error if a request must not pass, in either direction.
func (o *outdated) check(request any) error {
	f := o.floor.Load()
	if f == nil || f.isKnown && f.allows(request) {
		return nil
	}
	return errOutdated
}

func (f *floor) allows(request any) bool {
	switch r := request.(type) {
	case *raft.AppendEntriesRequest:
		return r.Term >= f.term
	case *raft.InstallSnapshotRequest:
		return r.Term >= f.term
	case *raft.RequestPreVoteRequest: // of any term, because its answer tells the candidate a later one
		return !entryID{r.LastLogIndex, r.LastLogTerm}.isBefore(f.last)
	case *raft.RequestVoteRequest:
		return r.Term > f.term && !entryID{r.LastLogIndex, r.LastLogTerm}.isBefore(f.last)
	}
	return false
}

// becomeOutdated acts on a sighting that this directory lacks.
func (n *Node) becomeOutdated(witness *report, s sighting, what string) {
	why := fmt.Sprintf("node %s runs on an older copy of its data directory: node %s has seen it with %s", n.o.ID, witness.ID, what)
	m, isMember := n.member(witness.ID)
	movesAlone := isMember && string(m.Address) == witness.Peer && n.hasLeftAddress()
	n.outdated.floor.Store(new(floor))
	n.log.Warn("this node does not vote until it has caught up", "reason", why)
	_ = n.lineage.change(func(r *lineageRecord) { // if this fails, the log stops the node
		r.Outdated, r.Noted, r.Stays = why, withMark(r.Noted, s.Mark), r.Stays || movesAlone
		n.outdated.floor.Store(new(floor)) // again, in case catchUpOutdated has just ended an earlier time
	})
	n.stopIfOutdatedMoves()
	n.exchange.now()
}

// stopIfOutdatedMoves keeps an older copy from taking a member's place at another address. It is
// probably somebody's staging. If the other members have moved too, it is a rollback on new machines.
func (n *Node) stopIfOutdatedMoves() {
	r := n.lineage.record.Load()
	if !r.Stays || !n.hasLeftAddress() {
		return
	}
	self, _ := n.member(n.o.ID)
	n.fatal(firn.Errorf(firn.ErrInvalid, "%s. Only the newest directory of a node can move it, here from %s to %s. "+
		"Start that one. If it is lost, use firn cluster remove %s, and join with a new directory. For staging, use firn restore --copy",
		r.Outdated, self.Address, n.o.Port.Addr(), n.o.ID))
}

// hasLeftAddress reports whether this node runs at another address than its directory did before.
// The recorded address may be another name for the same one.
func (n *Node) hasLeftAddress() bool {
	if !n.hasMoved() {
		return false
	}
	self, _ := n.member(n.o.ID)
	there, err := n.askOwnAddress(string(self.Address))
	return err != nil || there.Process != n.process
}

// noteLeader is called with the report of each node of this cluster.
func (n *Node) noteLeader(r *report) {
	if _, isMember := n.member(r.ID); r.Leads && !isMember && n.outdated.is() {
		n.outdated.newLeader.Store(r)
	}
}

// catchUpOutdated does steps 2 and 3 after each exchange.
func (n *Node) catchUpOutdated() {
	f, newLeader := n.outdated.floor.Load(), n.outdated.newLeader.Swap(nil)
	if f == nil {
		return
	}
	if last, err := lastEntry(n.o.Log); f.isKnown && err == nil && last.Term >= f.term && !last.isBefore(f.last) {
		_ = n.lineage.change(func(r *lineageRecord) { // if this fails, the log stops the node
			if n.outdated.floor.CompareAndSwap(f, nil) {
				r.Outdated, r.Stays = "", false
				n.log.Info("this node has caught up, and votes again")
			}
		})
		return
	}
	// Each floor is safe. A lower one helps if the node that had the higher one is lost.
	if next := n.findFloor(newLeader); next.isKnown && (!f.isKnown || next.last.isBefore(f.last) || next.term < f.term) {
		n.outdated.floor.CompareAndSwap(f, &next)
	}
}

func (n *Node) findFloor(newLeader *report) floor {
	if newLeader != nil {
		if f := n.askFloor(newLeader.Peer, newLeader); f.isKnown {
			return f
		}
	}
	for _, m := range n.others() {
		if p := n.exchange.peer(m.ID); p.up && (p.report.Leads || p.report.Last == nil) { // an older release does not say
			if f := n.askFloor(n.addresses.of(m.ID, m.Peer), &p.report); f.isKnown {
				return f
			}
		}
	}
	if len(n.unheardVoters()) > 0 {
		return floor{}
	}
	f := floor{isKnown: true}
	for _, m := range n.others() {
		if p := n.exchange.peer(m.ID); p.up && p.report.Last != nil && slices.Contains(p.voters, m.ID) {
			f.term = max(f.term, p.report.Term)
			if f.last.isBefore(*p.report.Last) {
				f.last = *p.report.Last
			}
		}
	}
	return f
}

// askFloor has a node prove that it leads.
func (n *Node) askFloor(address string, r *report) floor {
	ctx, cancel := context.WithTimeout(n.ctx, n.exchangeTimeout())
	defer cancel()
	body, err := n.o.Port.Call(ctx, r.ID, address, callReadIndex, nil)
	if err != nil || len(body) != 8 {
		return floor{}
	}
	f := floor{isKnown: true, term: r.Term, last: entryID{binary.BigEndian.Uint64(body), r.Term}}
	if r.Last != nil {
		f.last.Index = max(f.last.Index, r.Last.Index)
	}
	return f
}

// unheardVoters returns the other voters that do not say where their logs end. They include those
// that were added after this directory was copied, but not those that were removed. A voter that
// conflicts keeps its entries to itself, so there is nothing to wait for.
func (n *Node) unheardVoters() (ids []string) {
	var heard []peerState
	var settled uint64 // lists from before this index are superseded
	for _, m := range n.others() {
		if p := n.exchange.peer(m.ID); p.up && p.report.Last != nil {
			heard = append(heard, p)
			if p.settled {
				settled = max(settled, p.report.Tip.Index)
			}
		}
	}
	var voters []string
	if n.raft.LastIndex() >= settled {
		voters = n.voters()
	}
	for _, p := range heard {
		if p.report.Last.Index >= settled {
			voters = append(voters, p.voters...)
		}
	}
	slices.Sort(voters)
	for _, id := range slices.Compact(voters) {
		p := n.exchange.peer(id)
		isHeard := p.up && p.report.Last != nil
		if id != n.o.ID && !isHeard && !n.trust.get(id).conflicts {
			ids = append(ids, id)
		}
	}
	return ids
}

// areMembersCommitted reports whether this node knows that its newest list of members is committed.
func (n *Node) areMembersCommitted() bool {
	committed := n.noteCommitted()
	applied, _ := n.fsm.configurations.at(committed)
	return committed >= n.raft.LastIndex() || slices.Equal(applied.servers.Servers, n.members())
}

// outdatedTrouble says why this node does not vote, and what it waits for; "": it is not outdated.
func (n *Node) outdatedTrouble() string {
	f, why := n.outdated.floor.Load(), n.lineage.record.Load().Outdated
	if f == nil || why == "" {
		return ""
	}
	if unheard := n.unheardVoters(); !f.isKnown && len(unheard) > 0 {
		return fmt.Sprintf("%s. It does not vote, because it may have forgotten events that only %s has. Start that node; if it is lost for good and there is no leader, see firn cluster recover",
			why, strings.Join(unheard, " or "))
	}
	return why + ". It does not vote until it has caught up"
}
