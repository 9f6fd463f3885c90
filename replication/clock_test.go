//go:build integration

package replication_test

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/replication"
)

// The clock of a node that is alone jumps ahead, and back later or never. No event
// carries its time until it has run steadily for ten minutes.
func TestClockJumpsAlone(t *testing.T) {
	const year = 365 * 24 * time.Hour
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1").start()
		s := c.write("first")
		node, machine := s.now()
		refused := func(when string) {
			t.Helper()
			if err := s.propose("refused", 10); !errors.Is(err, firn.ErrUnavailable) || !strings.Contains(err.Error(), "clock jumped ahead by 8760h0m0s") {
				t.Errorf("%s: %v", when, err)
			}
		}
		time.Sleep(3 * time.Second)
		s.ahead.Store(int64(year))
		refused("at once")
		time.Sleep(9 * time.Minute)
		refused("after nine minutes")
		if trouble := node.Status().Trouble; !strings.Contains(trouble, "clock jumped") {
			t.Errorf("the status says %q", trouble)
		}
		s.ahead.Store(0)
		c.write("second")
		times := machine.Times()
		if d := times[1] - times[0]; d > time.Hour.Microseconds() {
			t.Errorf("with the clock put right, an event is dated %v later than the one before", time.Duration(d)*time.Microsecond)
		}

		s.ahead.Store(int64(year))
		time.Sleep(5 * time.Minute)
		s.ahead.Store(int64(2 * year)) // it is not steady
		time.Sleep(6 * time.Minute)
		if err := s.propose("refused", 10); err == nil {
			t.Error("a clock that has jumped twice is believed after eleven minutes")
		}
		time.Sleep(5 * time.Minute)
		c.write("third")
		if steady := time.Until(node.SteadySince()); steady < 2*year-time.Hour {
			t.Errorf("the clock is said to run steadily since %v", steady)
		}
	})
}

// A virtual machine is paused, and its clock is set afterwards. The cluster of firn up continues at once.
func TestTrustedClockJumps(t *testing.T) {
	for _, names := range [][]string{{"n1"}, {"n1", "n2", "n3"}} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, names...)
			for _, s := range c.seats {
				s.adjust = func(o *replication.Options) { o.TrustsClock = true }
			}
			leader := c.start().write("first")
			for _, s := range c.seats {
				s.ahead.Store(int64(8 * time.Hour))
			}
			if err := leader.propose("second", 10); err != nil {
				t.Fatal(err)
			}
			node, machine := leader.now()
			if times := machine.Times(); times[1]-times[0] < (8 * time.Hour).Microseconds() {
				t.Errorf("the events have the times %v", times)
			}
			if trouble := node.Status().Trouble; trouble != "" {
				t.Errorf("the status says %q", trouble)
			}
			if steady := time.Until(node.SteadySince()); steady < 7*time.Hour {
				t.Errorf("a scavenge would not learn of the jump: the clock is steady since %v", steady)
			}
		})
	}
}

// A clock that was ahead and is put right keeps nobody from appending: time in the
// store does not go back.
func TestClockPutBackAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1")
		c.seats["n1"].ahead.Store(int64(time.Hour))
		s := c.start().write("first")
		s.ahead.Store(0)
		if err := s.propose("second", 10); err != nil {
			t.Error(err)
		}
		time.Sleep(3 * time.Second) // the clock is looked at each second
		if trouble := s.node.Status().Trouble; !strings.Contains(trouble, "set back by 1h0m0s") {
			t.Errorf("the status says %q", trouble)
		}
	})
}

// A machine that sleeps and wakes up has no wrong clock.
func TestMachineSleeps(t *testing.T) {
	for _, names := range [][]string{{"n1"}, {"n1", "n2", "n3"}} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, names...).start()
			s := c.write("first")
			time.Sleep(3 * time.Second)
			for _, name := range names {
				c.seats[name].slept.Store(int64(10 * time.Hour))
			}
			if err := s.propose("second", 10); err != nil {
				t.Errorf("of %d nodes, after ten hours of sleep: %v", len(names), err)
			}
		})
	}
}

func TestShortJumpCostsAShortWait(t *testing.T) {
	for _, jump := range []time.Duration{6 * time.Second, 17 * time.Second, 5 * time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t, "n1").start()
			s := c.write("first")
			time.Sleep(3 * time.Second)
			s.ahead.Store(int64(jump))
			if err := s.node.CheckProgress(); !errors.Is(err, firn.ErrUnavailable) {
				t.Errorf("after a jump of %v, the node is ready, or: %v", jump, err)
			}
			waited := c.await("the jump is accepted", jump, func() bool { return s.node.CheckProgress() == nil })
			if err := s.propose("second", 10); err != nil || waited < jump-5*time.Second {
				t.Errorf("%v after a jump of %v: %v", waited, jump, err)
			}
		})
	}
}
