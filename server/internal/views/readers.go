package views

import (
	"context"
	"slices"
	"sync"

	"golang.org/x/sync/semaphore"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/archivewait"
)

const (
	queriesMax     = 8            // run at once on a node; others wait
	watchRunsMax   = 2 * turnsMax // of watches run beside them; see [Views.turnsFor]
	coldQueriesMax = 4            // that read the archive run beside them; others are refused

	coldWatchRunsMax = coldQueriesMax / 2 // of those; watches try again without end, and would take all
)

// readers has the connections of queries.
type readers struct {
	slots, watchSlots, coldSlots *semaphore.Weighted // a query has one slot; the writer takes all to replace the file
	coldWatches                  *semaphore.Weighted // a watch takes one with its cold slot

	mu      sync.Mutex
	idle    []*reader
	writing bool   // the writer may be changing the file
	writes  uint64 // how often that has ended
}

func newReaders() readers {
	return readers{
		slots: semaphore.NewWeighted(queriesMax), watchSlots: semaphore.NewWeighted(watchRunsMax),
		coldSlots: semaphore.NewWeighted(coldQueriesMax), coldWatches: semaphore.NewWeighted(coldWatchRunsMax),
	}
}

// admit waits for a slot. A query that runs with the returned context exchanges it for a cold one
// when it first needs the bucket, so that it holds up no query of recent events.
func (p *readers) admit(ctx context.Context, slots *semaphore.Weighted) (_ context.Context, release func(), _ error) {
	if slots.Acquire(ctx, 1) != nil {
		return nil, nil, errBusy
	}
	held, isColdWatch := slots, false
	exchange := sync.OnceValue(func() error {
		if slots == p.watchSlots {
			if isColdWatch = p.coldWatches.TryAcquire(1); !isColdWatch {
				return firn.Errorf(firn.ErrBusy, "this node runs %d watches that read the archive at once", coldWatchRunsMax)
			}
		}
		if !p.coldSlots.TryAcquire(1) {
			return firn.Errorf(firn.ErrBusy, "this node runs %d queries that read the archive at once; try again, or ask another node", coldQueriesMax)
		}
		held.Release(1)
		held = p.coldSlots
		return nil
	})
	release = func() {
		held.Release(1)
		if isColdWatch {
			p.coldWatches.Release(1)
		}
	}
	return archivewait.Before(ctx, exchange), release, nil
}

// exclusively waits for the running queries, closes all connections, and calls use.
func (p *readers) exclusively(use func()) {
	_ = p.watchSlots.Acquire(context.Background(), watchRunsMax)
	defer p.watchSlots.Release(watchRunsMax)
	_ = p.slots.Acquire(context.Background(), queriesMax) // queries have a time limit
	defer p.slots.Release(queriesMax)
	_ = p.coldSlots.Acquire(context.Background(), coldQueriesMax)
	defer p.coldSlots.Release(coldQueriesMax)
	for r, _ := p.pop(); r != nil; r, _ = p.pop() {
		r.close()
	}
	use()
}

// beginWriting ends the snapshots of idle readers. None is kept until endWriting; see snapshot.go.
func (p *readers) beginWriting() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.writing = true
	p.idle = slices.DeleteFunc(p.idle, (*reader).endSnapshot)
}

func (p *readers) endWriting() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.writing = false
	p.writes++
}

// pop returns an idle reader or nil, and the count that push needs.
func (p *readers) pop() (r *reader, writes uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if last := len(p.idle) - 1; last >= 0 {
		r, p.idle = p.idle[last], p.idle[:last]
	}
	return r, p.writes
}

func (p *readers) push(r *reader, writes uint64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.writing || p.writes != writes {
		if closed := r.endSnapshot(); closed {
			return
		}
	}
	p.idle = append(p.idle, r)
}
