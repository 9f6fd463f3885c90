//go:build integration

package replication_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

// A replica that applied something else stops, and names both hashes.
func TestReplicaDiverges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3").start()
		leader := c.write("first")
		for i := range 300 {
			if err := leader.propose(fmt.Sprint("text ", i), 10); err != nil {
				t.Fatal(err)
			}
		}
		wrong := c.seats[without(c.names, leader.id)[0]]
		_, machine := wrong.now()
		machine.Damage()
		c.await("it stops", 4*time.Second, func() bool { return wrong.failure() != nil })
		if err := wrong.failure(); !errors.Is(err, firn.ErrDamaged) || !strings.Contains(err.Error(), " this node's hash chain is ") {
			t.Errorf("it says: %v", err)
		}
		c.write("the others go on")

		// Now only two are left, and they differ: nobody knows which is right.
		_, machine = leader.now()
		machine.Damage()
		time.Sleep(3 * time.Second)
		if err := leader.propose("which of them?", 10); !errors.Is(err, firn.ErrUnavailable) || !strings.Contains(err.Error(), "no quorum agrees") {
			t.Errorf("an append where two replicas differ: %v", err)
		}
	})
}

// A leader whose clock is far off does not stamp anything any more.
func TestClockOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3").start()
		old := c.write("first")
		time.Sleep(2 * time.Second)
		old.ahead.Store(int64(time.Hour))
		c.await("another one leads", 4*time.Second, func() bool { return c.leader() != old })
		node, _ := old.now()
		if s := node.Status(); !strings.Contains(s.Trouble, "1h0m0s ahead") {
			t.Errorf("it says: %q", s.Trouble)
		}
		c.write("second")
		_, machine := c.leader().now()
		times := machine.Times()
		if d := time.Duration(times[1]-times[0]) * time.Microsecond; d > time.Minute {
			t.Errorf("the second text is stamped %v after the first", d)
		}
	})
}

// A leader's clock jumps by years. It is noticed by the next append, not by the
// next comparison with the others, a second later: no event is dated so. With one
// node down, that comparison is of two clocks, and the leader still knows whose
// has jumped.
func TestClockJumps(t *testing.T) {
	t.Parallel()
	for _, jump := range []time.Duration{3 * 365 * 24 * time.Hour, 7 * time.Second, -24 * time.Hour} {
		for _, down := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) { clockJumps(t, jump, down) })
		}
	}
}

func clockJumps(t *testing.T, jump time.Duration, down bool) {
	c := newCluster(t, "n1", "n2", "n3").start()
	leader := c.write("first")
	time.Sleep(2 * time.Second)
	leader.ahead.Store(int64(jump))
	err := leader.propose("refused", 10)
	if !errors.Is(err, firn.ErrUnavailable) || !strings.Contains(err.Error(), "clock") {
		t.Errorf("a clock that jumps by %v, and then an append: %v", jump, err)
	}
	if down {
		c.seats[without(c.names, leader.id)[0]].stop(true)
		time.Sleep(3 * time.Second)
		if err := leader.propose("refused", 10); err == nil {
			t.Errorf("a clock that has jumped by %v is taken for right, one node being down", jump)
		}
	}
	leader.ahead.Store(0)
	time.Sleep(3 * time.Second)
	up := c.names
	if down {
		up = slices.DeleteFunc(slices.Clone(up), func(name string) bool { return !c.seats[name].running() })
	}
	_, machine := c.write("second", up...).now()
	c.agree([]string{"first", "second"}, up...)
	for _, at := range machine.Times() {
		if d := time.Until(time.UnixMicro(at)); d > time.Second || d < -20*time.Second {
			t.Errorf("a text is stamped %v ahead", d)
		}
	}
}

// The moment of the jump does not matter, not even that between a question to the
// others and their answer.
func TestClockJumpsAtAnyMoment(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3")
		for _, a := range c.names {
			for _, z := range c.names {
				c.sim.Delay(a, z, 15*time.Millisecond)
			}
		}
		c.start()
		c.write("first")
		time.Sleep(2 * time.Second)
		for range 110 {
			leader := c.leader()
			leader.ahead.Store(int64(time.Hour))
			_ = leader.propose("at once", 10)
			time.Sleep(100 * time.Millisecond) // answers that were under way have come
			_ = leader.propose("a little later", 10)
			leader.ahead.Store(0)
			time.Sleep(2*time.Second + 10*time.Millisecond)
		}
		_, machine := c.write("last").now()
		for i, at := range machine.Times() {
			if d := time.Until(time.UnixMicro(at)); d > time.Second {
				t.Fatalf("text %d is stamped %v ahead", i, d)
			}
		}
	})
}

