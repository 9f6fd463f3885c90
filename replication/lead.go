package replication

import (
	"context"
	"crypto/rand"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// watchLeadership reacts when this node becomes the leader or stops being it.
func (n *Node) watchLeadership() {
	var identity command.SetIdentity
	rand.Read(identity.Cluster[:]) // never fails, see crypto/rand
	rand.Read(identity.History[:])
	for {
		select {
		case leads := <-n.raft.LeaderCh():
			if f := n.o.Metrics.Leader; f != nil {
				f(leads)
			}
			n.log.Info("leadership", "leads", leads, "term", n.raft.CurrentTerm())
			if leads {
				n.watchSpace() // before it accepts appends for which there may be no space
			}
			n.leadership.turn()
			n.exchange.now()
			n.foundCluster(&identity)
		case <-n.closing:
			return
		}
	}
}

// leadOn does a leader's regular tasks after each exchange.
func (n *Node) leadOn() {
	if _, ok := n.leading(); !ok || n.failure() != nil {
		return
	}
	n.raiseVersion()
	caughtUp := n.caughtUpIndex()
	n.promoteLearners(caughtUp)
	n.recordMoves()
	n.stepAside(caughtUp)
}

// caughtUpIndex returns what a member that has caught up has applied: everything that was committed at
// the end of the previous exchange. It is 0 if that is not known.
func (n *Node) caughtUpIndex() uint64 {
	before := n.committedBefore
	n.committedBefore = n.commitIndex()
	if last, err := n.lastCommand(before); err == nil {
		return last
	}
	return before
}

// foundCluster gives a new cluster its identity. The leader proposes it only
// after it has applied everything that earlier leaders committed. A leader's
// proposal also cannot be committed after the first entry of the next leader.
// An attempt that has timed out may still be committed, so all attempts propose
// the same. Thus there is exactly one identity.
func (n *Node) foundCluster(identity *command.SetIdentity) {
	for {
		term, leads := n.leading()
		if cluster, _ := n.o.Machine.Identity(); !leads || cluster != ([16]byte{}) || n.serving() != nil {
			return
		}
		n.found(term, identity)
		select {
		case <-time.After(n.o.Timing.Heartbeat / 10):
		case <-n.closing:
		}
	}
}

// found makes one attempt, after the necessary entries are applied.
func (n *Node) found(term uint64, identity *command.SetIdentity) {
	ctx, cancel := context.WithTimeout(n.ctx, 4*n.o.Timing.Heartbeat)
	defer cancel()
	commit, err := n.ownCommit(ctx, term)
	if err != nil {
		return
	}
	last, err := n.lastCommand(commit)
	if err == nil {
		err = n.o.Machine.WaitApplied(ctx, last)
	}
	if cluster, _ := n.o.Machine.Identity(); err != nil || cluster != ([16]byte{}) {
		return
	}
	n.isFounder.Store(true)
	n.proposeOwn(ctx, "initialize the cluster", identity)
}

// proposeOwn proposes an item of the leader itself. If it fails, the leader
// tries again after the next exchange.
func (n *Node) proposeOwn(ctx context.Context, what string, item command.Item) {
	result, err := n.queue.propose(ctx, command.AppendItem(nil, item))
	if err == nil && result.Err != nil {
		err = result.Err
	}
	if err != nil {
		n.log.Warn(what, "error", err)
		return
	}
	n.log.Info(what)
	n.exchange.now()
}

// promoteLearners gives a vote to learners that have caught up. Such a learner
// is up, so it never costs the quorum.
func (n *Node) promoteLearners(caughtUp uint64) {
	select {
	case n.changing <- struct{}{}:
		defer func() { <-n.changing }()
	default: // an operator may be removing the learner
		return
	}
	for _, s := range n.members() {
		p := n.exchange.peer(string(s.ID))
		if s.Suffrage == voter || !p.up || p.report.Replica || !p.report.canLead() || caughtUp == 0 || p.report.Applied < caughtUp {
			continue
		}
		// A voter counts for the leader's lease at once. So it must not be about to
		// receive an image. The library must also not be pausing its heartbeats to
		// it, which it does after a failed one for up to half of the lease.
		if !n.transport.follows(s.ID, n.raft.CurrentTerm(), n.o.Timing.Heartbeat/4) {
			continue
		}
		n.log.Info("promoting a learner that has caught up to voter", "member", s.ID, "applied", p.report.Applied)
		ctx, cancel := context.WithTimeout(n.ctx, 4*n.o.Timing.Heartbeat)
		if err := n.change(ctx, n.raft.AddVoter(s.ID, s.Address, 0, configurationWait)); err != nil {
			n.log.Warn("cannot promote a learner to voter", "member", s.ID, "error", err)
		}
		cancel()
	}
}

// stepAside transfers leadership if another member can lead and this one should
// not: its disk is full, its clock is wrong, its data is damaged, or it lacks the bucket.
func (n *Node) stepAside(caughtUp uint64) {
	ahead, off := n.clockOff()
	full, damage := n.space.full.Load(), n.damaged()
	isUnfit, rank := off || full || damage != "", n.o.Reluctance(n.o.backupReport())
	if !isUnfit && rank == 0 {
		return
	}
	to := n.successor()
	if to == "" || !isUnfit && !n.takesOverBackup(to, rank, caughtUp) {
		return
	}
	ctx, cancel := context.WithTimeout(n.ctx, 4*n.o.Timing.Heartbeat)
	defer cancel()
	n.log.Warn("transferring leadership", "disk_full", full, "clock_ahead", ahead, "damage", damage, "lacks_bucket", !isUnfit)
	if err := n.Transfer(ctx, ""); err != nil {
		n.log.Warn("cannot transfer leadership", "error", err)
	}
}

// takesOverBackup reports whether a voter has a lower rank, and could lead at once and keep leading.
// Appends wait during a transfer, so a leader that works does not try one that may fail.
func (n *Node) takesOverBackup(id string, ownRank int, caughtUp uint64) bool {
	r := n.exchange.peer(id).report
	if r.SteppedDown || r.Applied < caughtUp || r.Ahead != nil && n.clock.isOff(*r.Ahead) {
		return false
	}
	return n.o.Reluctance(r.Backup) < ownRank && n.transport.follows(raft.ServerID(id), n.raft.CurrentTerm(), n.o.Timing.Heartbeat/4)
}

// configurationWait is how long a change of the members waits until an earlier
// one is committed.
const configurationWait = 5 * time.Second

const voter = raft.Voter

// await waits for a future of Raft or until ctx ends, because Raft may lose a
// future when it shuts down.
func await(ctx context.Context, future raft.Future) error {
	done := make(chan error, 1)
	go func() { done <- future.Error() }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return firn.Errorf(firn.ErrUnknown, "Raft did not respond in time (%v)", ctx.Err())
	}
}
