package replication

import (
	"maps"
	"time"
)

// copyID identifies a copy of the store that is on its way.
type copyID struct{ from, to string }

// copies returns the copies that this node knows of: those that it sends, and
// those that the other members have reported.
func (n *Node) copies() map[copyID]copying {
	all := make(map[copyID]copying)
	for _, c := range n.images.copies() {
		all[copyID{n.o.ID, c.To}] = c
	}
	n.exchange.mu.Lock()
	defer n.exchange.mu.Unlock()
	for id, p := range n.exchange.peers {
		for _, c := range p.report.Copies {
			if p.up {
				all[copyID{id, c.To}] = c
			}
		}
	}
	return all
}

// copyLine is the last line in the log about a copy.
type copyLine struct {
	at      time.Time
	givenUp bool
}

// copyLogEvery is the time between two lines about a copy that continues.
const copyLogEvery = 10 * time.Second

// logCopies logs how far the copies have come that this node sends or receives.
func (n *Node) logCopies() {
	all := n.copies()
	for id, c := range all {
		last, givenUp := n.copiesLogged[id], c.GivenUp != ""
		due := last.givenUp != givenUp || !givenUp && time.Since(last.at) >= copyLogEvery
		if !due || id.from != n.o.ID && id.to != n.o.ID {
			continue
		}
		n.copiesLogged[id] = copyLine{time.Now(), givenUp}
		if !givenUp {
			n.log.Info("a full copy of the store is in progress", "from", id.from, "to", id.to, "sent", c.Sent, "bytes", c.Bytes)
		} else {
			n.log.Warn("a full copy of the store was aborted", "from", id.from, "to", id.to, "reason", c.GivenUp)
		}
	}
	maps.DeleteFunc(n.copiesLogged, func(id copyID, _ copyLine) bool {
		_, known := all[id]
		return !known
	})
}

// logReplay says that the Raft log has commands after the applied one, as after a crash.
// logCatchUp then reports the progress.
func (n *Node) logReplay(applied uint64) {
	if last, err := n.lastCommand(n.raft.LastIndex()); err == nil && last > applied {
		n.log.Info("replaying the Raft log, once there is a leader", "applied", applied, "of", last)
		n.catchUp = catchUp{time.Now(), applied, last}
	}
}

// logCatchUp logs how far this node has come, if it has not yet applied what others had
// applied at the last look.
func (n *Node) logCatchUp() {
	if time.Since(n.catchUp.looked) < copyLogEvery {
		return
	}
	applied, _ := n.o.Machine.Applied()
	behind, goal := applied < n.catchUp.goal, max(applied, n.catchUp.goal)
	for _, m := range n.others() {
		goal = max(goal, n.exchange.peer(m.ID).report.Applied)
	}
	if behind && applied > n.catchUp.applied {
		n.log.Info("this node is catching up", "applied", applied, "of", goal)
	}
	n.catchUp = catchUp{time.Now(), applied, goal}
}

// catchUp is what logCatchUp saw last.
type catchUp struct {
	looked        time.Time
	applied, goal uint64
}