// A node that was just started compares its clock before it appends.
func TestClockOffFromTheStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3")
		for _, s := range c.seats {
			s.ahead.Store(int64(time.Hour))
		}
		c.seats["n2"].ahead.Store(int64(48 * time.Hour))
		c.start()
		c.write("first")
		_, machine := c.leader().now()
		if d := time.Until(time.UnixMicro(machine.Times()[0])); d > time.Hour+time.Second {
			t.Errorf("the first text is stamped %v ahead", d)
		}
	})
}

// A node starts while another one is down, and its clock differs from that of the third.
// It does not know its own clock's past, but the third node knows which of them is wrong.
func TestClockOffAfterARestart(t *testing.T) {
	for _, wrong := range []string{"n1", "n2"} {
		for _, jump := range []time.Duration{24 * time.Hour, -24 * time.Hour} {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, "n1", "n2", "n3").start()
				c.write("first")
				time.Sleep(3 * time.Second)
				c.seats["n3"].stop(true)
				c.seats["n1"].stop(true)
				c.seats[wrong].ahead.Store(int64(jump))
				c.seats["n1"].start(nil)
				time.Sleep(5 * time.Second)
				for _, id := range []string{"n1", "n2"} {
					node, _ := c.seats[id].now()
					if _, trusted := node.AgreedTime(); trusted == (id == wrong) {
						t.Fatalf("the clock of %s is %v off, and %s trusts its own: %t", wrong, jump, id, trusted)
					}
				}
				_, machine := c.write("second", "n1", "n2").now()
				if d := time.Until(time.UnixMicro(machine.Times()[1])); d.Abs() > time.Second {
					t.Errorf("the clock of %s is %v off, and a text is stamped %v ahead", wrong, jump, d)
				}
			})
		}
	}
}

// An entry of a later release stops the node before it.
func TestUnknownCommand(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1").start()
		s := c.write("first")
		time.Sleep(3 * time.Second) // the leader's own proposals are through
		node, machine := s.now()
		before, _ := machine.Applied()
		item := []byte{200, 1, 0} // kind 200, one byte
		if _, err := node.Propose(t.Context(), item); !errors.Is(err, firn.ErrUnknown) {
			t.Errorf("the proposal ended with: %v", err)
		}
		c.await("it stops", time.Second, func() bool { return s.failure() != nil })
		if err := s.failure(); !errors.Is(err, firn.ErrUnsupported) {
			t.Errorf("it says: %v", err)
		}
		if after, _ := machine.Applied(); after != before {
			t.Errorf("it went from %d to %d", before, after)
		}
	})
}

// The cluster version is raised once every member knows it, and the cluster is
// founded once.
func TestFoundedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3").start()
		c.write("first")
		time.Sleep(3 * time.Second)
		cluster, history := c.seats["n1"].machine.Identity()
		if cluster == ([16]byte{}) || history == ([16]byte{}) {
			t.Error("the cluster has no identity")
		}
		for range 5 {
			old := c.leader()
			old.stop(true)
			c.write("more", without(c.names, old.id)...)
			old.start(nil)
			time.Sleep(2 * time.Second)
		}
		for _, name := range c.names {
			_, m := c.seats[name].now()
			if other, its := m.Identity(); other != cluster || its != history {
				t.Errorf("%s has another identity", name)
			}
			if m.ClusterVersion() != command.VersionNow {
				t.Errorf("%s has cluster version %d", name, m.ClusterVersion())
			}
		}
	})
}

// The hashes are compared long before index 256, also while entries keep coming.
func TestReplicaDivergesInAQuietCluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3").start()
		leader := c.write("first")
		c.agree([]string{"first"})
		wrong := c.seats[without(c.names, leader.id)[0]]
		_, machine := wrong.now()
		machine.Damage()
		for range 40 {
			_ = leader.propose("text", 10)
			time.Sleep(100 * time.Millisecond)
		}
		if err := wrong.failure(); !errors.Is(err, firn.ErrDamaged) {
			t.Errorf("after 40 entries in 4 s it says: %v", err)
		}
	})
}
