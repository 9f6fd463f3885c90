package replication

import (
	"context"
	"errors"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/internal/testing/planted"
)

var errClosed = firn.Errorf(firn.ErrUnavailable, "this node is stopping; nothing was done")

// Propose proposes one item (see command.AppendItem), waits until it is
// applied, and returns its result. If an expectation does not hold, that is in
// the result, not in the error. If Propose returns without an error, the item
// is synced on a majority. The caller must not change item until Propose
// returns. Leader only.
//
// Errors after which nothing was done: [firn.ErrNotLeader] with the leader's
// client address, [firn.ErrUnavailable], [firn.ErrNoSpace], [firn.ErrBusy],
// [firn.ErrTooLarge], [firn.ErrTimeout], or the error of a canceled context.
// After [firn.ErrUnknown] the item may or may not be applied; it is safe to
// repeat it with the same ids.
func (n *Node) Propose(ctx context.Context, item []byte) (command.Result, error) {
	if err := n.mayPropose(item); err != nil {
		return command.Result{}, err
	}
	if cluster, _ := n.o.Machine.Identity(); cluster == ([16]byte{}) {
		if err := n.founded(ctx); err != nil {
			return command.Result{}, err
		}
	}
	return n.queue.propose(ctx, item)
}

// ProposeThen is Propose for a caller that does not wait. It calls done exactly
// once with the result of Propose, in any goroutine, possibly before
// ProposeThen returns. done must not block. If ctx ends, an item that has not
// reached Raft yet is not sent. Otherwise done still gets its result.
func (n *Node) ProposeThen(ctx context.Context, item []byte, done func(command.Result, error)) {
	if err := n.mayPropose(item); err != nil {
		done(command.Result{}, err)
		return
	}
	if cluster, _ := n.o.Machine.Identity(); cluster == ([16]byte{}) {
		go func() { done(n.Propose(ctx, item)) }() // waits until the cluster has its identity
		return
	}
	n.queue.proposeThen(ctx, item, done)
}

// Proposal is one item of [Node.ProposeTogether], with the arguments of [Node.ProposeThen].
type Proposal struct {
	Context context.Context
	Item    []byte
	Done    func(command.Result, error)
}

// together is the party of all items of ProposeTogether, which must keep their order whoever has sent them.
const together fair.Party = "$together"

// ProposeTogether is ProposeThen for several items, which share an entry unless it gets too large.
// If the first is refused before it is queued, all are. The cluster must have its identity.
func (n *Node) ProposeTogether(all []Proposal) {
	items := make([]*item, len(all))
	for i, p := range all {
		items[i] = &item{data: p.Item, party: together, ctx: p.Context, done: p.Done}
	}
	err := n.mayPropose(all[0].Item)
	if err == nil {
		err = n.queue.submit(items...)
	}
	if err != nil {
		for _, it := range items {
			it.answer(command.Result{}, err)
		}
	}
}

// mayPropose returns why this node cannot propose an item now, or nil.
func (n *Node) mayPropose(item []byte) error {
	if err := n.mustLead(); err != nil && !planted.Is(planted.HeartbeatsPassBy) { // Raft would say so, if it knew
		return err
	}
	if err := n.vet.checkSuperseded(); err != nil {
		return err
	}
	if err := n.o.Refuses(item); err != nil {
		return err
	}
	if err := n.space.refusesItem(item); err != nil {
		return err
	}
	if err := n.diverged.Load(); err != nil {
		return err
	}
	if err := n.stepDown.refuses(); err != nil {
		return err
	}
	if err := n.checkClock(); err != nil {
		return err
	}
	return nil
}

// mustLead returns an error that names the leader if this node does not lead.
func (n *Node) mustLead() error {
	if err := n.serving(); err != nil {
		return err
	}
	if _, ok := n.leading(); !ok {
		return n.notLeader()
	}
	return nil
}

