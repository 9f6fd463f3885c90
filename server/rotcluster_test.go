//go:build integration

package server

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/testing/strictfs"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/replication"
	"github.com/firndb/firn/replication/peer/peertest"
)

// TestRotCluster flips bits in the files of one node of three, again and again,
// while it runs or while it is stopped. Each time the node becomes whole by itself:
// nothing of its directory is damaged, it has its vote, and its store is that of the
// others. Meanwhile it answers right or with an error, and the others go on.
//
// FIRN_ROT_CLUSTER is how often.
func TestRotCluster(t *testing.T) {
	t.Parallel()
	synctest.Test(t, testRotCluster)
}

func testRotCluster(t *testing.T) {
	seed := testenv.Seed(t)
	c := newRotCluster(t, rand.New(rand.NewPCG(seed, 0)))
	tally := map[string]int{}
	for round := range testenv.Count(t, "FIRN_ROT_CLUSTER", 1) {
		c.append(20)
		victim := c.seats[c.random.IntN(len(c.seats))]
		var what string
		if c.random.IntN(3) == 0 {
			what = c.rotRunning(victim)
		} else {
			what = c.rotStopped(victim)
		}
		kind, _, _ := strings.Cut(what, ":")
		tally[kind]++
		t.Logf("round %d: %s: %s", round, victim.id, what)
		c.append(5)
		c.mended(victim)
		if t.Failed() {
			t.Fatalf("seed %d, round %d: %s: %s", seed, round, victim.id, what)
		}
	}
	c.compare()
	t.Logf("seed %d: %v", seed, tally)
}

// TestEveryNodeIsDamaged: each of three nodes has lost something else. None has a whole
// store to send, and together they have everything.
func TestEveryNodeIsDamaged(t *testing.T) {
	t.Parallel()
	synctest.Test(t, testEveryNodeIsDamaged)
}

func testEveryNodeIsDamaged(t *testing.T) {
	c := newRotCluster(t, rand.New(rand.NewPCG(testenv.Seed(t), 0)))
	for _, s := range c.seats {
		shut(t, s.node)
	}
	for i, s := range c.seats {
		spoilEvent(t, s.fs, rotNode, 30+60*i) // of layer i
		s.start()
	}
	for _, s := range c.seats {
		s.scrub()
	}
	for _, s := range c.seats {
		c.mended(s)
	}
	c.append(5)
	c.compare()
}

// rotCluster is three nodes in this process, and what was appended to them.
type rotCluster struct {
	t      testing.TB
	random *rand.Rand
	sim    *peertest.Sim
	seats  []*rotSeat
	count  int // of the events that were acknowledged
}

type rotSeat struct {
	c    *rotCluster
	id   string
	fs   *vfs.MemFS
	node *Node
}

func newRotCluster(t testing.TB, random *rand.Rand) *rotCluster {
	t.Helper()
	c := &rotCluster{t: t, random: random, sim: peertest.NewSim()}
	for i := range 3 {
		c.seats = append(c.seats, &rotSeat{c: c, id: fmt.Sprint("n", i+1), fs: vfs.NewCrashableMem()})
	}
	for _, s := range c.seats {
		s.start()
	}
	t.Cleanup(func() {
		for _, s := range c.seats {
			shut(t, s.node)
		}
	})
	c.append(200)
	c.compare() // two nodes suffice for the appends, and the third may still be catching up
	return c
}

// start starts the node. It must start, whatever its disk holds.
func (s *rotSeat) start() {
	s.c.t.Helper()
	config := Config{
		ID: s.id, Dir: rotNode,
		Listen: Addresses{Peer: s.id + ":7410"}, Advertise: Addresses{Peer: s.id + ":7410"},
		CacheBytes: 16 << 20, Heartbeat: 300 * time.Millisecond, Logger: slog.New(slog.DiscardHandler), DiskReserve: 1,
		RaftLog: RaftLog{SnapshotBytes: 64 << 10, TrailingBytes: 64 << 10},
	}
	if os.Getenv("FIRN_TEST_LOG") != "" {
		config.Logger = slog.New(slog.NewTextHandler(os.Stderr, nil))
	}
	for _, other := range s.c.seats {
		config.Bootstrap = append(config.Bootstrap, Member{other.id, other.id + ":7410"})
	}
	host := s.c.sim.Host(s.id)
	n, err := start(config, Surroundings{FS: strictfs.Wrap(s.fs), Peers: host, Clients: host, Store: engine.Settings{LayerEvents: 60}, LogFile: 64 << 10})
	if err != nil {
		s.c.t.Fatalf("%s does not start: %v", s.id, err)
	}
	s.node = n
}

// leader is the node that takes appends.
func (c *rotCluster) leader() *Node {
	c.t.Helper()
	var leader *Node
	testenv.AwaitSuccess(c.t, "a leader", func() error {
		for _, s := range c.seats {
			if r, err := s.node.current(); err == nil && r.raft.Status().Leader == s.id {
				leader = s.node
				return nil
			}
		}
		return errors.New("there is none")
	})
	return leader
}

// append appends events of which each says which one it is.
func (c *rotCluster) append(n int) {
	c.t.Helper()
	for range n {
		d := bulky(c.count)
		testenv.AwaitSuccess(c.t, "an append", func() error {
			_, err := c.leader().Store().Append(c.t.Context(), firn.To(rotStream(c.count), firn.Any, d))
			return err
		})
		c.count++
	}
}

