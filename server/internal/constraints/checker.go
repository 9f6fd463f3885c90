package constraints

import (
	"container/list"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/replication"
	"github.com/firndb/firn/server/internal/cores"
	"github.com/firndb/firn/server/internal/unique"
	"github.com/firndb/firn/snapshot"
)

// Definitions are the folds and upcasters in force at one position.
type Definitions interface {
	// Protections is [engine.Engine.Protections] at that position.
	Protections() (engine.Protections, firn.Position)

	// Rules identifies what the states of a category with constraints are computed with.
	Rules(category string) Rules

	// Load computes the state of a stream, with the errors of [engine.Engine.Load]. An ErrProgram says
	// that it has none. The initial state is nil. The end is that of the events that were read, or zero
	// if none were.
	Load(ctx context.Context, fold, stream string) (snapshot.Computed, engine.StreamEnd, error)

	// Offer passes on a committed state that is due as a snapshot. It lacks its version.
	Offer(firn.Snapshot)

	// Check upcasts a new event, and is then [snapshot.Declared.Check].
	Check(ctx context.Context, fold string, state []byte, e *firn.Event) ([]byte, error)

	// Invariants returns a fold if it has conserved or unique, and else nil. The id is zero without unique.
	Invariants(fold string) (*snapshot.Declared, unique.BuildID)
}

// Log is the part of [replication.Node] that a checker needs.
type Log interface {
	Leadership() (term uint64, changed <-chan struct{}, err error)
	ReadIndex(ctx context.Context) error
	AgreedTime() (now time.Time, trusted bool)
	Propose(ctx context.Context, item []byte) (command.Result, error)
	ProposeThen(ctx context.Context, item []byte, done func(command.Result, error))
	ProposeTogether(all []replication.Proposal)
}

// Options configure a [Checker]. All but StateBytes are required, and no function may block.
type Options struct {
	Engine      *engine.Engine
	Log         Log
	Cores       *cores.Scheduler // for slow evaluations
	Definitions func() Definitions
	Claims      *unique.Claims

	MayRead func(actor, stream string) bool // only a reader is told values of a state
	Refused func(fold, constraint string)   // called for each refusal; constraint is "" if the fold has failed
	Loaded  func()                          // called for each load of a state

	StateBytes int // of the states in memory; default stateBytesDefault
}

const (
	stateBytesDefault = 64 << 20
	requestBytesMax   = 64 << 20 // of all requests without an answer
)

// Checker proposes items, and first checks those with events for a category with constraints.
type Checker struct {
	o         Options
	ctx       context.Context // ends with Close
	cancel    context.CancelFunc
	running   sync.WaitGroup
	slowSlots cores.Slots // limit the copies of states that slow evaluations make
	toLoad    chan func() // received by the goroutines that have ended a load
	deadlines deadlines

	mu           sync.Mutex
	streams      map[string]*stream
	idle         list.List           // of the streams without requests, the least recently used first
	packed       packedStates        // has no name that streams has
	ready        fair.Queue[*stream] // whose first request may have become ready, for the party of that
	building     bool                // a goroutine builds rounds
	stateBytes   int                 // of streams, and the copies of proposed
	proposed     roundCost           // of the rounds that wait for their results
	requestBytes *fair.Budget
	loads        *fair.Budget

	bucketFailedAt time.Time // when it last failed a load or an append; zero: a load has read it since
}

// New returns a checker, which must be closed.
func New(o Options) *Checker {
	if o.StateBytes == 0 {
		o.StateBytes = stateBytesDefault
	}
	c := &Checker{o: o, streams: map[string]*stream{}, packed: newPackedStates(o.StateBytes / 4 * 3), toLoad: make(chan func())}
	c.requestBytes, c.loads, c.slowSlots = fair.NewBudget(requestBytesMax), fair.NewBudget(loadsMax), cores.NewSlots(slowRoundsMax)
	c.deadlines = deadlines{overdue: o.Engine.NewOverdueStreams(), waiting: map[*stream][]*request{}}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	return c
}

