//go:build integration

package replication_test

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/replication"
)

// leaderAndOthers starts a cluster, and returns it with its leader and the other nodes.
func leaderAndOthers(t *testing.T, names ...string) (c *cluster, leader *replication.Node, id string, others []string) {
	c = newCluster(t, names...).start()
	c.write("first")
	time.Sleep(3 * time.Second)
	s := c.leader()
	leader, _ = s.now()
	return c, leader, s.id, without(names, s.id)
}

func wantRefusedFor(t *testing.T, err error, node string) {
	t.Helper()
	if !errors.Is(err, firn.ErrConflict) || !strings.Contains(err.Error(), ": node "+node+" ") {
		t.Errorf("got %v, want a conflict that names %s", err, node)
	}
}

func TestRemovalKeepsQuorum(t *testing.T) {
	t.Parallel()
	for name, fail := range map[string]func(c *cluster, id string){
		"killed":  func(c *cluster, id string) { c.seats[id].stop(true) },
		"cut off": func(c *cluster, id string) { c.sim.Part(id, without(c.names, id)...) },
		"wiped": func(c *cluster, id string) {
			s := c.seats[id]
			s.stop(true)
			s.wipe()
			s.start(c.first())
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, leader, id, others := leaderAndOthers(t, "n1", "n2", "n3")
				healthy, down := others[0], others[1]
				fail(c, down) // the last exchange still shows it as up
				recorded := false
				record := replication.VoterChange{Checked: func() error { recorded = true; return nil }}
				wantRefusedFor(t, leader.Remove(t.Context(), healthy, record), down)
				wantRefusedFor(t, leader.Remove(t.Context(), id, record), down)
				if recorded {
					t.Error("a removal that was refused is recorded")
				}
				c.write("refused", id, healthy)
				if err := leader.Remove(t.Context(), down, replication.VoterChange{}); err != nil {
					t.Errorf("removing the node that is down: %v", err)
				}
				c.write("removed", id, healthy)
			})
		})
	}
}

func TestPromotionKeepsQuorum(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, leader, id, others := leaderAndOthers(t, "n1", "n2", "n3")
		if err := leader.AddNonvoter(t.Context(), "n4", "n4:7410"); err != nil { // it never starts
			t.Fatal(err)
		}
		c.seats[others[0]].stop(true)
		err := leader.Promote(t.Context(), "n4", replication.VoterChange{})
		wantRefusedFor(t, err, others[0])
		if err == nil || !strings.Contains(err.Error(), "node n4 is down") {
			t.Errorf("the learner is not named: %v", err)
		}
		c.write("refused", id, others[1])
		if err := leader.Remove(t.Context(), "n4", replication.VoterChange{}); err != nil {
			t.Errorf("removing a learner: %v", err)
		}
	})
}

func TestForcedRemovalEndsWhenNodeReturns(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, leader, id, others := leaderAndOthers(t, "n1", "n2", "n3")
		down := c.seats[others[1]]
		down.stop(true)
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		if err := leader.Remove(ctx, others[0], replication.VoterChange{Force: true}); !errors.Is(err, firn.ErrUnknown) {
			t.Errorf("got %v, want an unknown outcome", err)
		}
		down.start(nil)
		c.write("returned", id, others[0], down.id)
	})
}

// Of five voters one is down. Two healthy ones may go, but not three, even if all are asked for at once.
func TestRemovalsAreCheckedInTurn(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, leader, _, others := leaderAndOthers(t, "n1", "n2", "n3", "n4", "n5")
		c.seats[others[3]].stop(true)
		results := make([]error, 3)
		var removing sync.WaitGroup
		for i := range results {
			removing.Go(func() { results[i] = leader.Remove(t.Context(), others[i], replication.VoterChange{}) })
		}
		removing.Wait()
		refused := 0
		for _, err := range results {
			if err != nil {
				refused++
				wantRefusedFor(t, err, others[3])
			}
		}
		if refused != 1 {
			t.Errorf("%d removals were refused, want 1", refused)
		}
		if err := c.leader().propose("after", 10); err != nil {
			t.Error(err)
		}
	})
}
