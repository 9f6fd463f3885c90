//go:build integration

package replication_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn/replication"
)

// forkInOneTerm commits entries on n1 and n3, stops n1, and commits fewer and other ones in the same
// term, on n2 and an older disk of n3. It returns the leader.
func (c *cluster) forkInOneTerm() *seat {
	n1, n2, n3 := c.seats["n1"], c.seats["n2"], c.seats["n3"]
	c.lead("n3")
	c.write("before")
	c.agree([]string{"before"})
	n2.kill()
	n3.kill()
	older := n3.copyDirectory()
	time.Sleep(2 * time.Second)
	n3.start(nil)
	for range 10 {
		c.write("paid", "n1", "n3")
	}
	time.Sleep(2 * time.Second)
	n1.kill()
	n3.kill()
	n3.use(older)
	n2.start(nil)
	n3.start(nil)
	leader := c.write("instead", "n2", "n3")
	time.Sleep(2 * time.Second)
	return leader
}

// Both logs end in the same term, and n1's is longer, so only n1 can see the conflict. It also
// shows n3 that its disk is older. n3 must not then wait for n1, which stops.
func TestNodeTellsOfAConflictBeforeItStops(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := crashable(t, "n1", "n2", "n3").start()
		n1, n2 := c.seats["n1"], c.seats["n2"]
		c.forkInOneTerm()
		n1.start(nil)
		n1.awaitStop("Keep this data directory")
		time.Sleep(2 * time.Second)
		c.write("the others continue", "n2", "n3")
		c.await("the others warn", 5*time.Second, func() bool { return n2.says("firn cluster dismiss n1") })
	})
}

// The entry at which n1's log ends is trimmed from the others' logs, where it had the same term.
func TestImageDoesNotReplaceOtherEntriesOfTheSameTerm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := crashable(t, "n1", "n2", "n3")
		for _, seat := range c.seats {
			seat.adjust = func(o *replication.Options) { o.Limits.SnapshotBytes, o.Limits.TrailingBytes = 64<<10, 1 }
		}
		leader := c.start().forkInOneTerm()
		for range 100 {
			if err := leader.propose("more", 8<<10); err != nil {
				t.Fatal(err)
			}
			time.Sleep(20 * time.Millisecond)
		}
		time.Sleep(2 * time.Second)
		n1 := c.seats["n1"]
		n1.start(nil)
		n1.awaitStop("Keep this data directory")
		n1.wantInLog("paid")
		c.write("the others continue", "n2", "n3")
	})
}

// The leader has joined with an image, so only the other members can see the conflict.
func TestNoImageWhileAnyMemberConflicts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := crashable(t, "n1", "n2", "n3")
		small := func(o *replication.Options) { o.Limits.SnapshotBytes, o.Limits.TrailingBytes = 64<<10, 1 }
		for _, seat := range c.seats {
			seat.adjust = small
		}
		c.start().forkInOneTerm()
		for _, name := range []string{c.leader("n2", "n3").id, "n2", "n3", "n2"} {
			c.lead(name, "n2", "n3")
			c.write("led", "n2", "n3")
			for range 30 {
				if err := c.seats[name].propose("more", 8<<10); err != nil {
					t.Fatal(err)
				}
				time.Sleep(20 * time.Millisecond)
			}
		}
		n1, n4 := c.seats["n1"], c.add("n4")
		n4.adjust = small
		c.join(n4)
		c.await("n4 votes", time.Minute, func() bool { return c.role("n4") == replication.RoleVoter })
		c.lead("n4", "n2", "n3", "n4")
		c.sim.Part("n1", "n3") // or a majority would conflict with it
		n1.start(nil)
		time.Sleep(30 * time.Second)
		n1.wantInLog("paid")
	})
}
