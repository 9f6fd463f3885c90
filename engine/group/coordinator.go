package group

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/archivewait"
	"github.com/firndb/firn/internal/testclock"
)

// Log gives access to the Raft log on the leader.
type Log interface {
	// Propose waits until an item is applied, and returns its result; see
	// replication.Node.
	Propose(ctx context.Context, item []byte) (command.Result, error)
}

// Options configure a coordinator. All fields must be set.
type Options struct {
	Engine  *engine.Engine
	Log     Log
	Group   firn.Group // see WithDefaults
	Created firn.Position
	Epoch   uint64 // identifies the leadership: the Raft term
	Now     func() time.Time
	Logger  *slog.Logger

	Inherited bool // an earlier leader may have delivered its events; see pace.go

	TestClock *testclock.Clock // the clock behind Now, if it is one; else nil

	WithDeleted bool // soft-deleted and expired events are delivered until a scavenge

	// IsCurrent reports whether a group still selects what its definition does, see [SameSelection]. The coordinator passes no
	// events while it does not, and waits for [Coordinator.Update]. It may be nil.
	IsCurrent func(*firn.Group) bool

	// Bypasses has the last word on an event whose stored type is among the group's BypassTypes: an
	// upcaster may rename only some of a type's events. It may be nil.
	Bypasses func(context.Context, record.Stored) (bool, error)

	// Counting has an element for each coordinator that counts its lag in the background, so its
	// capacity limits their number. Sampling is the same for samples. Both may be nil.
	Counting, Sampling chan struct{}
}

// Coordinator delivers a group's events to its consumers while this node is the
// leader. Its methods are safe for concurrent use.
//
// A group's progress is replicated: [engine.GroupProgress] and its asides. A coordinator loads it,
// and changes it only in steps ([command.Settle]), which it proposes one at a time. Answers that
// arrive during a step go into the next one, so a busy group batches without a timer. Steps are
// numbered, and Apply refuses one that does not follow the last. So after any failed step, whose
// outcome may be unknown, the coordinator can safely load the progress again. Deliveries and their
// leases are only in memory. Each load makes them void, and delivers again what was not settled.
//
// The loop reads the events that the group follows, in order: the flow. In an ordered group, the
// events of one stream form a lane, of which only the first is delivered. An event that is parked,
// or must be delivered later, is set aside. In an ordered group the aside then holds its whole
// stream: the flow skips the stream's further events. When the aside is due, the stream catches up:
// its events are read from the aside to the present position of the flow. Then the aside is removed,
// and the stream is part of the flow again. So a failing stream never stops the flow, and the window
// limits the memory.
//
// Two invariants keep events from being lost. Each selected event up to the stored position is
// settled, passed, listed as open, set aside, or held by an aside of its stream. And an answer is
// confirmed only after its step is applied. The stored position may trail what was read; see
// checkpoint.go.
//
// One goroutine, the loop, reads, decides and proposes. It shares three things with the consumers,
// under mu: what can be delivered, what is delivered, and the answers. After each round it publishes
// a copy of its progress, the view. Reports use the view, the deliveries and the engine, never the
// loop's fields. Further goroutines propose the step, and make slow counts for the lag. All of them end
// with Stop. At the head, the loop sleeps through the appends that it does not select; see [view.advance].
type Coordinator struct {
	// Set by Start, then only read.
	o       Options
	name    string
	reader  reader
	clock   clock
	ctx     context.Context // ends with Stop
	cancel  context.CancelFunc
	running sync.WaitGroup
	wake    chan struct{} // wakes the loop after a change
	ops     chan *operation
	landed  chan error    // result of the step in flight
	ended   chan struct{} // closed when over is set

	// Used only by the loop.
	loaded    bool
	progress  engine.GroupProgress // after the last step that is known to be applied
	counts    command.Counts       // after the newest step
	missed    uint64               // hidden events that were passed, including those of the next step
	reviewAt  time.Time            // of the next review; zero: none is needed
	follower  *engine.Follower
	followed  firn.Group    // the settings with which it was made
	through   firn.Position // the flow was read up to here
	reach     firn.Position // the highest position that was settled without being in the flow
	atHead    bool
	fullSince time.Time // since when there has been no space for more of the flow; zero: there is space
	flow      []*item   // in order of position, neither set aside nor done
	lanes     map[string]*lane
	active    map[*lane]struct{}  // lanes that catch up
	overflows bool                // some lane may have overflow set
	alone     map[asideKey]*item  // asides in memory that hold no stream
	held      map[string]struct{} // streams that the step in flight sets aside
	erasures  []*item             // first in their lanes, and waiting for the erased stream
	stale     []command.Aside
	dueAt     time.Time     // when to look for asides that are due; zero: never
	moreDue   bool          // there was no space for some that are due
	probeAt   time.Time     // while disks are full: when to try whether a step is stored
	firstDue  firn.Position // position of the first aside in state due; 0: there is none
	next      *flight       // the step that is being built
	flight    *flight
	queues    streamQueues
	bypass    bypassSearch
	stepTurn  int // which kind of step is tried first; see proposeNext

	openStreams openStreams

	// Of the reads that wait for the archive; see archive.go.
	loadRetry, flowRetry, asidesRetry, bypassRetry, reasonRetry archivewait.Retry
	archiveErr                                                  error // the last one, while a read is to be repeated

	selection    *firn.Group // the settings at the last load; they do not change
	visibleRead  uint64      // selected events that were visible when the flow read them
	waitingEdits uint64      // grows whenever the events that wait for parked ones may have changed

	stepFailed bool // the previous step has failed

	urgentStored int // of the urgent answers, those whose step is applied

	mu        sync.Mutex
	group     firn.Group
	anew      bool  // the state in memory must be loaded again, because its order or its filter is wrong
	over      error // set when the coordinator has ended
	failure   error // of the loop's last round
	fetchErr  error // of the last fetch for a consumer
	fetchedAt time.Time
	ready     queue
	bytes     int // size of the records in memory
	delivered map[uint64]*item
	number    uint64 // of the last delivery
	leaseAt   time.Time
	answered  []*item
	urgent    int  // answers that stop deliveries; see noPause
	taking    bool // the loop is taking answers out of answered
	full      bool // no answer can be stored, because disks are full
	consumers map[*Consumer]struct{}
	joined    uint64      // consumers so far
	turn      uint64      // the joined of the consumer that got the last delivery
	slots     []slot      // of a pinned group
	waiting   []*Consumer // in the order in which they began to wait for a delivery
	view      view
	changed   chan struct{} // closed when view.passed changes; nil if nobody waits
	rates     rates
	pace      pace
	lag       lagMeter

	filterEnd      firn.Position // the head when the follower's filter was replaced; 0: it was not
	newBypassTypes bool          // the loop has yet to search for them
	checkpoint     *call         // requested, and not yet part of a step
}

