package sim

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/testing/strictfs"
	"github.com/firndb/firn/server"
)

// seat is where one node runs, life after life. Its disk outlives it.
type seat struct {
	c     *cluster
	id    string
	first bool // one of the cluster's first nodes

	// turn is held while a life begins or ends. It is a channel: in a bubble,
	// time stands still for whoever waits for a mutex.
	turn chan struct{}

	disk  *disk // owned by who has turn
	over  bool  // the same; there are no further lives
	now   atomic.Pointer[life]
	ahead atomic.Int64 // of its clock, ns
	write gate         // what writes to its log
	store gate         // Raft, when it stores entries
	apply gate

	excused  atomic.Int64 // until when (in ns of the run) the node may give up: it was hurt so
	failures atomic.Int64 // that were not excused
}

// life is a node from its start to its end.
type life struct {
	node   *server.Node
	ctx    context.Context // ends when the node is gone for its callers
	cancel context.CancelFunc
}

// gate holds those who come while it is closed, and slows down others.
type gate struct {
	mu     sync.Mutex
	opened chan struct{} // nil: open
	slow   atomic.Int64  // what it takes longer, ns
	met    atomic.Int64  // how many it has held or slowed down
}

func (g *gate) shut() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.opened == nil {
		g.opened = make(chan struct{})
	}
}

func (g *gate) open() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.opened != nil {
		close(g.opened)
		g.opened = nil
	}
}

func (g *gate) pass() {
	if d := time.Duration(g.slow.Load()); d > 0 {
		g.met.Add(1)
		time.Sleep(d)
	}
	g.mu.Lock()
	opened := g.opened
	g.mu.Unlock()
	if opened != nil {
		g.met.Add(1)
		<-opened
	}
}

func (s *seat) address() string { return s.id + ":7400" }

// start begins a life. An error is a fault of the store's, unless the disk was
// made to fail.
func (s *seat) start() error {
	s.turn <- struct{}{}
	defer func() { <-s.turn }()
	if s.over || s.now.Load() != nil {
		return nil
	}
	l := new(life)
	l.ctx, l.cancel = context.WithCancel(context.Background())
	host := s.c.net.Host(s.id)
	config := server.Config{
		ID: s.id, Dir: dataDir, Insecure: true,
		Listen:     server.Addresses{Client: s.address(), Peer: s.id + ":7410"},
		CacheBytes: 8 << 20, DiskReserve: diskReserve, DiskFree: s.disk.free,
		Heartbeat: s.c.heartbeat, RaftLog: s.c.raftLog,
		Scavenge: server.Scavenge{Off: true}, // the checker looks at everything
		Logger:   slog.New(logTo{trace: &s.c.trace, node: s.id}),
		OnFatal:  func(err error) { go s.failed(l, err) },
	}
	if s.first {
		config.Bootstrap = s.c.bootstrap
	} else {
		config.Join = s.c.nodes()[0].address()
	}
	if s.c.rotten.Load() == s { // a week has passed, say
		config.Scrub = server.Scrub{Rate: 1 << 40, First: scrubAfter}
	}
	in := server.Surroundings{
		FS: strictfs.Wrap(s.disk), Peers: host, Clients: host, Store: engine.Settings{LayerEvents: s.c.layerEvents}, LogFile: 64 << 10,
		Now:         func() time.Time { return time.Now().Add(time.Duration(s.ahead.Load())) },
		BeforeWrite: s.write.pass, BeforeStore: s.store.pass, BeforeApply: s.apply.pass,
	}
	if s.c.archive != nil {
		s.c.archive.configure(l, &config, &in)
	}
	node, err := server.StartIn(config, in)
	if err != nil {
		l.cancel()
		return fmt.Errorf("node %s does not start: %w", s.id, err)
	}
	l.node = node
	s.now.Store(l)
	select {
	case <-node.Failed(): // before anybody knew that it lives
		go s.failed(l, node.Err())
	default:
	}
	return nil
}

// unharm takes back what was done to the node.
func (s *seat) unharm() {
	s.write.slow.Store(0)
	s.apply.slow.Store(0)
	s.write.open()
	s.store.open()
	s.apply.open()
	s.ahead.Store(0)
	s.disk.left.Store(diskBytes)
	s.disk.full.Store(false)
}

// stop ends a life cleanly. It was the last one, whoever is about to begin
// another.
func (s *seat) stop() {
	s.turn <- struct{}{}
	defer func() { <-s.turn }()
	s.over = true
	l := s.now.Load()
	if l == nil {
		return
	}
	if err := l.node.Close(); err != nil {
		s.c.trace.add("%s closed: %v", s.id, err)
	}
	s.now.Store(nil)
	l.cancel()
}

