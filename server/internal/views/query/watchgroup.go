package query

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/server/internal/views/schema"
	"github.com/firndb/firn/server/wire"
)

const (
	watchPause     = 200 * time.Millisecond // at least, between two runs of a query
	watchBusyPause = time.Second            // after a run that has found no room
)

// watchGroup runs a query for all watchers with the same query, encoding and permissions. It never
// waits for one of them, and keeps only a digest of the last answer. A watcher that was still
// sending during a run gets the answer of the next one.
type watchGroup struct {
	executor *Executor
	query    firn.SQLQuery
	encoding Encoding
	who      Caller
	stop     context.CancelFunc
	wake     chan struct{} // signals a request

	members int // guarded by the mu of watches

	// Only for the group's goroutine.
	basis   *basis        // of the last answer; nil: the last round has failed
	atLeast firn.Position // the highest that a watcher has asked of the last round
	took    time.Duration // the last run
	stopsAt firn.Position // of the last answer, if the query can be asked as of it

	mu       sync.Mutex
	requests map[*watcher]request
	round    uint64 // the last that has begun
	latest   digest
}

// request asks for an answer other than the one that a watcher has.
type request struct {
	has   digest
	round uint64 // the first that may answer it
}

// startWatchGroup clones the query, since a group may outlive its first watcher, whose caller then reuses
// the arguments' memory.
func startWatchGroup(first *watcher, who Caller) *watchGroup {
	ctx, stop := context.WithCancel(first.executor.running)
	g := &watchGroup{
		executor: first.executor, query: first.query.Clone(), encoding: first.key.encoding, who: who,
		stop: stop, wake: make(chan struct{}, 1), requests: map[*watcher]request{},
	}
	go g.serve(ctx)
	return g
}

// requestFirst asks for a round that begins later, since one in progress may not have the
// watcher's consistency.
func (g *watchGroup) requestFirst(w *watcher) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.add(w, g.round+1)
}

func (g *watchGroup) requestNext(w *watcher) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.add(w, g.round)
}

// add needs mu.
func (g *watchGroup) add(w *watcher, round uint64) {
	g.requests[w] = request{w.has, round}
	select {
	case g.wake <- struct{}{}:
	default:
	}
}

// withdraw removes a watcher's request, or the outcome that it has not taken.
func (g *watchGroup) withdraw(w *watcher) {
	g.mu.Lock()
	delete(g.requests, w)
	g.mu.Unlock()
	select {
	case o := <-w.outcomes:
		o.answer.close()
	default:
	}
}

func (g *watchGroup) serve(ctx context.Context) {
	for g.awaitDemand(ctx) == nil {
		err := g.runRound(ctx)
		pause := max(watchPause, g.took) // a slow query takes at most half of a core
		switch {
		case err == nil:
		case ctx.Err() != nil:
			return
		case errors.Is(err, firn.ErrBusy):
			g.basis, pause = nil, max(pause, watchBusyPause)
		default:
			g.basis = nil
			g.fail(err, func(request) bool { return true })
		}
		if sleep.For(ctx, pause) != nil {
			return
		}
	}
}

// awaitDemand returns when a run may have news for a watcher that waits.
func (g *watchGroup) awaitDemand(ctx context.Context) error {
	x := g.executor
	changed := make(chan struct{}, 1)
	if g.basis != nil {
		defer x.catalogs.Notify(changed, g.basis.views())()
	}
	for {
		waiting, behind := g.demand()
		if behind {
			return nil
		}
		var published, appended <-chan struct{}
		if waiting {
			if g.basis == nil || g.basis.outdated(x) {
				return nil
			}
			published = changed
			if g.basis.events {
				appended = x.engine.Moved(g.basis.at)
			}
		}
		select {
		case <-g.wake:
			continue
		case <-published:
		case <-appended:
		case <-time.After(watchRecheck):
			continue
		case <-ctx.Done():
		}
		if err := sleep.For(ctx, watchPause/8); err != nil { // both can come thousands of times a second
			return err
		}
	}
}

// demand reports whether any watcher waits, and whether one of those lacks the latest answer.
func (g *watchGroup) demand() (waiting, behind bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, r := range g.requests {
		behind = behind || r.has != g.latest
	}
	return len(g.requests) > 0, behind
}