// Start starts to coordinate a group, based on what the engine has applied. The
// caller must make sure that this includes everything that earlier leaders have
// acknowledged, and [command.VersionMin].
func Start(o Options) *Coordinator {
	c := &Coordinator{
		o: o, name: o.Group.Name, group: o.Group, clock: clock{o.Now, o.TestClock},
		reader: reader{engine: o.Engine, group: o.Group.Name, now: o.Now, withDeleted: o.WithDeleted},
		wake:   make(chan struct{}, 1), ops: make(chan *operation), landed: make(chan error, 1),
		ended:     make(chan struct{}),
		consumers: make(map[*Consumer]struct{}),
		// Numbers are never reused, even by another coordinator in the same epoch.
		number: uint64(max(0, o.Now().UnixMicro())),
	}
	c.reader.skipsHidden.Store(o.Group.SkipHidden)
	c.pace.orphans = make(map[uint64]time.Time)
	if o.Inherited {
		head, _ := o.Engine.Head()
		c.pace.inherit(&o.Group, head, &c.clock)
	}
	c.next = c.newFlight()
	c.ctx, c.cancel = context.WithCancel(context.Background())
	c.rates.began = o.Now()
	c.lag = lagMeter{reader: &c.reader, clock: c.clock, began: c.rates.began, countTurns: o.Counting, sampleTurns: o.Sampling, mu: &c.mu, view: &c.view}
	c.lag.spawn = func(work func(context.Context)) {
		if c.over == nil {
			c.running.Go(func() { work(c.ctx) })
		}
	}
	c.running.Go(c.run)
	return c
}

// Stop ends the coordinator. All waiting calls of its consumers return err.
// Stop returns when all of the coordinator's goroutines have ended.
func (c *Coordinator) Stop(err error) {
	c.mu.Lock()
	if c.over == nil {
		c.over = err
		close(c.ended)
	}
	c.mu.Unlock()
	c.cancel()
	c.running.Wait()
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, call := range c.next.calls {
		call.finish(c.over)
	}
	for _, it := range c.answered {
		it.answer.call.finish(c.over)
	}
	c.answered = nil
}

// Update changes the group's settings. If it selects other events, all deliveries become void, and the
// group reads again what follows its checkpoint.
func (c *Coordinator) Update(g firn.Group) {
	c.mu.Lock()
	if c.filterEnd == 0 && !SameSelection(&c.group, &g) {
		c.filterEnd, _ = c.o.Engine.Head()
	}
	reordered := c.group.Unordered != g.Unordered || c.group.Strategy != g.Strategy
	c.anew = c.anew || reordered || !SameSelection(&c.group, &g)
	if !slices.Equal(c.group.BypassTypes, g.BypassTypes) {
		c.newBypassTypes, c.view.known = true, false
	}
	c.reader.skipsHidden.Store(g.SkipHidden)
	c.group = g
	c.dispatch()
	c.mu.Unlock()
	c.poke()
}

