//go:build integration

package replication_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/replication"
)

// A follower has much to catch up with, and the third node is down, so that the
// leader needs that follower's answers to its heartbeats. In requests of 64
// entries the follower's disk is busy for longer than the leader's lease, and
// the leader falls; in short ones it stays. (5 MiB a second and 64 KiB an entry
// are here what 50 MiB and 512 KiB are on a machine.)
func TestCatchingUpKeepsTheLeader(t *testing.T) {
	t.Parallel()
	for _, upstream := range []bool{true, false} {
		t.Run(fmt.Sprint("upstream=", upstream), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, logs := faultyCluster(t, func(r *replication.TestRules) { r.LargeRequests, r.BeatsWait = upstream, upstream })
				for _, l := range logs {
					l.slow = func(bytes int) time.Duration { return time.Duration(bytes) * time.Second / (5 << 20) }
				}
				c.start()
				leader := c.write("before")
				c.agree([]string{"before"})
				want := []string{"before"}
				behind, third := c.seats[without(c.names, leader.id)[0]], c.seats[without(c.names, leader.id)[1]]
				behind.stop(true)
				for i := range 150 {
					text := fmt.Sprint("text ", i)
					if err := leader.propose(text, 64<<10); err != nil {
						t.Fatal(err)
					}
					want = append(want, text)
				}
				node, _ := leader.now()
				before := node.Raft().CurrentTerm()
				behind.start(nil)
				c.await("it is being caught up", 10*time.Second, func() bool {
					follower, _ := behind.now()
					return follower.Raft().LastIndex() > 10
				})
				third.stop(true)
				c.agree(want, leader.id, behind.id)
				if elections := node.Raft().CurrentTerm() - before; upstream != (elections > 0) {
					t.Errorf("%d elections", elections)
				}
			})
		})
	}
}

// Appends of 4 MiB keep each disk busy for a second, three times as long as a follower
// waits for its leader. If heartbeats wait until entries are written, the leader falls.
func TestLargeAppendsKeepTheLeader(t *testing.T) {
	t.Parallel()
	for _, upstream := range []bool{true, false} {
		t.Run(fmt.Sprint("upstream=", upstream), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, logs := faultyCluster(t, func(r *replication.TestRules) { r.BeatsWait = upstream })
				c.start()
				leader := c.write("before")
				c.agree([]string{"before"})
				for _, l := range logs {
					l.slow = func(bytes int) time.Duration { return time.Duration(bytes) * time.Second / (4 << 20) }
				}
				node, _ := leader.now()
				before := node.Raft().CurrentTerm()
				for i := range testenv.Rounds(4, 10) {
					if err := leader.propose(fmt.Sprint("text ", i), 4<<20); err != nil {
						if !upstream {
							t.Errorf("append %d: %v", i, err)
						}
						break
					}
				}
				time.Sleep(2 * time.Second)
				if elections := node.Raft().CurrentTerm() - before; upstream != (elections > 0) {
					t.Errorf("%d elections", elections)
				}
			})
		})
	}
}

// A follower far away has many small entries to catch up with. The library sends it
// four for each round trip.
func TestCatchingUpFromFarAway(t *testing.T) {
	for _, upstream := range []bool{true, false} {
		t.Run(fmt.Sprint("upstream=", upstream), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, "n1", "n2", "n3")
				for _, s := range c.seats {
					s.rules = replication.NewRules(func(r *replication.TestRules) { r.Unfilled = upstream })
				}
				c.start()
				leader := c.write("before")
				want := []string{"before"}
				c.agree(want)
				behind := c.seats[without(c.names, leader.id)[0]]
				behind.stop(true)
				for i := range 800 {
					want = append(want, fmt.Sprint("text ", i))
					if err := leader.propose(want[len(want)-1], 10); err != nil {
						t.Fatal(err)
					}
				}
				c.sim.Delay(leader.id, behind.id, 20*time.Millisecond)
				c.sim.Delay(behind.id, leader.id, 20*time.Millisecond)
				behind.start(nil)
				took := c.await("it has caught up", 30*time.Second, func() bool {
					_, m := behind.now()
					return len(m.Texts()) == len(want)
				})
				if late := took > 4*time.Second; late != upstream {
					t.Errorf("it took %v of virtual time", took)
				}
				c.agree(want)
			})
		})
	}
}