func (g *watchGroup) runRound(ctx context.Context) error {
	x, q := g.executor, g.query
	g.mu.Lock()
	g.round++
	g.atLeast = 0
	for w := range g.requests {
		g.atLeast = max(g.atLeast, w.query.Consistency.AtLeast)
	}
	q.Consistency = firn.Consistency{Local: true, AtLeast: g.atLeast}
	g.mu.Unlock()
	if !isLocal(g.query.Consistency) {
		if err := x.catchUp(ctx); err != nil {
			return err
		}
		q.Consistency.AtLeast, _ = x.engine.Head()
	}
	catalog := x.catalogs.Latest()
	err := x.queryInTurn(ctx, &q, g.who, g.took, func(result *firn.SQLResult, r *run, took time.Duration) error {
		if g.basis, g.took, g.stopsAt = newBasis(r), took, r.at; r.clock || q.FailOnWarning {
			g.stopsAt = 0 // now() would go back, or the warning is refused
		}
		return g.publish(result)
	})
	if errors.Is(err, firn.ErrProgram) && g.stopsAt > 0 {
		return g.runStopped(ctx, q, err, catalog)
	}
	return err
}

// runStopped answers as of the last answer, since a failure rules out a newer one. That still shows
// erasures. It returns the failure if the past is not kept, or has failed too.
func (g *watchGroup) runStopped(ctx context.Context, q firn.SQLQuery, failure error, failedIn *schema.Catalog) error {
	g.fail(failure, func(r request) bool { return r.has == digest{} }) // a first answer must be current
	q.At = firn.PositionPoint(g.stopsAt)
	err := g.executor.queryInTurn(ctx, &q, g.who, g.took, func(result *firn.SQLResult, r *run, _ time.Duration) error {
		isIncomplete := func(t *table) bool { return t.used && t.Failed+t.Keyless > 0 }
		if isRepaired := !r.events && !slices.ContainsFunc(r.tables, isIncomplete); isRepaired {
			g.basis = nil
			return nil
		}
		g.basis = newBasis(r)
		g.basis.at, g.basis.catalog = r.sight, failedIn // a repair of the caller's part may have come since
		why := fmt.Sprintf("the watch has stopped at position %d until this is repaired: %v", r.at, failure)
		result.Warnings = append(result.Warnings, firn.SQLWarning{Kind: firn.WarnIncomplete, Message: why})
		return g.publish(result)
	})
	if errors.Is(err, firn.ErrInvalid) || errors.Is(err, firn.ErrProgram) {
		return failure
	}
	return err
}

// publish gives an answer to the waiting watchers that do not have it.
func (g *watchGroup) publish(result *firn.SQLResult) error {
	sum := digestOf(*result)
	g.mu.Lock()
	g.latest = sum
	g.mu.Unlock()
	if _, behind := g.demand(); !behind {
		return nil
	}
	encoded, err := g.encoding.Encode(result)
	if err != nil {
		return err
	}
	answer, err := g.executor.spool.put(encoded)
	if err != nil {
		return err
	}
	defer answer.release()
	g.mu.Lock()
	defer g.mu.Unlock()
	for w, r := range g.requests {
		if r.round <= g.round && r.has != sum {
			delete(g.requests, w)
			w.outcomes <- outcome{answer: answer.open(), digest: sum}
		}
	}
	return nil
}

// fail ends some waiting watches. If a view may only lag, those that ask for an earlier position
// get another round.
func (g *watchGroup) fail(err error, ends func(request) bool) {
	e, known := errors.AsType[*firn.Error](err)
	mayLag := known && e.Retry() != firn.RetryNo
	g.mu.Lock()
	defer g.mu.Unlock()
	for w, r := range g.requests {
		spared := mayLag && w.query.Consistency.AtLeast < g.atLeast
		if r.round <= g.round && !spared && ends(r) {
			delete(g.requests, w)
			w.outcomes <- outcome{err: err}
		}
	}
}

// digest identifies an answer apart from its position.
type digest [sha256.Size]byte

func digestOf(result firn.SQLResult) digest {
	const rowsAtOnce = 256
	hash := sha256.New()
	var buffer []byte
	for rows := range slices.Chunk(result.Rows, rowsAtOnce) {
		buffer = wire.AppendBody(buffer[:0], &wire.SQLRows{Rows: rows})
		hash.Write(buffer)
	}
	result.Rows, result.Position = nil, 0
	hash.Write(wire.AppendBody(buffer[:0], &wire.SQLAnswer{Result: result}))
	return digest(hash.Sum(nil))
}
