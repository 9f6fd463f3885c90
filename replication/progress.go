package replication

import (
	"sync"
	"time"
)

// stuckRounds is the number of exchanges after which a member that lags and does not
// advance counts as stuck.
const stuckRounds = 10

// progress remembers where each member that lags has last advanced to.
type progress struct {
	mu      sync.Mutex
	lagging map[string]standstill // by id
}

type standstill struct {
	applied, copied uint64
	since           time.Time
}

// judgeProgress notes which members lag, and which of them have advanced.
func (n *Node) judgeProgress() {
	members := n.Status().Nodes
	p := &n.progress
	p.mu.Lock()
	defer p.mu.Unlock()
	lagging := make(map[string]standstill)
	for _, m := range members {
		last, known := p.lagging[m.ID]
		advanced := last.applied != m.Applied || last.copied != m.Copy.Sent
		switch {
		case m.Lag == 0:
		case known && !advanced:
			lagging[m.ID] = last
		case m.Up:
			lagging[m.ID] = standstill{m.Applied, m.Copy.Sent, time.Now()}
		}
	}
	p.lagging = lagging
}

// stuckFor returns the value of [NodeStatus.Stuck].
func (n *Node) stuckFor(m NodeStatus) time.Duration {
	n.progress.mu.Lock()
	defer n.progress.mu.Unlock()
	last, known := n.progress.lagging[m.ID]
	still := known && m.Up && last.applied == m.Applied && last.copied == m.Copy.Sent
	if waited := time.Since(last.since); still && waited >= stuckRounds*n.o.Timing.Exchange {
		return waited
	}
	return 0
}