func (c *Coordinator) poke() {
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

func (c *Coordinator) settings() firn.Group {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.group
}

// Pauses of an idle coordinator, and after an error.
const (
	idlePause    = 10 * time.Second
	troublePause = 100 * time.Millisecond
)

// run is the loop. All other code gives it work and wakes it with poke.
func (c *Coordinator) run() {
	defer c.closeFollower()
	for c.ctx.Err() == nil {
		if !c.loaded && c.flight != nil {
			c.await(true) // so that load reads its effect
			continue
		}
		c.passQuiet() // load stores the position before it reads with a new filter
		c.takeBypassTypes()
		err := c.withArchive(&c.loadRetry, c.load)
		if err == nil && !c.loaded {
			c.publishFailure(nil)
			c.await(true)
			continue
		}
		busy := false
		if err == nil {
			c.expire()
			c.takeCheckpoint()
			err = c.withArchive(&c.flowRetry, func(ctx context.Context) (err error) {
				busy, err = c.readFlow(ctx)
				return err
			})
		}
		if err == nil {
			err = c.review()
		}
		if err == nil && c.flight != nil {
			c.gather()
		}
		if err == nil && c.flight == nil {
			if err = c.withArchive(&c.asidesRetry, c.readAsides); err == nil {
				err = c.proposeNext()
			}
		}
		if err == nil && c.loaded {
			c.offerQueued()
			err = c.offerErasures()
		}
		if err != nil {
			c.trouble(err)
		}
		c.publishFailure(err)
		c.publish()
		c.keepPace()
		if !busy || err != nil {
			c.await(err != nil)
		} else {
			c.glance()
		}
	}
	if c.flight != nil {
		c.land(<-c.landed)
	}
}

// glance handles work that must not wait until the flow has been read.
func (c *Coordinator) glance() {
	var ops chan *operation
	if c.flight == nil {
		ops = c.ops
	}
	select {
	case err := <-c.landed:
		c.land(err)
	case op := <-ops:
		c.operate(op)
	default:
	}
}

// Failure returns why the coordinator cannot read the group's events, or nil. It keeps trying.
func (c *Coordinator) Failure() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.over != nil:
		return nil
	case c.failure != nil:
		return fmt.Errorf("group %s: %w", c.name, c.failure)
	case c.fetchErr != nil && c.o.Now().Sub(c.fetchedAt) < fetchErrLasts:
		return fmt.Errorf("group %s: waiting for the archive: %w", c.name, c.fetchErr)
	}
	return nil
}

// publishFailure records the result of a round of the loop.
func (c *Coordinator) publishFailure(err error) {
	if !c.retriesArchive() {
		c.archiveErr = nil
	}
	if err == nil || errors.Is(err, errFilterChanged) {
		err = c.archiveErr
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.failure = err
}

// trouble logs an error of the engine. The loop tries again.
func (c *Coordinator) trouble(err error) {
	if c.ctx.Err() == nil && !errors.Is(err, firn.ErrUnavailable) {
		c.o.Logger.Error("consumer group error", "group", c.name, "error", err)
	}
}

// await waits until there may be something to do.
func (c *Coordinator) await(trouble bool) {
	pause := idlePause
	if trouble {
		pause = troublePause
	}
	now := c.o.Now()
	c.mu.Lock()
	soonest := sooner(c.clock.storeTime(c.leaseAt), c.reviewAt)
	c.mu.Unlock()
	soonest = sooner(sooner(soonest, c.pace.wakeAt), c.flowRetry.At())
	if c.flight == nil {
		soonest = sooner(soonest, cmp.Or(c.asidesRetry.At(), c.dueAt))
		soonest = sooner(soonest, c.bypassRetry.At())
	}
	if !soonest.IsZero() && !trouble {
		pause = min(pause, max(0, soonest.Sub(now)))
	}
	if full := now.Sub(c.fullSince); full < slow {
		pause = min(pause, slow-full)
	}
	var appended <-chan struct{}
	if c.atHead && c.loaded {
		appended = c.follower.Wakeup()
	}
	var ops chan *operation
	if c.flight == nil && !trouble {
		ops = c.ops
	}
	timer := time.NewTimer(pause)
	defer timer.Stop()
	select {
	case <-c.wake:
	case <-appended:
		c.atHead = false
	case err := <-c.landed:
		c.land(err)
	case op := <-ops:
		c.passQuiet()
		c.operate(op)
	case <-timer.C:
		if pause == idlePause && c.follower != nil {
			c.follower.Rest()
		}
	case <-c.ctx.Done():
	}
}

// sooner returns the earlier of two times. A zero time means never.
func sooner(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}
