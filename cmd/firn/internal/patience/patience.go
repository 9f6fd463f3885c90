// Package patience ends a command that makes no progress.
package patience

import (
	"context"
	"errors"
	"iter"
	"time"

	"github.com/firndb/firn"
)

// Timer is --timeout: it cancels its context when nothing has moved for so
// long. The time that our own reader takes (a pager, a slow pipe) does not
// count. It belongs to one goroutine.
type Timer struct {
	ctx     context.Context
	cancel  context.CancelCauseFunc
	timer   *time.Timer
	timeout time.Duration
	Endless bool // the client says when to give up
}

var (
	ErrExpired     = errors.New("--timeout expired")
	ErrInterrupted = errors.New("interrupted")
)

func New(ctx context.Context, timeout time.Duration) *Timer {
	p := &Timer{timeout: timeout}
	p.ctx, p.cancel = context.WithCancelCause(ctx)
	p.timer = time.AfterFunc(timeout, func() { p.cancel(ErrExpired) })
	return p
}

// Context ends when the time is up.
func (p *Timer) Context() context.Context { return p.ctx }

func (p *Timer) Stop() {
	p.timer.Stop()
	p.cancel(nil)
}

// Moved says that there was progress: the time starts again.
func (p *Timer) Moved() {
	if !p.Endless {
		p.timer.Reset(p.timeout)
	}
}

// Rest stops the time until the next call of Moved.
func (p *Timer) Rest() { p.timer.Stop() }

// Explain puts an error that came of the context's end into words.
func (p *Timer) Explain(err error) error {
	if !IsCut(err) && !errors.Is(err, firn.ErrTimeout) {
		return err
	}
	if errors.Is(context.Cause(p.ctx), ErrExpired) {
		before := ""
		if stated := (*firn.Error)(nil); errors.As(err, &stated) && stated.Kind != firn.ErrTimeout {
			before = "; before that: " + stated.Message
		}
		return firn.Errorf(firn.ErrTimeout, "no response within %s; the call is slow or queued, or the cluster is down or has no leader (see firn status); raise --timeout to wait longer%s", p.timeout, before)
	}
	if p.ctx.Err() != nil {
		return ErrInterrupted
	}
	return err
}

// Each runs over seq, and counts only the time spent waiting for it.
func Each[T any](p *Timer, seq iter.Seq2[T, error], do func(*T) error) error {
	defer p.Moved()
	for item, err := range seq {
		if err != nil {
			return err
		}
		p.Rest()
		if err := do(&item); err != nil {
			return err
		}
		p.Moved()
	}
	return nil
}

// Timed yields what list yields for a query, under a timer of its own.
func Timed[Q, T any](ctx context.Context, timeout time.Duration, q Q, list func(context.Context, Q) iter.Seq2[T, error]) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		p := New(ctx, timeout)
		defer p.Stop()
		for item, err := range list(p.ctx, q) {
			p.Rest()
			if !yield(item, p.Explain(err)) {
				return
			}
			p.Moved()
		}
	}
}

// IsCut reports whether a call ended because its time did, and did nothing.
func IsCut(err error) bool {
	return errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
}