// serving returns why this node does not serve at all, or nil.
func (n *Node) serving() error {
	if n.isClosing() {
		return errClosed
	}
	if err := n.failure(); err != nil {
		return firn.Errorf(firn.ErrUnavailable, "this node no longer participates in the cluster: %v", err)
	}
	return nil
}

// founded waits for the first command of a new cluster, which gives it its
// identity.
func (n *Node) founded(ctx context.Context) error {
	wait, cancel := context.WithTimeout(ctx, 4*n.o.Timing.Heartbeat)
	defer cancel()
	if err := n.o.Machine.WaitApplied(wait, 1); err == nil {
		return nil
	}
	return firn.Errorf(firn.ErrUnavailable, "the new cluster is not initialized yet; nothing was done, try again")
}

// notLeader returns the error for calls that only a leader can answer.
func (n *Node) notLeader() *firn.Error {
	id := n.OtherLeader()
	if id == "" {
		if n.space.full.Load() {
			return n.space.err() // if all disks are full, there is no leader, and this is the reason
		}
		return firn.Errorf(firn.ErrUnavailable, "there is no leader; nothing was done, try again")
	}
	err := firn.Errorf(firn.ErrNotLeader, "node %s is not the leader, node %s is; nothing was done", n.o.ID, id)
	err.Leader = n.exchange.peer(id).report.Client
	return err
}

// LeaderAddress returns the address of one of the doors of [Node.OtherLeader]. It returns ""
// if there is no such leader, or the address is unknown.
func (n *Node) LeaderAddress(door string) string {
	if id := n.OtherLeader(); id != "" {
		return n.exchange.peer(id).report.Doors[door]
	}
	return ""
}

// OtherLeader returns the id of the leader if it is another member, otherwise
// "". A leader that was silent for longer than the election timeout does not
// count, because an election is about to begin.
func (n *Node) OtherLeader() string {
	_, id := n.raft.LeaderWithID()
	if string(id) == n.o.ID || time.Since(n.raft.LastContact()) > n.o.Timing.Heartbeat {
		return ""
	}
	return string(id)
}

// buildEntry builds one entry from the items. It contains this node's time. If
// that is before the time of the last event, apply uses the later one.
func (n *Node) buildEntry(items [][]byte) []byte {
	size := 1 + 10 + 10
	for _, it := range items {
		size += len(it)
	}
	return command.AppendEntry(make([]byte, 0, size), n.clock.stamp()+n.o.TestClock.Ahead().Microseconds(), items...)
}

// enqueueTimeMin keeps a short heartbeat from turning a brief pause of the process into a refusal.
// It equals the default heartbeat.
const enqueueTimeMin = 300 * time.Millisecond

// send passes an entry to Raft.
func (n *Node) send(entry []byte) raft.ApplyFuture {
	return n.raft.Apply(entry, max(n.o.Timing.Heartbeat, enqueueTimeMin))
}

// explain returns what an error of Raft means for the items of an entry.
func (n *Node) explain(err error) error {
	var known *firn.Error
	switch {
	case errors.Is(err, raft.ErrNotLeader):
		return n.notLeader()
	case errors.Is(err, raft.ErrEnqueueTimeout), errors.Is(err, raft.ErrLeadershipTransferInProgress):
		return firn.Errorf(firn.ErrUnavailable, "the leader is not accepting writes (%v); nothing was done, try again", err)
	case errors.As(err, &known):
		return firn.Errorf(firn.ErrUnknown, "the append may have been stored: %v; retry it with the same ids", known)
	}
	if planted.Is(planted.UnknownIsRefused) { // an append that may have been done is reported as not done
		return firn.Errorf(firn.ErrUnavailable, "the leader has changed (%v); nothing was done, try again", err)
	}
	// Leadership was lost, Raft was shut down, or the write to the log failed. The
	// entry had reached Raft, and a later leader may have it.
	return firn.Errorf(firn.ErrUnknown, "the append may have been stored: %v; retry it with the same ids", err)
}
