package service

import (
	"cmp"
	"context"
	"log/slog"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/subscription"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/internal/testclock"
	"github.com/firndb/firn/internal/testing/planted"
	"github.com/firndb/firn/replication"
	"github.com/firndb/firn/server/internal/audit"
	"github.com/firndb/firn/server/internal/connections"
	"github.com/firndb/firn/server/internal/constraints"
	"github.com/firndb/firn/server/internal/cores"
	"github.com/firndb/firn/server/internal/erasure"
	"github.com/firndb/firn/server/internal/security"
	"github.com/firndb/firn/server/internal/slowlog"
	"github.com/firndb/firn/server/internal/tasks"
	"github.com/firndb/firn/server/internal/typecheck"
	"github.com/firndb/firn/server/internal/unique"
	"github.com/firndb/firn/server/internal/usage"
)

// Options configure a service. Zero means the default.
type Options struct {
	Node Node // required for a Guard

	EventBytesMax   int // data and metadata of one event; at most firn.EventBytesMax, the default
	AppendBytesMax  int // at most firn.AppendBytesMax, the default
	AppendEventsMax int // at most firn.AppendEventsMax, the default

	Scavenge    Schedule      // default: when it is worth it
	PurgeWithin time.Duration // after an erasure; default: PurgeWithinDefault

	Now      func() time.Time                                      // default time.Now
	Logger   *slog.Logger                                          // default: no logging
	Appended func(events int, took time.Duration, err *firn.Error) // called after each append; default nothing
	Refused  func(firn.Kind)                                       // called for each refused call; default nothing
	Access   security.Rules                                        // who may call; by default everybody, while there are no users

	TestClock *testclock.Clock // the clock behind Now, if it is one; else nil

	// GroupWithDeleted selects the groups that deliver soft-deleted and expired events; nil: none.
	GroupWithDeleted func(*firn.Group) bool

	SlowQuery time.Duration                      // from which a query is logged and listed; default: none is
	Queried   func(q *firn.SlowQuery, slow bool) // called after each query, without its statement and caller; default nothing

	ConstraintRefused func(fold, constraint string) // see [constraints.Options]; default nothing
	ConstraintLoaded  func()                        // likewise

	Views  ViewOptions
	Unique unique.Disk  // default: in memory
	Tasks  *task.Runner // of the node; default: a new one

	OwnCores bool // compute on one core of its own instead of those of [cores.Process]; for tests

	Connections *connections.Registry // of the doors; default: an empty one
	Audit       *audit.Recorder       // nil: no audit
}

// Replica has the parts that the service works with: the log, and the engine
// that applies it.
type Replica struct {
	Engine  *engine.Engine
	Log     *replication.Node
	Entries erasure.Log

	Joining *Joining // nil: the engine knows the users

	checker *constraints.Checker // set by [Service.Use]
	unique  *unique.Index        // likewise
	types   *typecheck.Checker   // likewise

	begun     sync.Once
	firstHead firn.Position // when it began to serve; all later events were stored at command.VersionMin or above
}

func (r *Replica) proposer() tasks.Proposer {
	return tasks.Proposer{Engine: r.Engine, Log: r.Log, Checker: r.checker}
}

// Service is one node's service.
type Service struct {
	Callers *Callers

	options    Options
	machineNow func() time.Time // the clock of tokens and of durations; it ignores the advances of a test clock

	replica       atomic.Pointer[Replica]    // nil: there is none
	background    atomic.Pointer[background] // of the replica
	subscriptions atomic.Int64               // number of open ones
	reads         atomic.Uint64              // of events and states, since the start
	shapes        shapeCache
	definer       definer
	refusals      refusals
	turns         appendTurns
	lockTurns     appendTurns
	tickets       tickets
	mixed         mixedAppends
	arrivals      arrivals
	slow          *slowlog.Log
	usage         *usage.Table

	turnstile  *fair.Turnstile  // for callers' other work
	scheduler  *cores.Scheduler // of this node's computations
	looks      cores.Slots
	checkLoads cores.Slots // for constraints; apart from looks, so that no append waits for readers
	computings computings

	defining        callLock   // held while a definition is checked and proposed
	keepingViews    callLock   // held while the files of views are open
	keepingUnique   callLock   // likewise for the index of unique values
	changingMembers callLock   // held while a node is added or removed
	commands        namedLocks // held while a command is checked and appended
}