// crash ends a life as a power cut does. First its callers and the network lose
// it, so that nothing it does from then on is seen; then the disk keeps what was
// synced, and so many percent of the rest.
func (s *seat) crash(kept int, random *rand.Rand) bool {
	return s.lose(func(d *disk) *disk { return d.crash(kept, random) })
}

// lose ends a life like that, and says what is left of the disk.
func (s *seat) lose(left func(*disk) *disk) bool {
	s.turn <- struct{}{}
	defer func() { <-s.turn }()
	l := s.now.Load()
	if l == nil {
		return false
	}
	s.now.Store(nil)
	l.cancel()
	s.c.net.Crash(s.id)
	s.disk = left(s.disk)
	s.unharm()
	s.c.closing.Go(func() { _ = l.node.Close() }) // what it still writes goes to the lost disk
	return true
}

// failed ends the life of a node that says that it cannot go on, as its
// operating system would, and begins another.
func (s *seat) failed(l *life, err error) {
	s.c.trace.add("%s has failed: %v", s.id, err)
	excused := time.Since(s.c.trace.began) < time.Duration(s.excused.Load()) || strings.Contains(err.Error(), cutShort)
	if !excused || strings.Contains(err.Error(), storeDamaged) {
		s.c.fault(Node, "%s has failed, and nothing was done to it: %v", s.id, err)
		s.failures.Add(1)
	}
	if s.now.Load() != l || s.c.over.Err() != nil {
		return
	}
	s.c.closing.Go(func() {
		if s.crash(100, rand.New(rand.NewPCG(1, 1))) && s.failures.Load() <= restartsMax {
			s.c.wait(time.Second)
			s.again()
		}
	})
}

// restartsMax ends the loop of a node that fails at each start. The history has failed by then, and
// each life keeps a copy of the disk in memory.
const restartsMax = 3

// cutShort is what a leader says that ends because a transfer of its leadership,
// which it may have begun by itself, was cut short by something else: the library
// would refuse for ever (see package replication).
const cutShort = "because a transfer of leadership did not end"

// storeDamaged is what no node ends for that is not alone: others have what it has
// lost, and at its next start it would meet the damage again.
const storeDamaged = "the store's files are corrupt"

// again starts a node whose life has ended.
func (s *seat) again() {
	for s.c.over.Err() == nil {
		err := s.start()
		if err == nil {
			return
		}
		s.c.trace.add("%v", err)
		if time.Since(s.c.trace.began) > time.Duration(s.excused.Load()) {
			s.c.fault(Node, "%v", err)
			return
		}
		s.c.wait(time.Second)
	}
}

// excuse lets the node give up from now on for so long.
func (s *seat) excuse(d time.Duration) {
	until := int64(time.Since(s.c.trace.began) + d)
	for before := s.excused.Load(); until > before && !s.excused.CompareAndSwap(before, until); {
		before = s.excused.Load()
	}
}

var (
	errDown = firn.Errorf(firn.ErrUnavailable, "the node is down; nothing was done")
	errGone = firn.Errorf(firn.ErrUnknown, "the node went down while the call was under way")
)

// call makes a call at the node's own store. What the node says after it has
// crashed, nobody hears.
func (s *seat) call(ctx context.Context, do func(context.Context, server.Store) error) error {
	return s.callLife(ctx, func(ctx context.Context, l *life) error { return do(ctx, l.node.Store()) })
}

// callLife is like call, for a caller that hears answers on the way. It must look at the life's own
// context, because the other one ends a moment after the crash.
func (s *seat) callLife(ctx context.Context, do func(context.Context, *life) error) error {
	l := s.now.Load()
	if l == nil {
		return errDown
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stop := context.AfterFunc(l.ctx, cancel)
	defer stop()
	err := do(ctx, l)
	if l.ctx.Err() != nil {
		return errGone
	}
	return tooLong(err)
}

// head returns the node's head, and asks until it answers or ctx ends. A leader that
// finds damage just then hands over, and whoever has asked it must ask again.
func (s *seat) head(ctx context.Context, at firn.Consistency) (head firn.Position, err error) {
	for {
		try, done := context.WithTimeout(ctx, 5*time.Second)
		err = s.call(try, func(ctx context.Context, db server.Store) (err error) {
			head, _, err = db.Head(ctx, at)
			return err
		})
		done()
		if err == nil || sleep.For(ctx, 50*time.Millisecond) != nil {
			return head, err
		}
	}
}

// tooLong gives a context's own error a kind.
func tooLong(err error) error {
	if errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) {
		return firn.Errorf(firn.ErrTimeout, "the caller's time ran out, and nothing was done: %v", err)
	}
	return err
}
