//go:build integration

package sim

import (
	"context"
	"time"

	"github.com/firndb/firn/client"
)

// wrongMember changes the members so that the voters that are up would be no majority.
func (s *site) wrongMember() {
	all := s.shuffled()
	down, up := all[:s.minority()], all[s.minority():]
	s.halt(down...)
	s.mustAppend("while a minority is down", up...)
	s.pass(s.between(0, 3*time.Second))
	if s.coin() {
		_ = s.tryRemove(up[0].id) // what counts is that appends continue
		s.pass(time.Second)
		s.mustAppend("after an attempt to remove the wrong node", up...)
		return
	}
	id := s.newName("n")
	s.trace.add("add and promote %s: %v", id, s.command(up, func(ctx context.Context, c *client.Client) error {
		if err := c.AddNode(ctx, id, id+peerPort); err != nil {
			return err
		}
		return c.PromoteNode(ctx, id)
	}))
	s.pass(time.Second)
	s.mustAppend("after an attempt to promote a node that never started", up...)
	s.remove(id)
}

// missedMembers replaces members while a node is down. That node returns with its old list, or
// was removed itself. The removed nodes are started again.
func (s *site) missedMembers() {
	all := s.shuffled()
	absent, leaving := all[0], all[1:2+s.random.IntN(s.size-1)]
	if s.random.IntN(3) == 0 {
		leaving = all[:1]
	}
	s.halt(absent)
	for _, m := range leaving {
		id := s.newName("n")
		s.join(id, id)
		m.mayStop = true
		s.remove(m.id)
		s.halt(m)
	}
	if s.coin() {
		s.halt(s.members...)
	}
	s.start(s.members...)
	s.start(leaving...)
	s.turmoil()
	s.mustBeFenced("it was removed", leaving...)
	s.halt(leaving...)
}
