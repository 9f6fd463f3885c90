package replication

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/firndb/firn"
)

// A node has an outage if for 5 s it has had no leader, or has applied nothing although
// there is something to apply. A subscriber cannot tell that from a quiet store, so calls that
// wait for new events end with the outage, and continue on another node. A failover is
// shorter. A node that lags has no outage as long as it applies.

const (
	outageAfter      = 5 * time.Second
	outageHeartbeats = 5 // a failover takes longer with a long heartbeat

	// Looks are counted instead of time, because a process that was paused gets a moment to
	// hear from its leader.
	outageLooks = 25
)

type outage struct {
	mu      sync.Mutex
	current context.Context // ends when an outage begins
	begin   context.CancelCauseFunc

	applied, steps, requests uint64 // at the last look
	leaderless, stuck        int    // looks in a row
}

// end replaces the context. The caller holds mu.
func (o *outage) end() { o.current, o.begin = context.WithCancelCause(context.Background()) }

// OutageAfter returns how long a node must be cut off to have an outage.
func (n *Node) OutageAfter() time.Duration {
	return max(outageAfter, outageHeartbeats*n.o.Timing.Heartbeat)
}

// Current returns a context that ends when this node has an outage, with an ErrUnavailable as
// its cause. During an outage it has ended already.
func (n *Node) Current() context.Context {
	n.outage.mu.Lock()
	current := n.outage.current
	n.outage.mu.Unlock()
	if current.Err() == nil {
		return current
	}
	return n.lookForOutage(0) // it may have ended since the last look
}

// waitApplied waits for the machine, but not forever on a node that gets no entries. It is
// patient at first even during an outage, because a node that has just returned has one until
// the leader tries it again.
func (n *Node) waitApplied(ctx context.Context, index uint64) error {
	if applied, _ := n.o.Machine.Applied(); applied >= index {
		return n.o.Machine.WaitApplied(ctx, index) // returns at once
	}
	for patience := n.OutageAfter(); ; patience = n.OutageAfter() / outageLooks {
		limited, cancel := context.WithTimeout(ctx, patience)
		err := n.o.Machine.WaitApplied(limited, index)
		expired := limited.Err() != nil && ctx.Err() == nil
		cancel()
		if err == nil || !expired {
			return err
		}
		if err := context.Cause(n.Current()); err != nil {
			return err
		}
	}
}

// CheckProgress returns an ErrUnavailable if this node is superseded, has an outage, or leads
// and cannot append because of its links or its clock.
func (n *Node) CheckProgress() error {
	if err := n.vet.checkSuperseded(); err != nil {
		return err
	}
	_, leads := n.leading()
	if _, off := n.clockOff(); leads && off {
		if err := n.clockTrouble(); err != nil {
			return err
		}
	}
	if err := n.stepDown.refuses(); err != nil {
		return err
	}
	return context.Cause(n.Current())
}

// watchOutage runs until the node is closed.
func (n *Node) watchOutage() {
	tick := time.NewTicker(n.OutageAfter() / outageLooks)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			n.lookForOutage(1)
		case <-n.closing:
			return
		}
	}
}

// lookForOutage begins or ends an outage. looks is 0 for a look out of turn, which can only
// end one.
func (n *Node) lookForOutage(looks int) context.Context {
	applied, _ := n.o.Machine.Applied()
	var steps uint64
	if m, ok := n.o.Machine.(ProgressReporter); ok {
		steps = m.Progress()
	}
	requests := n.transport.requests.Load()
	_, leads := n.leading()
	leader := n.OtherLeader()
	behind, failure := n.othersApplied() > applied, n.failure()
	unknown := leader != "" && !n.exchange.peer(leader).up

	o := &n.outage
	o.mu.Lock()
	defer o.mu.Unlock()
	// Without the leader's report, this node cannot know that it lags. But a leader sends a
	// request many times a second, also without entries, unless an earlier one has not arrived.
	missesEntries := behind || unknown && requests == o.requests
	works := applied != o.applied || behind && steps != o.steps && n.fsm.apply.since.Load() != nil
	o.applied, o.steps, o.requests = applied, steps, requests
	o.leaderless, o.stuck = o.leaderless+looks, o.stuck+looks
	if failure == nil && (leads || leader != "") && n.vet.checkSuperseded() == nil {
		o.leaderless = 0
	}
	if works || !missesEntries {
		o.stuck = 0
	}
	over := max(o.leaderless, o.stuck) <= outageLooks
	switch ongoing := o.current.Err() != nil; {
	case ongoing && over:
		o.end()
		n.log.Info("this node follows the cluster again")
	case !ongoing && !over:
		why := n.explainOutage(o.leaderless > outageLooks)
		o.begin(firn.Errorf(firn.ErrUnavailable, "node %s %s, so it may lack new events; use another node, or use local consistency", n.o.ID, why))
		n.log.Warn("this node ends its subscriptions, except local ones", "because_it", why)
	}
	return o.current
}

func (n *Node) explainOutage(leaderless bool) string {
	switch {
	case n.failure() != nil:
		return "has failed"
	case n.vet.checkSuperseded() != nil:
		return "was excluded by firn cluster recover"
	case n.space.full.Load():
		return "has a full disk"
	case leaderless:
		return fmt.Sprintf("has had no leader for %v", n.OutageAfter())
	}
	return fmt.Sprintf("has applied none of the leader's entries for %v", n.OutageAfter())
}

// othersApplied returns the highest index that a member that is up has applied.
func (n *Node) othersApplied() (index uint64) {
	x := &n.exchange
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, p := range x.peers {
		if p.up {
			index = max(index, p.report.Applied)
		}
	}
	return index
}
