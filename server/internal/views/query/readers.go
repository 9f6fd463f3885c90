package query

import (
	"context"
	"slices"
	"sync"

	"golang.org/x/sync/semaphore"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/archivewait"
	"github.com/firndb/firn/internal/fair"
)

// How many queries run at once.
const (
	RunningMax     = 8            // run at once on a node; others wait
	reservedSlots  = 2            // run beside them, each for a user who has no other
	watchRunsMax   = 2 * turnsMax // of watches run beside them; see [Executor.turnsFor]
	coldQueriesMax = 4            // that read the archive run beside them; others are refused
	longQueriesMax = 4            // run beside them, with reserved slots of their own; see [longQuery]

	coldWatchRunsMax = coldQueriesMax / 2 // of those; watches try again without end, and would take all
	longSlotsMax     = longQueriesMax + reservedSlots
)

// Readers is the pool of connections for queries. Its exported methods are for the writer.
type Readers struct {
	turns                        *fair.Semaphore     // a plain query takes one before its slot
	slots, watchSlots, coldSlots *semaphore.Weighted // a query has one slot; the writer takes all to replace the file
	coldWatches                  *semaphore.Weighted // a watch takes one with its cold slot

	longTurns    *fair.Semaphore // like turns
	longSlots    *semaphore.Weighted
	stopLongRuns context.CancelFunc // only for the writer
	longStopped  bool               // likewise

	mu       sync.Mutex
	longRuns context.Context // ends when the writer needs the long slots
	idle     []*reader
	writing  bool   // the writer may be changing the file
	writes   uint64 // how often that has ended
}

// NewReaders returns an empty pool.
func NewReaders() *Readers {
	longRuns, stopLongRuns := context.WithCancel(context.Background())
	return &Readers{
		turns: fair.NewSemaphore(RunningMax, reservedSlots),
		slots: semaphore.NewWeighted(RunningMax + reservedSlots), watchSlots: semaphore.NewWeighted(watchRunsMax),
		coldSlots: semaphore.NewWeighted(coldQueriesMax), coldWatches: semaphore.NewWeighted(coldWatchRunsMax),
		longTurns: fair.NewSemaphore(longQueriesMax, reservedSlots), longSlots: semaphore.NewWeighted(longSlotsMax),
		longRuns: longRuns, stopLongRuns: stopLongRuns,
	}
}

// admit waits for a slot. A query that runs with the returned context exchanges it for a cold one
// when it first needs the bucket, so that it holds up no query of recent events. After release it
// needs none.
func (p *Readers) admit(ctx context.Context, slots *semaphore.Weighted) (_ context.Context, release func(), _ error) {
	turn, err := p.awaitSlot(ctx, slots)
	if err != nil {
		return nil, nil, errBusy
	}
	var mu sync.Mutex // a long query releases its slot while it runs
	held, isColdWatch := slots, false
	exchange := sync.OnceValue(func() error {
		mu.Lock()
		defer mu.Unlock()
		if held == nil {
			return nil
		}
		if slots == p.watchSlots {
			if isColdWatch = p.coldWatches.TryAcquire(1); !isColdWatch {
				return firn.Errorf(firn.ErrBusy, "this node is at its limit of %d concurrent watches that read the archive", coldWatchRunsMax)
			}
		}
		if !p.coldSlots.TryAcquire(1) {
			return firn.Errorf(firn.ErrBusy, "this node is at its limit of %d concurrent queries that read the archive; try again, or use another node", coldQueriesMax)
		}
		held.Release(1)
		turn.Release()
		held = p.coldSlots
		return nil
	})
	release = func() {
		mu.Lock()
		defer mu.Unlock()
		held.Release(1)
		held = nil
		turn.Release()
		if isColdWatch {
			p.coldWatches.Release(1)
		}
	}
	return archivewait.Before(ctx, exchange), release, nil
}

func (p *Readers) awaitSlot(ctx context.Context, slots *semaphore.Weighted) (turn fair.Place, err error) {
	defer queueTimeOf(ctx).begin()()
	switch slots {
	case p.slots:
		turn, err = p.turns.Acquire(ctx, fair.Of(ctx))
	case p.longSlots:
		turn, err = p.longTurns.Acquire(ctx, fair.Of(ctx))
	}
	if err != nil {
		return turn, err
	}
	if err = slots.Acquire(ctx, 1); err != nil {
		turn.Release()
	}
	return turn, err
}

// Exclusively waits for the ordinary queries, stops the long ones, closes all connections, and calls use.
func (p *Readers) Exclusively(use func()) {
	_ = p.watchSlots.Acquire(context.Background(), watchRunsMax)
	defer p.watchSlots.Release(watchRunsMax)
	_ = p.slots.Acquire(context.Background(), RunningMax+reservedSlots) // queries have a time limit
	defer p.slots.Release(RunningMax + reservedSlots)
	_ = p.coldSlots.Acquire(context.Background(), coldQueriesMax)
	defer p.coldSlots.Release(coldQueriesMax)
	p.stopLongQueries()
	defer p.ResumeLongQueries()
	for r, _ := p.pop(); r != nil; r, _ = p.pop() {
		r.close()
	}
	use()
}

// BeginWriting ends the snapshots of idle readers. None is kept until EndWriting; see snapshot.go.
func (p *Readers) BeginWriting() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.writing = true
	p.idle = slices.DeleteFunc(p.idle, (*reader).endSnapshot)
}

// EndWriting lets idle readers keep their snapshots again.
func (p *Readers) EndWriting() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.writing = false
	p.writes++
}

// pop returns an idle reader or nil, and the count that push needs.
func (p *Readers) pop() (r *reader, writes uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if last := len(p.idle) - 1; last >= 0 {
		r, p.idle = p.idle[last], p.idle[:last]
	}
	return r, p.writes
}

func (p *Readers) push(r *reader, writes uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.writing || p.writes != writes {
		if closed := r.endSnapshot(); closed {
			return
		}
	}
	p.idle = append(p.idle, r)
}
