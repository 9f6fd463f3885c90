//go:build integration

package replication_test

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// The connections that are kept to a node end when it is restarted. It has a say in
// the next election all the same, and can be handed leadership.
func TestVoteOverConnectionsThatHaveEnded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3").start()
		leader := c.write("before")
		other := without(c.names, leader.id)[0]
		c.sim.Delay(leader.id, other, time.Millisecond) // so that each of those who ask at once has a connection
		node, _ := leader.now()
		ask := func() error { return node.AskVote(other, other+":7410") }
		for _, then := range []func() error{ask, func() error { return node.Transfer(t.Context(), other) }} {
			var all sync.WaitGroup
			for range 5 { // so that as many are kept as may be
				all.Go(func() {
					if err := ask(); err != nil {
						t.Error(err)
					}
				})
			}
			all.Wait()
			if n := c.sim.Break(leader.id, other); n < 3 {
				t.Fatalf("only %d connections were kept", n)
			}
			if err := then(); err != nil {
				t.Errorf("after the connections had ended: %v", err)
			}
		}
	})
}