func rotStream(i int) string { return fmt.Sprintf("s-%d", i%5) }

// flips flips up to three bits of the node's files, and says where.
func (s *rotSeat) flips(all files) string {
	random := s.c.random
	r := newRot(all, map[string][]bool{})
	var where []string
	count := 1 + random.IntN(3)
	for range count {
		f := r.choose(random)
		if count > 1 && slices.Contains([]string{"tail", "flushed", identityFile, identityCopy}, path.Base(f.name)) {
			continue // what stands for another file does so while that is the one that is damaged
		}
		b := slices.Clone(all[f.name])
		b[f.at] ^= 1 << f.bit
		all[f.name] = b
		overwrite(s.c.t, s.fs, f.name, b[f.at:f.at+1], int64(f.at)) // a running node may be writing to the rest
		where = append(where, fmt.Sprintf("bit %d of byte %d of %d of %s", f.bit, f.at, len(b), f.name))
	}
	return strings.Join(where, ", ")
}

// rotStopped flips bits while the node is stopped.
func (c *rotCluster) rotStopped(s *rotSeat) string {
	how := "stopped"
	if c.random.IntN(2) == 0 {
		how = "killed"
		left := s.fs.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 100, RNG: c.random})
		shut(c.t, s.node)
		s.fs = left
	} else {
		shut(c.t, s.node)
	}
	what := s.flips(snapshotOf(c.t, s.fs, rotNode))
	s.start()
	if c.random.IntN(2) == 0 {
		s.scrub() // perhaps of an empty store that stands in for the damaged one
	}
	return how + ": " + what
}

// rotRunning flips bits under a running node, which then reads all of its data.
func (c *rotCluster) rotRunning(s *rotSeat) string {
	all := snapshotOf(c.t, s.fs, rotNode)
	for name := range all {
		if kindOf(name) != "engine/data table" && kindOf(name) != "raft/ segment" { // the rest is read at a start
			delete(all, name)
		}
	}
	if len(all) == 0 {
		return "running: no table yet"
	}
	what := s.flips(all)
	s.scrub()
	return "running: " + what
}

func (s *rotSeat) scrub() {
	if err := s.node.scrubOnce(s.node.ctx); err != nil {
		s.c.t.Logf("%s: scrub: %v", s.id, err)
	}
}

// mended waits until the node is a full member again, also after it has read what
// nobody had come upon, and then looks at its directory.
func (c *rotCluster) mended(s *rotSeat) {
	c.t.Helper()
	c.whole(s)
	s.scrub()
	c.whole(s)
	shut(c.t, s.node)
	if report, err := verifyDir(c.t.Context(), s.fs, rotNode, nil); err != nil || len(report.Faults) > 0 {
		c.t.Errorf("%s is still damaged: %v, %v", s.id, err, report.Faults)
	}
	s.start()
}

func (c *rotCluster) whole(s *rotSeat) {
	c.t.Helper()
	testenv.AwaitSuccess(c.t, s.id+" is whole", func() error {
		c.answersRight(s)
		if err := s.node.Err(); err != nil {
			c.t.Fatalf("%s has ended: %v", s.id, err)
		}
		if err := s.node.Damage(); err != nil {
			return err
		}
		r, err := c.leader().current()
		if err != nil {
			return err
		}
		for _, m := range r.raft.Status().Nodes {
			if m.ID == s.id && (m.Role != replication.RoleVoter || !m.Up || m.Lag > 0 || m.Damage != "") {
				return fmt.Errorf("%+v", m)
			}
		}
		return s.node.Ready(c.t.Context())
	})
}

// answersRight reads at the node itself. It may be behind, and it may refuse; what
// it says is what was appended.
func (c *rotCluster) answersRight(s *rotSeat) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), time.Minute)
	defer cancel()
	at := 0
	for e, err := range s.node.Store().Read(ctx, firn.Query{All: true, Consistency: firn.Consistency{Local: true}}) {
		if err != nil {
			if !damagedOrGone(err) {
				c.t.Errorf("%s: a local read: %v", s.id, err)
			}
			return
		}
		if want := bulky(at); e.ID != want.ID || e.Stream != rotStream(at) || string(e.Data) != string(want.Data) {
			c.t.Errorf("%s: event %d is %v of %s", s.id, at, e.ID, e.Stream)
			return
		}
		at++
	}
}

// compare holds the nodes against each other and against what was appended.
func (c *rotCluster) compare() {
	c.t.Helper()
	testenv.AwaitSuccess(c.t, "the same on all nodes", func() error {
		index, hash := c.seats[0].node.Chain()
		for _, s := range c.seats[1:] {
			if i, h := s.node.Chain(); i != index || h != hash {
				return fmt.Errorf("%s is at %d (%016x), %s at %d (%016x)", c.seats[0].id, index, hash, s.id, i, h)
			}
		}
		return nil
	})
	for _, s := range c.seats {
		count := 0
		for _, err := range s.node.Store().Read(c.t.Context(), firn.Query{All: true, Consistency: firn.Consistency{Local: true}}) {
			if err != nil {
				c.t.Fatalf("%s: %v", s.id, err)
			}
			count++
		}
		if count != c.count {
			c.t.Errorf("%s has %d events, %d were acknowledged", s.id, count, c.count)
		}
	}
}