var errClosed = firn.Errorf(firn.ErrUnavailable, "this node is stopping or installing a full copy of the store; nothing was stored, try again")

// Close ends loads and evaluations. Requests that are not proposed yet get an ErrUnavailable.
func (c *Checker) Close() {
	c.mu.Lock()
	c.cancel()
	waiting := c.takeAllWaiting()
	c.mu.Unlock()
	answerAll(waiting)
	c.running.Wait()
	c.deadlines.overdue.Clear()
}

// ProposeThen is [replication.Node.ProposeThen] for an append. If its category has just got
// constraints the result may be [command.ErrUnchecked], and the caller proposes it again.
//
// Appends to one stream keep their order. One to several streams is overtaken while it waits for a load
// or a schedule.
func (c *Checker) ProposeThen(ctx context.Context, item command.Item, done func(command.Result, error)) {
	if protections, _ := c.o.Engine.Protections(); !covers(protections, command.WritesOf(item)) {
		c.o.Log.ProposeThen(ctx, command.AppendItem(nil, item), done)
		return
	}
	c.submit(newAppendRequest(ctx, item, done))
}

// Propose is like ProposeThen for any item, but waits as [replication.Node.Propose] does.
func (c *Checker) Propose(ctx context.Context, item command.Item) (command.Result, error) {
	encoded := command.AppendItem(nil, item)
	r, err := c.requestFor(ctx, item, encoded)
	if err != nil {
		return command.Result{}, err
	}
	if r == nil {
		return c.o.Log.Propose(ctx, encoded)
	}
	answered := make(chan struct{})
	r.done = func(command.Result, error) { close(answered) }
	c.submit(r)
	select {
	case <-answered:
		return r.result, r.err
	case <-ctx.Done():
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if r.maybeApplied {
		return command.Result{}, firn.Errorf(firn.ErrUnknown, "the request timed out while the append was in progress (%v); it may have been stored, so retry it with the same ids", ctx.Err())
	}
	return command.Result{}, r.unsent()
}

// requestFor returns nil if an item needs no verdict. The request does not share memory with the
// item, because it may outlive the call.
func (c *Checker) requestFor(ctx context.Context, item command.Item, encoded []byte) (*request, error) {
	protections, _ := c.o.Engine.Protections()
	if fire, ok := command.Unwrap(item).(*command.Fire); ok && len(protections) > 0 {
		due, erasures, err := c.o.Engine.Firings(fire)
		if err != nil || !slices.ContainsFunc(due, func(d engine.DueSchedule) bool { return covers(protections, d.Writes) }) {
			return nil, err
		}
		return newFireRequest(ctx, item, due, erasures), nil
	}
	if !covers(protections, command.WritesOf(item)) {
		return nil, nil
	}
	own, err := command.ParseItem(encoded)
	if err != nil {
		return nil, err
	}
	return newAppendRequest(ctx, own, nil), nil
}

func covers(protections engine.Protections, writes []command.Write) bool {
	if len(protections) == 0 {
		return false
	}
	for i := range writes {
		if foldOf(protections, &writes[i]) != "" {
			return true
		}
	}
	return false
}

// foldOf returns the fold whose constraints a write must keep, or "".
func foldOf(protections engine.Protections, w *command.Write) string {
	if len(w.Records) == 0 {
		return ""
	}
	return protections[firn.Category(string(w.Stream))].Constrained
}

func (c *Checker) submit(r *request) {
	if _, _, err := c.o.Log.Leadership(); err != nil {
		r.fail(err)
		r.answer()
		return
	}
	r.erasedAt = c.o.Engine.ErasedAt()
	c.mu.Lock()
	queued := c.admit(r)
	c.mu.Unlock()
	if !queued {
		r.answer()
	}
}