// New returns a service without a replica; see [Service.Use].
func New(o Options) *Service {
	o.EventBytesMax = limitOrMax(o.EventBytesMax, firn.EventBytesMax)
	o.AppendBytesMax = limitOrMax(o.AppendBytesMax, firn.AppendBytesMax)
	o.AppendEventsMax = limitOrMax(o.AppendEventsMax, firn.AppendEventsMax)
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Tasks == nil {
		o.Tasks = task.NewRunner(o.Logger)
	}
	if o.Connections == nil {
		o.Connections = new(connections.Registry)
	}
	if o.Refused == nil {
		o.Refused = func(firn.Kind) {}
	}
	if o.Appended == nil {
		o.Appended = func(int, time.Duration, *firn.Error) {}
	}
	if o.ConstraintRefused == nil {
		o.ConstraintRefused = func(string, string) {}
	}
	if o.ConstraintLoaded == nil {
		o.ConstraintLoaded = func() {}
	}
	if o.Queried == nil {
		o.Queried = func(*firn.SlowQuery, bool) {}
	}
	slow := slowlog.New(cmp.Or(o.SlowQuery, math.MaxInt64), o.Logger)
	s := &Service{options: o, slow: slow, turnstile: fair.NewTurnstile(), scheduler: cores.Process, looks: cores.NewSlots(looksMax), checkLoads: cores.NewSlots(looksMax), defining: newCallLock(), changingMembers: newCallLock(), keepingViews: newCallLock(), keepingUnique: newCallLock()}
	s.usage, s.definer, s.machineNow = usage.NewTable(), definer{&s.shapes, o.Now}, o.Now
	if o.TestClock != nil {
		s.machineNow = time.Now
	}
	s.Callers = &Callers{rules: o.Access, log: o.Logger, now: s.machineNow, running: map[*watch]struct{}{}}
	if o.OwnCores {
		s.scheduler = cores.NewScheduler(1)
	}
	return s
}

func limitOrMax(configured, most int) int {
	if configured <= 0 || configured > most {
		return most
	}
	return configured
}

// Use makes r the replica that answers calls; nil means none. Once it returns,
// only running calls still use the previous one. It must not be called
// concurrently, or twice with the same replica.
func (s *Service) Use(r *Replica) {
	if r != nil {
		s.Callers.joining.Store(r.Joining)
		r.unique = s.newUniqueIndex(r)
		r.checker = s.newChecker(r)
		r.types = s.newTypeChecker(r)
	}
	s.Callers.replica.Store(r)
	s.replica.Store(r)
	var next *background
	if r != nil {
		next = s.newBackground(r)
		next.start()
	}
	if before := s.background.Swap(next); before != nil {
		before.close()
	}
}

// current returns the replica, if it may serve.
func (s *Service) current() (*Replica, error) {
	r, err := s.opened()
	if err != nil {
		return nil, err
	}
	if err := r.checkVersion(); err != nil {
		return nil, err
	}
	r.beginServing()
	return r, nil
}

// opened returns the replica at any cluster version.
func (s *Service) opened() (*Replica, error) {
	if r := s.replica.Load(); r != nil {
		return r, nil
	}
	return nil, errNoReplica()
}

func errNoReplica() error {
	return firn.Errorf(firn.ErrUnavailable, "this node is starting, stopping or installing a full copy of the store; try again, or use another node")
}

// serving returns the replica once the consistency that a query asks for is
// reached, and the replica knows its history, if the query names one. A node
// that was killed does not know its history until it has applied what it had
// not flushed. Until then it is unavailable, so that nobody mistakes it for
// another store.
func (s *Service) serving(ctx context.Context, q *firn.Query) (*Replica, error) {
	if err := s.reachable(q); err != nil {
		return nil, err
	}
	r, err := s.consistent(ctx, q.Consistency)
	if err != nil || q.History.IsZero() {
		return r, err
	}
	if _, history := r.Engine.Identity(); firn.ID(history).IsZero() {
		return r, firn.Errorf(firn.ErrUnavailable, "this node just started, and cannot yet check whether its store has the position's history %v; try again, or use another node", q.History)
	}
	return r, nil
}

// reachable returns an error if the query waits for a position of another
// history, which would never come.
func (s *Service) reachable(q *firn.Query) error {
	if r, err := s.current(); err == nil && q.Consistency.AtLeast > 0 {
		if _, history := r.Engine.Identity(); !firn.ID(history).IsZero() {
			return subscription.CheckHistory(r.Engine, q.History)
		}
	}
	return nil
}

// consistent returns the replica once the requested consistency is reached.
func (s *Service) consistent(ctx context.Context, c firn.Consistency) (*Replica, error) {
	r, err := s.caughtUp(ctx, c)
	if err != nil {
		return r, err
	}
	return r, r.checkVersion()
}

// caughtUp is consistent at any cluster version.
func (s *Service) caughtUp(ctx context.Context, c firn.Consistency) (*Replica, error) {
	r, err := s.opened()
	if err != nil {
		return nil, err
	}
	switch {
	case c.AtLeast > 0:
		return r, r.Engine.WaitHead(ctx, c.AtLeast-1)
	case c.Local || planted.Is(planted.ReplicaAnswersAlone): // as if every read were local
		return r, nil
	}
	if err := r.Log.ReadIndex(ctx); err != nil {
		return r, err
	}
	s.Callers.noteCaughtUp(r)
	return r, nil
}
