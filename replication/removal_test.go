//go:build integration

package replication_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn/replication"
)

// A leader of four removes one, reaches nobody but that one, and is lost for good.
// The other three are a majority.
func TestLeaderIsLostWhileRemoving(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		if !removeAndLose(t, false) {
			t.Error("three of four nodes elect nobody")
		}
	})
}

func TestLeaderIsLostWhileRemovingUpstream(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		if removeAndLose(t, true) {
			t.Error("three of four nodes elect a leader; the library may tell a node early that it is removed")
		}
	})
}

// removeAndLose reports whether the others elect a leader.
func removeAndLose(t *testing.T, upstream bool) (elected bool) {
	c := newCluster(t, "n1", "n2", "n3", "n4")
	for _, s := range c.seats {
		s.rules = replication.NewRules(func(r *replication.TestRules) { r.ToldEarly = upstream })
	}
	lost := c.start().write("text")
	time.Sleep(2 * time.Second)
	rest := without(c.names, lost.id)
	removed := rest[0]
	c.sim.Part(lost.id, rest[1:]...)
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	node, _ := lost.now()
	if err := node.Remove(ctx, removed, replication.VoterChange{Force: true}); err == nil {
		t.Fatalf("%s is removed, though no majority was reached", removed)
	}
	lost.stop(true)
	for range 1000 {
		for _, name := range rest {
			if node, _ := c.seats[name].now(); node.Status().Leader == name {
				return true
			}
		}
		time.Sleep(10 * time.Millisecond)
	}
	return false
}
