//go:build integration

package replication_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// withCopiedDisks returns two stopped clusters with equal disks, on different hosts of one network.
func withCopiedDisks(t *testing.T) (production, copied *cluster) {
	production = newCluster(t, "n1", "n2", "n3").start()
	production.write("before")
	production.agree([]string{"before"})
	time.Sleep(3 * time.Second)
	copied = newCluster(t, production.names...)
	copied.sim = production.sim
	for name, s := range production.seats {
		s.stop(false)
		twin := copied.seats[name]
		twin.peer, twin.disk = "copy-"+s.peer, s.disk.Clone()
		if _, err := vfs.Clone(s.fs, twin.fs, "raft", "raft"); err != nil {
			t.Fatal(err)
		}
	}
	return production, copied
}

// wantOwnMembers checks that the running nodes know each member by its seat's address.
func (c *cluster) wantOwnMembers() {
	c.t.Helper()
	for _, s := range c.seats {
		if !s.running() {
			continue
		}
		node, _ := s.now()
		for _, m := range node.Status().Nodes {
			if want := c.seats[m.ID].peer; m.Peer != want {
				c.t.Errorf("%s takes %s for %s", s.peer, m.Peer, want)
			}
		}
	}
}

func TestCopyStopsBesideItsOriginal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		production, copied := withCopiedDisks(t)
		production.start().write("after")
		copied.start()
		time.Sleep(5 * time.Second)
		for name, s := range copied.seats {
			if err := s.failure(); !strings.Contains(fmt.Sprint(err), "already runs at "+production.seats[name].peer) {
				t.Errorf("the copy of %s: %v", name, err)
			}
		}
		production.write("last")
		production.agree([]string{"before", "after", "last"})
	})
}

func TestCopyAndOriginalStayApart(t *testing.T) {
	for _, told := range []bool{false, true} {
		t.Run(fmt.Sprint("told of each other=", told), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				production, copied := withCopiedDisks(t)
				copied.start().write("of the copy")
				time.Sleep(20 * time.Second)
				production.start().write("of production")
				time.Sleep(3 * time.Second)
				leader := copied.leader()
				followers := without(copied.names, leader.id)
				if node, _ := leader.now(); told {
					node.Hint(production.first())
				} else {
					production.seats[leader.id].stop(false) // so production cannot tell that this one is a copy
				}
				for _, name := range followers {
					copied.seats[name].stop(false)
					time.Sleep(10 * time.Second)
					copied.wantOwnMembers()
					production.wantOwnMembers()
				}
				production.agree([]string{"before", "of production"}, followers...)
			})
		})
	}
}

// The copy of n3 never starts, so both clusters count on production's.
func TestTwinsAreReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		production, copied := withCopiedDisks(t)
		copied.seats["n1"].start(copied.first())
		copied.seats["n2"].start(copied.first())
		production.seats["n3"].start(nil)
		time.Sleep(20 * time.Second)
		reports := func(name string) bool {
			node, _ := production.seats[name].now()
			return strings.Contains(node.Status().Trouble, "node n1 runs twice, at copy-n1:7410 and at n1:7410")
		}
		production.seats["n1"].start(nil)
		time.Sleep(time.Second)
		if reports("n3") {
			t.Error("a node that may just have moved is reported")
		}
		production.await("both sides warn", time.Minute, func() bool { return reports("n1") && reports("n3") })
		production.seats["n1"].stop(false)
		production.await("the warning ends", time.Minute, func() bool { return !reports("n3") })
	})
}

// n1 has moved, and its old directory runs again. A member that restarts hears the old one first.
func TestRestartedMemberPrefersTheRecordedAddress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		production, copied := withCopiedDisks(t)
		n3 := production.seats["n3"]
		copied.seats["n1"].start(copied.first())
		copied.seats["n2"].start(copied.first())
		n3.start(nil)
		time.Sleep(20 * time.Second)
		n3.stop(false)
		production.seats["n1"].start(nil)
		production.sim.Delay("copy-n1", "n3", 50*time.Millisecond)

		n3.start(production.first())
		restarted, _ := n3.now()
		old, _ := production.seats["n1"].now()
		if restarted.Answer("n1", old.Question()) == nil {
			t.Error("n3 answers the old directory before it has asked at the recorded address")
		}
		time.Sleep(5 * time.Second)
		if at := restarted.MetAt("n1"); at != "copy-n1:7410" {
			t.Errorf("n3 works with the n1 at %q", at)
		}
	})
}
