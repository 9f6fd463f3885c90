//go:build integration

package replication_test

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/replication"
)

// gate blocks whoever passes while it is shut.
type gate struct {
	mu   sync.Mutex
	wait chan struct{}
}

func (g *gate) pass() {
	g.mu.Lock()
	wait := g.wait
	g.mu.Unlock()
	if wait != nil {
		<-wait
	}
}

func (g *gate) shut() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.wait = make(chan struct{})
}

func (g *gate) open() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.wait != nil {
		close(g.wait)
		g.wait = nil
	}
}

// faulty is a log whose writes hang, take their time, or fail.
type faulty struct {
	raft.LogStore
	gate gate
	fail atomic.Bool
	ends atomic.Pointer[func()] // instead of a write
	slow func(bytes int) time.Duration
}

func (f *faulty) StoreLog(entry *raft.Log) error { return f.StoreLogs([]*raft.Log{entry}) }

func (f *faulty) StoreLogs(entries []*raft.Log) error {
	f.gate.pass()
	if ends := f.ends.Load(); ends != nil {
		(*ends)()
	}
	if f.fail.Load() {
		return errors.New("injected: no space left on device")
	}
	if f.slow != nil {
		bytes := 0
		for _, e := range entries {
			bytes += len(e.Data)
		}
		time.Sleep(f.slow(bytes))
	}
	return f.LogStore.StoreLogs(entries)
}

// faultyCluster has a faulty log under every node, which are three or those named.
func faultyCluster(t *testing.T, change func(*replication.TestRules), names ...string) (*cluster, map[string]*faulty) {
	if len(names) == 0 {
		names = []string{"n1", "n2", "n3"}
	}
	c := newCluster(t, names...)
	logs := map[string]*faulty{}
	for name, s := range c.seats {
		logs[name] = new(faulty)
		s.rules = replication.NewRules(func(r *replication.TestRules) {
			r.WrapLog = func(l raft.LogStore) raft.LogStore {
				logs[name].LogStore = l
				return logs[name]
			}
			change(r)
		})
	}
	return c, logs
}

// The leader's disk hangs. Its heartbeats leave all the same, so nobody else
// is elected, and nothing is written any more, unless somebody watches.
func TestLeaderDiskHangs(t *testing.T) {
	t.Parallel()
	for _, upstream := range []bool{true, false} {
		t.Run(fmt.Sprint("upstream=", upstream), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, logs := faultyCluster(t, func(r *replication.TestRules) { r.NoWatchdogs = upstream })
				c.start()
				old := c.write("before")
				time.Sleep(5 * time.Second) // what a new leader proposes itself is done: else it may hang, and the append wait behind it
				logs[old.id].gate.shut()
				defer logs[old.id].gate.open()
				answer := make(chan error, 1)
				go func() { answer <- old.propose("into the hanging disk", 10) }()
				rest := without(c.names, old.id)
				if upstream {
					time.Sleep(time.Minute)
					for _, name := range rest {
						if node, _ := c.seats[name].now(); node.Raft().State() == raft.Leader {
							t.Errorf("%s was elected; the watchdog is not needed any more", name)
						}
					}
					if err := <-answer; !errors.Is(err, firn.ErrUnknown) {
						t.Errorf("the append ended with: %v", err)
					}
					return
				}
				start := time.Now()
				c.write("after", rest...)
				if took := time.Since(start); took > 5*time.Second {
					t.Errorf("failover took %v, want less than 5 s", took)
				}
				c.await("it ends", 5*time.Second, func() bool { return old.failure() != nil })
				if err := old.failure(); !errors.Is(err, firn.ErrUnavailable) {
					t.Errorf("%s failed with: %v", old.id, err)
				}
				if err := <-answer; !errors.Is(err, firn.ErrUnknown) {
					t.Errorf("the append ended with: %v", err)
				}
				if err := old.propose("too late", 10); !errors.Is(err, firn.ErrUnavailable) {
					t.Errorf("an append at the node that failed: %v", err)
				}
			})
		})
	}
}

// The log fails while Raft writes its term, or reads, and that ends Raft's own
// goroutine. Who appends then gets an answer before the own time runs out. It is no
// bubble, since Raft never answers the one who waits on behalf of the caller.
func TestRaftEnds(t *testing.T) {
	t.Parallel()
	c, logs := faultyCluster(t, func(*replication.TestRules) {}, "alone")
	c.start()
	s := c.write("before")
	ends := func() {
		s.broken.Store(true)
		err := s.log.SetUint64([]byte("CurrentTerm"), 1<<40)
		t.Errorf("Raft goes on after its term was not written: %v", err)
	}
	logs[s.id].ends.Store(&ends)
	for _, text := range []string{"on its way", "afterwards"} {
		err := s.propose(text, 10)
		refused := text == "afterwards" && errors.Is(err, firn.ErrUnavailable) // where the node has seen by then that its log is broken
		if !refused && !errors.Is(err, firn.ErrUnknown) || strings.Contains(err.Error(), "the request ended") || strings.Contains(err.Error(), "the request timed out") {
			t.Errorf("the append %q ended with: %v", text, err)
		}
	}
}

