package task

import (
	"context"
	"reflect"
	"time"

	"github.com/firndb/firn/internal/sleep"
)

// Next says when a task's next step is due: after a pause, at a wake-up, or at whichever comes
// first. The zero value has neither, and is for a step that fails.
type Next struct {
	pause   time.Duration
	timed   bool                        // pause is set
	wake    func(context.Context) error // nil: there is no wake-up
	rest    time.Duration
	done    bool
	skipped bool
}

// After asks for the next step after a pause. With 0 or less it follows at once.
func After(pause time.Duration) Next { return Next{}.OrAfter(pause) }

// On asks for the next step when one of the channels has a value or is closed. Nil channels are
// ignored. Nobody receives while a step runs, so a channel must keep its signal: it has a buffer,
// or it gets closed and the step has fetched it before it looked for work.
func On(signals ...<-chan struct{}) Next {
	return When(func(ctx context.Context) error {
		cases := []reflect.SelectCase{{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(ctx.Done())}}
		for _, signal := range signals {
			cases = append(cases, reflect.SelectCase{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(signal)})
		}
		reflect.Select(cases)
		return nil
	})
}

// When asks for the next step when wait returns, which it must do when its context ends.
// An error before that is a failure of the task.
func When(wait func(context.Context) error) Next { return Next{wake: wait} }

// Skip is like After, for a step that has found that its work is not due. A task that was failing
// has not recovered by that.
func Skip(pause time.Duration) Next { return Next{skipped: true}.OrAfter(pause) }

// Undecided is for a step that has left its work to others, whose result a later step returns. As with
// [Skip], a task that was failing has not recovered by that.
func (n Next) Undecided() Next {
	n.skipped = true
	return n
}

// Done ends the task, unless the step has failed.
func Done() Next { return Next{done: true} }

// OrAfter limits the wait for a wake-up.
func (n Next) OrAfter(pause time.Duration) Next {
	n.pause, n.timed = pause, true
	return n
}

// NotBefore adds a rest that neither a wake-up nor a shorter pause ends.
func (n Next) NotBefore(rest time.Duration) Next {
	n.rest = max(n.rest, rest)
	return n
}

// wait returns when the next step is due, or ctx has ended. The error is the wake-up's own.
func (n Next) wait(ctx context.Context) error {
	if n.rest > 0 {
		_ = sleep.For(ctx, n.rest) // the caller sees that ctx has ended
	}
	if n.timed {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, n.pause-n.rest)
		defer cancel()
	}
	if n.wake == nil {
		<-ctx.Done()
		return nil
	}
	err := n.wake(ctx)
	if ctx.Err() != nil {
		return nil
	}
	return err
}
