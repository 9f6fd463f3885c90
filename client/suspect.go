package client

import (
	"context"
	"fmt"
	"time"

	"github.com/firndb/firn/server/wire"
)

// A leader that is paused or disconnected says nothing, and its connection
// stays open. To give it up as soon as it is silent would punish leaders that
// are only slow. To wait for twice [Options].KeepAlive takes long, when the
// other nodes can elect another leader within a second. So the client asks the
// other nodes.

// suspectPart says how long a node may be silent before it is pinged, if only
// the leader can answer a call: KeepAlive divided by this. After twice that
// time, the other nodes are asked who leads.
const suspectPart = 8

// suspect checks a connection that has been silent for this long. c.mu is held.
func (c *conn) suspect(silent time.Duration) (nudge, look bool) {
	after := c.client.o.KeepAlive / suspectPart
	if silent < after || !c.owes() {
		c.nudged = false
		return false, false
	}
	if !c.nudged {
		c.nudged = true
		return true, false
	}
	look = silent >= 2*after && !c.looking
	c.looking = c.looking || look
	return false, look
}

// owes reports whether a caller waits for an answer that only the leader can
// give. c.mu is held.
func (c *conn) owes() bool {
	for _, r := range c.calls {
		if r.leaders() {
			return true
		}
	}
	return false
}

// look asks the other nodes who leads, and fails the connection if another node
// does. While the silence lasts, it is called again.
func (c *conn) look() {
	ctx, cancel := context.WithTimeout(c.client.ctx, c.client.o.KeepAlive/2)
	defer cancel()
	others := c.client.others(c.address)
	answers := make(chan wire.ClusterStatus, len(others))
	for _, other := range others {
		go func() {
			status, err := c.client.Status(ctx, other.address)
			if err != nil || !c.store.Load().admits(store{status.Cluster, status.History}) {
				status = wire.ClusterStatus{}
			}
			answers <- status
		}()
	}
	for range others {
		s := <-answers
		if s.Leader == "" || s.Leader == c.welcome.Node {
			continue
		}
		for _, n := range s.Nodes {
			if n.ID == s.Leader && n.Address != "" && n.Address != c.address {
				c.client.leaderIs(target{n.Address, store{s.Cluster, s.History}})
				c.fail(&lostError{c.address, fmt.Errorf("it does not respond, and node %s is the leader", s.Leader)})
				return
			}
		}
	}
	c.mu.Lock()
	c.looking = false
	c.mu.Unlock()
}
