//go:build integration

package replication_test

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestSlowLinkDelaysAFollower(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1")
		leader := c.start().write("first")
		far := c.replica("far")
		c.sim.Throttle("n1", "far", 50_000) // the pipe's buffer alone takes five seconds
		if err := leader.propose("large", 700_000); err != nil {
			t.Fatal(err)
		}
		c.write("small", "n1")

		time.Sleep(13 * time.Second)
		for _, s := range []*seat{leader, far} {
			if nodes := s.node.Status().Nodes; nodes[0].Stuck != 0 || nodes[1].Stuck < 10*time.Second {
				t.Errorf("%s must see only the replica as stuck: %+v", s.id, nodes)
			}
		}
		c.agree([]string{"first", "large", "small"})
		time.Sleep(2 * time.Second)
		if m := leader.node.Status().Nodes[1]; m.Stuck != 0 {
			t.Errorf("after it has caught up: %+v", m)
		}
	})
}
