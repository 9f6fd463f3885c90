package query

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sort"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/archivewait"
	"github.com/firndb/firn/server/internal/cores"
)

// turnsMax is how many runs of one queue are in progress at once.
const turnsMax = 2

// firstRunCost is how long a query is assumed to take that has not run yet.
const firstRunCost = 250 * time.Millisecond

// giveWayTime is how long a run lets each plain query go first. After that it gets an equal share of
// the cores, so that they cannot push it over its time limit.
const giveWayTime = time.Second

// queryInTurn answers the query of a watch. The wait for a turn does not count towards its time
// limit. use is called within the turn, which bounds the results in memory.
func (x *Executor) queryInTurn(ctx context.Context, q *firn.SQLQuery, who Caller, lastTook time.Duration, use func(*firn.SQLResult, *run, time.Duration) error) error {
	queue := x.turnsFor(lastTook)
	due := queue.due(cmp.Or(lastTook, firstRunCost))
	err := x.withinLimit(ctx, func(ctx context.Context) error {
		_, err := x.current(ctx)
		return err
	})
	for err == nil {
		var r *run
		if r, err = x.takeTurn(ctx, q, who, queue, due, use); !errors.Is(err, errNotReady) {
			break
		}
		err = x.withinLimit(ctx, func(ctx context.Context) error { return x.awaitViews(ctx, r) })
	}
	return err
}

// turnsFor gives quick queries a queue of their own, because a slow one keeps its turn for seconds.
func (x *Executor) turnsFor(lastTook time.Duration) *turns {
	if lastTook > 0 && lastTook < x.timeMax/100 {
		return &x.quickTurns
	}
	return &x.otherTurns
}

func (x *Executor) takeTurn(ctx context.Context, q *firn.SQLQuery, who Caller, queue *turns, due time.Time, use func(*firn.SQLResult, *run, time.Duration) error) (*run, error) {
	if err := queue.acquire(ctx, due); err != nil {
		return nil, err
	}
	endTurn := sync.OnceFunc(queue.release)
	defer endTurn()
	admitted, release, err := x.readers.admit(ctx, x.readers.watchSlots)
	if err != nil {
		return nil, ctx.Err()
	}
	defer release()
	limited, cancel := x.limited(archivewait.Before(admitted, func() error { endTurn(); return nil }))
	defer cancel()
	first, err := x.newRun(q, who)
	if err != nil {
		return nil, err
	}
	begun := time.Now()
	options := cores.Options{GiveWayUntil: begun.Add(giveWayTime)}
	result, r, err := x.attempt(limited, &first, func(ctx context.Context, use readFunc) error { return x.readAdmitted(ctx, options, use) })
	if errors.Is(err, errNotReady) {
		return r, err
	}
	ended := Ended{SQL: q.SQL, Caller: who, Compiled: first.compiled, Watch: true, Took: time.Since(begun), Queued: queueTimeOf(limited).sum()}
	if err != nil {
		ended.Err = x.explain(ctx, limited, q.SQL, first.restarts, err)
		x.ended(ended)
		return r, ended.Err
	}
	ended.Rows = len(result.Rows)
	x.ended(ended)
	return r, use(&result, r, ended.Took)
}

// turns is a semaphore whose waiters are served by the time at which they are due.
type turns struct {
	mu      sync.Mutex
	free    int     // if > 0, nobody waits
	waiting []*turn // sorted by due
}

type turn struct {
	due     time.Time
	granted chan struct{}
}

// due returns when a run would end if it shared the time with all that wait, as in fair queueing.
// So cheap runs overtake expensive ones, but not for ever.
func (s *turns) due(cost time.Duration) time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	return time.Now().Add(cost * time.Duration(1+len(s.waiting)))
}

func (s *turns) acquire(ctx context.Context, due time.Time) error {
	t := &turn{due, make(chan struct{})}
	s.mu.Lock()
	place := sort.Search(len(s.waiting), func(i int) bool { return s.waiting[i].due.After(due) })
	s.waiting = slices.Insert(s.waiting, place, t)
	s.grant()
	s.mu.Unlock()
	select {
	case <-t.granted:
		return nil
	case <-ctx.Done():
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	i := slices.Index(s.waiting, t)
	if i < 0 { // it was granted meanwhile
		return nil
	}
	s.waiting = slices.Delete(s.waiting, i, i+1)
	return ctx.Err()
}

func (s *turns) release() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.free++
	s.grant()
}

// grant needs mu.
func (s *turns) grant() {
	if s.free > 0 && len(s.waiting) > 0 {
		close(s.waiting[0].granted)
		s.free, s.waiting = s.free-1, s.waiting[1:]
	}
}