// The leader's apply hangs: the log grows and nobody is answered.
func TestLeaderApplyHangs(t *testing.T) {
	for _, upstream := range []bool{true, false} {
		t.Run(fmt.Sprint("upstream=", upstream), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, _ := faultyCluster(t, func(r *replication.TestRules) { r.NoWatchdogs = upstream })
				c.start()
				old := c.write("before")
				var g gate
				_, machine := old.now()
				machine.SetHold(g.pass)
				g.shut()
				defer g.open()
				go old.propose("into the hanging machine", 10)
				rest := without(c.names, old.id)
				if upstream {
					time.Sleep(time.Minute)
					if node, _ := old.now(); node.Raft().State() != raft.Leader {
						t.Error("it does not lead any more; the watchdog is not needed any more")
					}
					return
				}
				start := time.Now()
				c.write("after", rest...)
				if took := time.Since(start); took > 5*time.Second {
					t.Errorf("failover took %v, want less than 5 s", took)
				}
				c.await("it ends", 5*time.Second, func() bool { return old.failure() != nil })
				if err := old.failure(); !errors.Is(err, firn.ErrUnavailable) {
					t.Errorf("%s failed with: %v", old.id, err)
				}
			})
		})
	}
}

// A leader's disk stands still for so long that another node is elected, and
// then goes on: the old leader follows, and has not ended.
func TestLeaderDiskStallsForAWhile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, logs := faultyCluster(t, func(*replication.TestRules) {})
		for _, s := range c.seats {
			s.adjust = func(o *replication.Options) { o.Timing.Stall = 20 * time.Second }
		}
		c.start()
		old := c.write("before")
		logs[old.id].gate.shut()
		go old.propose("into the stalled disk", 10)
		time.Sleep(19 * time.Second)
		logs[old.id].gate.open()
		c.write("after", without(c.names, old.id)...)
		node, _ := old.now()
		c.await("the old leader follows", 2*time.Second, func() bool { return node.Raft().State() == raft.Follower })
		time.Sleep(2 * time.Second)
		if err := old.failure(); err != nil {
			t.Errorf("%s has ended: %v", old.id, err)
		}
		_, leader := c.leader().now()
		c.agree(leader.Texts())
	})
}

// A write to the log fails: the node takes no part any more, at once.
func TestDiskFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, logs := faultyCluster(t, func(*replication.TestRules) {})
		c.start()
		old := c.write("before")
		logs[old.id].fail.Store(true)
		// A write of Raft's own may come first: then the append is refused.
		if err := old.propose("into the failing disk", 10); !errors.Is(err, firn.ErrUnknown) && !errors.Is(err, firn.ErrUnavailable) {
			t.Errorf("the append ended with: %v", err)
		}
		c.await("it fails", time.Second, func() bool { return old.failure() != nil })
		c.write("after", without(c.names, old.id)...)
	})
}

// A follower's log fails for some moments under load. With a second request
// under way, the library never sends it anything any more.
func TestFollowerDiskFailsBriefly(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		if cutOff(t, false) {
			t.Error("the follower is cut off")
		}
	})
}

// The library's own behaviour leaves goroutines that never end, so it is shown
// outside a bubble.
func TestFollowerDiskFailsBrieflyUpstream(t *testing.T) {
	t.Parallel()
	for range 30 {
		if cutOff(t, true) {
			return
		}
	}
	t.Error("the follower was never cut off; pipelining could be allowed")
}

func cutOff(t *testing.T, pipelining bool) bool {
	c, logs := faultyCluster(t, func(r *replication.TestRules) { r.NoWatchdogs, r.Pipelining = true, pipelining })
	for _, l := range logs {
		l.slow = func(int) time.Duration { return 100 * time.Microsecond }
	}
	c.start()
	leader := c.write("before")
	c.agree([]string{"before"})
	follower := c.seats[without(c.names, leader.id)[0]]
	c.sim.Delay(leader.id, follower.id, 500*time.Microsecond)
	c.sim.Delay(follower.id, leader.id, 500*time.Microsecond)
	var stop atomic.Bool
	var writers sync.WaitGroup
	for range 2 {
		writers.Go(func() {
			for !stop.Load() {
				_ = leader.propose("load", 10)
			}
		})
	}
	time.Sleep(100 * time.Millisecond)
	for range 10 {
		logs[follower.id].fail.Store(true)
		time.Sleep(3 * time.Millisecond)
		logs[follower.id].fail.Store(false)
		time.Sleep(20 * time.Millisecond)
	}
	time.Sleep(300 * time.Millisecond)
	node, _ := follower.now()
	before := node.Raft().LastIndex()
	time.Sleep(500 * time.Millisecond)
	stuck := node.Raft().LastIndex() == before
	stop.Store(true)
	writers.Wait()
	return stuck
}

// The first proposal of the identity is still on its way when the leader gives it up.
func TestFoundedOnceOnSlowDisk(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, logs := faultyCluster(t, func(*replication.TestRules) {}, "n1")
		s := c.seats["n1"]
		s.adjust = func(o *replication.Options) { o.Timing.Heartbeat = 100 * time.Millisecond }
		logs["n1"].slow = func(int) time.Duration { return time.Second }
		c.start()
		var cluster, history firn.ID
		c.await("an identity", time.Minute, func() bool {
			cluster, history = s.machine.Identity()
			return !cluster.IsZero()
		})
		time.Sleep(10 * time.Second)
		if other, its := s.machine.Identity(); other != cluster || its != history {
			t.Errorf("cluster %v with history %v has become %v with %v", cluster, history, firn.ID(other), firn.ID(its))
		}
	})
}
