package replication

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/planted"
)

// The library keeps a leader as long as a majority answers its heartbeats, even if none of
// its entries arrives. So a leader watches its commit index. It is stalled if that stands
// still while entries wait, and too few voters make progress towards them (delivery.go).
//
// A stalled leader refuses appends. If the other voters could elect one of themselves, it
// also closes its gate until its lease has ended. Its log is the longest, so it would win the
// next election: it asks for no votes until another node leads, or has had time to. Nor does it
// send anything else. The library continues its heartbeats to a follower during the pause before
// a retry, and then makes that retry. Both would keep the follower from voting for a successor.

// stepDown is what other goroutines know of watchCommits.
type stepDown struct {
	stalled atomic.Pointer[string]    // says why this leader commits nothing; nil: it is not stalled
	last    atomic.Pointer[time.Time] // when it last stepped down; nil: never
}

const (
	stalledLooks    = 20               // so many looks without progress make a leader stalled
	yieldHeartbeats = 10               // the time that the others get for an election
	doublingsMax    = 4                // of the waits, if stepping down has not helped
	avoidedFor      = 10 * time.Minute // as a successor, after stepping down
)

func (s *stepDown) describe() string {
	if why := s.stalled.Load(); why != nil {
		return *why
	}
	return ""
}

func (s *stepDown) refuses() error {
	if why := s.describe(); why != "" {
		return firn.Errorf(firn.ErrUnavailable, "%s; nothing was done", why)
	}
	return nil
}

func (s *stepDown) isRecent() bool {
	last := s.last.Load()
	return last != nil && time.Since(*last) < avoidedFor
}

// stalledLeader says why the leader commits nothing, or returns "".
func (n *Node) stalledLeader() string {
	if p := n.exchange.peer(n.OtherLeader()); p.up {
		return p.report.Stalled
	}
	return n.stepDown.describe()
}

// commitWatch counts looks instead of time, because a process that was paused has not
// tried to send anything.
type commitWatch struct {
	term, commit uint64
	followers    map[raft.ServerID]idleFollower
}

type idleFollower struct {
	steps uint64 // see deliveries.look
	looks int    // since they last changed
}

// watchCommits runs until the node is closed.
func (n *Node) watchCommits() {
	// 5 s in all by default: a request can fail once, and the next one can prove to be slow.
	tick := time.NewTicker(n.transport.timeout * 5 / 2 / stalledLooks)
	defer tick.Stop()
	var w commitWatch
	looks, inVain := 0, 0
	for {
		select {
		case <-tick.C:
		case <-n.closing:
			return
		}
		idle := w.look(n)
		if idle == nil || planted.Is(planted.StalledLeaderStays) { // answers to heartbeats count as progress
			n.stepDown.stalled.Store(nil)
			looks = 0
			continue
		}
		why := fmt.Sprintf("the leader %s cannot commit, because its entries do not reach %s; check whether these nodes are up, and whether the network loses large packets (MTU)", n.o.ID, strings.Join(idle, ", "))
		if n.stepDown.stalled.Swap(&why) == nil {
			n.log.Warn("this node is the leader, but its entries are not reaching a quorum", "not_reached", idle, "commit", w.commit)
		}
		if !n.stepDown.isRecent() {
			inVain = 0
		}
		if looks++; looks <= stalledLooks*(1<<inVain-1) || !n.othersCanElect() {
			continue
		}
		if n.yield(yieldHeartbeats * n.o.Timing.Heartbeat << inVain) {
			inVain = 0
		} else {
			inVain = min(inVain+1, doublingsMax)
		}
	}
}

// look returns the voters that make no progress, if a majority needs one of them.
func (w *commitWatch) look(n *Node) (idle []string) {
	term, leads := n.leading()
	commit := n.raft.CommitIndex()
	if !leads || term != w.term || commit != w.commit || commit >= n.raft.LastIndex() || n.transport.barred() {
		*w = commitWatch{term: term, commit: commit}
		return nil
	}
	others, needed := n.quorum()
	followers := make(map[raft.ServerID]idleFollower, len(others))
	for _, id := range others {
		steps, excused := n.transport.deliveries.look(id, term, commit+1)
		f := idleFollower{steps: steps}
		if before := w.followers[id]; !excused && steps == before.steps {
			f.looks = before.looks + 1
		}
		if followers[id] = f; f.looks >= stalledLooks {
			idle = append(idle, string(id))
		}
	}
	w.followers = followers
	if len(others)-len(idle) >= needed {
		return nil
	}
	return idle
}

// othersCanElect reports whether a majority may exist without this node. If none does, the
// cluster would lose its linearizable reads and gain nothing. What is not known counts as
// possible, because the same fault may keep the others' reports from this node.
func (n *Node) othersCanElect() bool {
	others, _ := n.quorum()
	voters := len(others)
	if self, ok := n.member(n.o.ID); ok && self.Suffrage == voter {
		voters++
	}
	reports := make(map[raft.ServerID]report)
	for _, id := range others {
		if p := n.exchange.peer(string(id)); p.up {
			reports[id] = p.report
		}
	}
	misses := func(a, b raft.ServerID) bool {
		return reports[a].Full || slices.Contains(reports[a].Down, string(b))
	}
	return slices.ContainsFunc(others, func(candidate raft.ServerID) bool {
		votes := 0
		for _, id := range others {
			if !misses(id, candidate) && !misses(candidate, id) {
				votes++
			}
		}
		return votes > voters/2
	})
}

// yield gives up leadership, and reports whether another node has taken it within the
// given time.
func (n *Node) yield(limit time.Duration) (replaced bool) {
	n.log.Warn("this node steps down, so that another one can lead")
	now := time.Now()
	n.stepDown.last.Store(&now)
	n.transport.yielding.Store(true)
	defer n.transport.yielding.Store(false)
	n.transport.bar(gateStepDown)
	defer n.transport.admit(gateStepDown)
	tick := time.NewTicker(n.o.Timing.Heartbeat / 10)
	defer tick.Stop()
	for n.OtherLeader() == "" {
		if time.Since(now) > limit {
			n.log.Warn("no other node has become the leader; this one stands for election again", "waited", limit)
			return false
		}
		select {
		case <-tick.C:
		case <-n.closing:
			return false
		}
		if _, leads := n.leading(); !leads {
			n.stepDown.stalled.Store(nil)
			n.transport.admit(gateStepDown)
		}
	}
	return true
}
