//go:build integration

package sim

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn/internal/testing/check"
	"github.com/firndb/firn/replication/peer/peertest"
	"github.com/firndb/firn/server"
)

// site is all that an operator has: production, and other machines and disks.
type site struct {
	// Set by newSite, then only read.
	seed      uint64
	size      int // of production
	net       *peertest.Sim
	heartbeat time.Duration
	raftLog   server.RaftLog

	// Used only by the operator's goroutine.
	random    *rand.Rand
	members   []*machine // production, as the operator means it
	machines  []*machine // all, running or not
	volumes   []*volume  // all that were not destroyed
	histories int        // how many there have been
	names     int        // how many hosts and ids were made up
	made      []string   // mistakes
	faults    []error
	checked   time.Time // when the ready nodes were last compared

	// What the present mistake excuses.
	hasDestroyed bool // a disk
	mayFork      bool // no node could tell that a majority lacks acknowledged events
	isSplit      bool // two majorities of one history may be running

	// Safe for concurrent use.
	trace   trace
	ledger  ledger
	padding atomic.Int64   // bytes by which clients make their events larger
	running sync.WaitGroup // clients, and nodes that are closed after a crash
}

func newSite(seed uint64) *site {
	random := rand.New(rand.NewPCG(seed, 2))
	s := &site{seed: seed, random: random, net: peertest.NewSim(), size: pick(random, []int{3, 3, 3, 3, 5})}
	s.trace.began = time.Now()
	if os.Getenv("FIRN_SIM_TRACE") != "" {
		s.trace.out = os.Stderr
	}
	s.heartbeat = pick(random, []time.Duration{300 * time.Millisecond, 500 * time.Millisecond, time.Second})
	if random.IntN(2) == 0 { // otherwise stores are not flushed, and no images are sent
		s.raftLog = server.RaftLog{SnapshotBytes: 8 << (10 + random.IntN(3)), TrailingBytes: 4 << (10 + random.IntN(3))}
	}
	s.trace.add("seed %d: %d nodes, heartbeat %v, log %+v", seed, s.size, s.heartbeat, s.raftLog)
	return s
}

// fault records a broken promise, and ends the run.
func (s *site) fault(promise, text string, args ...any) {
	f := &check.Fault{Check: promise, Text: fmt.Sprintf(text, args...)}
	s.trace.add("FAULT: %v", f)
	s.faults = append(s.faults, f)
	panic(errRunEnds)
}

func (s *site) shutDown() {
	s.crash(s.machines...)
	s.running.Wait()
}

func (s *site) newHistory() int {
	s.histories++
	return s.histories
}

// newName returns a host or node id that was never used.
func (s *site) newName(prefix string) string {
	s.names++
	return fmt.Sprint(prefix, s.names)
}

func (s *site) firstMembers() (first []server.Member) {
	for range s.size {
		id := s.newName("n")
		first = append(first, server.Member{ID: id, Peer: id + peerPort})
	}
	return first
}

// minority is the number of production's nodes that may be down.
func (s *site) minority() int { return s.size / 2 }

// shuffled returns production's nodes in a random order.
func (s *site) shuffled() []*machine {
	all := slices.Clone(s.members)
	s.random.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all
}

func (s *site) coin() bool { return s.random.IntN(2) == 0 }

func (s *site) between(least, most time.Duration) time.Duration {
	return least + time.Duration(s.random.Int64N(int64(most-least)))
}

// glance is the interval at which the operator looks at the nodes.
const glance = 250 * time.Millisecond

// await lets time pass until a condition holds, and reports whether it did within the limit.
// Nodes are checked all the while.
func (s *site) await(limit time.Duration, holds func() bool) bool {
	for end := time.Now().Add(limit); !holds(); s.checkNodes() {
		if !time.Now().Before(end) {
			return false
		}
		time.Sleep(min(glance, time.Until(end)))
	}
	return true
}

func (s *site) pass(d time.Duration) { s.await(d, func() bool { return false }) }

// awhile is long enough for elections, for a move to be recorded, and for a refused node to stop.
func (s *site) awhile() { s.pass(s.between(7*time.Second, 12*time.Second)) }

// turmoil is like awhile, with crashes and cut links on the way.
func (s *site) turmoil() {
	for range s.random.IntN(4) {
		s.pass(s.between(0, 3*time.Second))
		up := s.up()
		if len(up) == 0 {
			break
		}
		victim, other := pick(s.random, up), pick(s.random, up)
		if victim == other || s.coin() {
			s.crash(victim)
			s.pass(s.between(0, time.Second))
			s.start(victim)
			continue
		}
		s.trace.add("%v does not reach %v", victim, other)
		s.net.Cut(victim.host, other.host)
		s.pass(s.between(0, 3*time.Second))
		s.net.Heal()
	}
	s.awhile()
}

// up returns the machines that run.
func (s *site) up() []*machine {
	return slices.DeleteFunc(slices.Clone(s.machines), func(m *machine) bool { return m.life == nil })
}

// tidyUp discards all that is not production's, so that the next mistake is excused nothing.
func (s *site) tidyUp() {
	s.crash(without(s.machines, s.members...)...)
	s.machines, s.volumes = slices.Clone(s.members), nil
	for _, m := range s.members {
		m.mayStop = false
		s.volumes = append(s.volumes, m.volume)
	}
	production := s.members[0].volume
	s.ledger.forget(func(a ack) bool {
		return a.history != production.history || s.mayFork && !production.hasApplied(a) && time.Since(a.at) > commitWindow
	})
	s.hasDestroyed, s.mayFork = false, false
}

func without(all []*machine, some ...*machine) []*machine {
	return slices.DeleteFunc(slices.Clone(all), func(m *machine) bool { return slices.Contains(some, m) })
}
