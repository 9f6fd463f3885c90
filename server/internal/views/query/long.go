package query

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/server/internal/cores"
)

// Why a long query starts again.
var (
	errNoLongSlot  = errors.New("the query must wait for a long slot")
	errWriterWaits = errors.New("the writer needs the file for itself")
)

// longQuery is a query that has asked for more than the ordinary time limit. Most of them are quick, so
// it begins in an ordinary slot. After a twentieth of the ordinary limit it exchanges that for a long
// one, in which it also reads the archive. If none is free, it stops, and waits for one.
type longQuery struct {
	executor *Executor
	isLong   atomic.Bool
}

// timeLimit returns the limit of a query, and the function with which it reads.
func (x *Executor) timeLimit(q *firn.SQLQuery) (time.Duration, func(context.Context, readFunc) error) {
	limit := min(cmp.Or(q.Timeout, x.timeMax), x.longTimeMax)
	if limit <= x.timeMax {
		return limit, x.read
	}
	return limit, (&longQuery{executor: x}).read
}

// read is like [Executor.read], but may also fail with one of the reasons to start again.
func (q *longQuery) read(ctx context.Context, use readFunc) error {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	admit := q.admitAsOrdinary
	if q.isLong.Load() {
		admit = q.executor.readers.awaitLongSlot
	}
	admitted, release, err := admit(ctx, stop)
	if err != nil {
		return err
	}
	defer release()
	err = q.executor.readAdmitted(admitted, cores.Options{Urgent: true, InBackground: q.isLong.Load}, use)
	if cause := context.Cause(ctx); err != nil && (errors.Is(cause, errNoLongSlot) || errors.Is(cause, errWriterWaits)) {
		return cause
	}
	return err
}

func (q *longQuery) admitAsOrdinary(ctx context.Context, stop context.CancelCauseFunc) (_ context.Context, release func(), _ error) {
	p := q.executor.readers
	admitted, releaseOrdinary, err := p.admit(ctx, p.slots)
	if err != nil {
		return nil, nil, err
	}
	exchanged := make(chan func(), 1) // gets the release of the slot that the query has afterwards
	timer := time.AfterFunc(q.executor.timeMax/20, func() {
		q.isLong.Store(true)
		turn, ok := p.longTurns.TryAcquire(fair.Of(ctx))
		if !ok || !p.longSlots.TryAcquire(1) {
			turn.Release()
			stop(errNoLongSlot)
			exchanged <- releaseOrdinary
			return
		}
		releaseOrdinary()
		exchanged <- p.holdLongSlot(turn, stop)
	})
	return admitted, func() {
		if timer.Stop() {
			exchanged <- releaseOrdinary
		}
		(<-exchanged)()
	}, nil
}

func (p *Readers) awaitLongSlot(ctx context.Context, stop context.CancelCauseFunc) (_ context.Context, release func(), _ error) {
	turn, err := p.awaitSlot(ctx, p.longSlots)
	if err != nil {
		return nil, nil, firn.Errorf(firn.ErrBusy, "the query is still queued at its time limit: this node runs %d long queries at once; try again, or use another node", longQueriesMax)
	}
	return ctx, p.holdLongSlot(turn, stop), nil
}

// holdLongSlot lets the writer stop a query that has taken a long slot.
func (p *Readers) holdLongSlot(turn fair.Place, stop context.CancelCauseFunc) (release func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	forget := context.AfterFunc(p.longRuns, func() { stop(errWriterWaits) })
	return func() {
		forget()
		p.longSlots.Release(1)
		turn.Release()
	}
}

// PauseLongQueries stops the long queries until ResumeLongQueries or the end of Exclusively. If there are
// none, it does nothing and reports false.
func (p *Readers) PauseLongQueries() bool {
	if p.longSlots.TryAcquire(longSlotsMax) {
		p.longSlots.Release(longSlotsMax)
		return false
	}
	p.stopLongQueries()
	return true
}

func (p *Readers) stopLongQueries() {
	if p.longStopped {
		return
	}
	p.stopLongRuns()
	_ = p.longSlots.Acquire(context.Background(), longSlotsMax)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.longRuns, p.stopLongRuns = context.WithCancel(context.Background())
	p.longStopped = true
}

// ResumeLongQueries lets those that were stopped start again.
func (p *Readers) ResumeLongQueries() {
	if p.longStopped {
		p.longStopped = false
		p.longSlots.Release(longSlotsMax)
	}
}

// adviseOnLimit adds to the error of a query that has reached its time limit how to get a longer one.
func (x *Executor) adviseOnLimit(err error, limit time.Duration) error {
	tooSlow, ok := errors.AsType[*firn.Error](err)
	if !ok || tooSlow.Kind != firn.ErrTimeout || !tooSlow.Final {
		return err
	}
	if limit < x.longTimeMax {
		tooSlow.Message += fmt.Sprintf(". For more time, give the query a longer timeout, as in firn sql --timeout %v", x.longTimeMax)
	} else {
		tooSlow.Message += ". The node allows no more time; its operator can raise firn serve --max-query-time"
	}
	return tooSlow
}
