//go:build integration

package replication_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// After a crash a node applies old changes of the members again, in which later
// members do not appear. It must still know their disks.
func TestDisksAreKnownAfterAReplay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3").start()
		leader := c.write("first")
		rest := without(c.names, leader.id)
		lost, witness := c.seats[rest[0]], c.seats[rest[1]]
		c.replace(lost, func() {})
		c.write("second")
		lost.stop(true)
		witness.stop(true)
		witness.start(nil)
		c.agree([]string{"first", "second"}, witness.id)

		leader.stop(true)
		lost.wipe()
		lost.start(nil)
		c.await("the empty disk is refused", 20*time.Second, func() bool { return lost.failure() != nil })
		if err := lost.failure(); !strings.Contains(err.Error(), witness.id+" refuses") {
			t.Errorf("it says: %v", err)
		}
	})
}

// Only n1 and n2 have an entry, and n3 has never met n2. Then n2 loses its disk
// while n1 is away. n2 and n3 must not go on without the entry.
func TestEmptyDiskAndAMemberThatNeverMetIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3")
		n1, n2, n3 := c.seats["n1"], c.seats["n2"], c.seats["n3"]
		c.sim.Part("n2", "n3")
		c.start()
		c.write("first")
		n2.stop(true)
		c.agree([]string{"first"}, "n3")
		n3.stop(true)
		n2.start(nil)
		time.Sleep(5 * time.Second)
		c.write("second")

		n1.stop(true)
		n2.stop(true)
		n2.wipe()
		c.sim.Heal()
		n2.start(c.first())
		n3.start(nil)
		time.Sleep(10 * time.Second)
		if n3.propose("instead of the second", 10) == nil {
			t.Fatal("n3 leads with the vote of an empty disk")
		}
		n1.start(nil)
		c.agree([]string{"first", "second"}, "n1", "n3")
	})
}

// One of the first members starts for the first time when the others are in use.
func TestFirstMemberStartsLate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3")
		c.seats["n1"].start(c.first())
		c.seats["n2"].start(c.first())
		c.write("first")
		c.seats["n3"].start(c.first())
		c.agree([]string{"first"})
	})
}
