package service

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/firndb/firn/engine/command"
)

// appendTurns keeps the pipelined appends of one caller to one stream in order, while one of them
// waits for a search or a check. Appends of other callers, and to other streams, pass it.
type appendTurns struct {
	waiting atomic.Int64 // turns that have not ended; mostly 0

	mu   sync.Mutex
	last map[pipeline]chan struct{} // closed when the newest turn ends
}

// pipeline names a caller by its context, which the appends of a connection share.
type pipeline struct {
	caller <-chan struct{}
	stream string
}

type senderKey struct{}

// AsOneSender returns a context whose appends keep their order even if each derives another context from it.
func AsOneSender(ctx context.Context) context.Context {
	return context.WithValue(ctx, senderKey{}, ctx.Done())
}

func senderOf(ctx context.Context) <-chan struct{} {
	if sender, ok := ctx.Value(senderKey{}).(<-chan struct{}); ok {
		return sender
	}
	return ctx.Done()
}

// pipelinesOf counts the key of a schedule as a stream, so that a cancellation follows its setting.
func pipelinesOf(ctx context.Context, writes []command.Write) (all []pipeline) {
	for _, w := range writes {
		if w.Schedule != nil {
			all = append(all, pipeline{senderOf(ctx), w.Schedule.Key})
		} else if w.Condition == nil {
			all = append(all, pipeline{senderOf(ctx), string(w.Stream)})
		}
	}
	return all
}

// mustWait reports whether an append would overtake an earlier one.
func (o *appendTurns) mustWait(ctx context.Context, writes []command.Write) bool {
	if o.waiting.Load() == 0 {
		return false
	}
	pipelines := pipelinesOf(ctx, writes)
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.ContainsFunc(pipelines, func(p pipeline) bool { return o.last[p] != nil })
}

// turn is the place of an append among those of its caller to the same streams. One goroutine
// uses it. Nil is the turn of an append that has no order.
type turn struct {
	of        *appendTurns // nil once it has ended
	pipelines []pipeline
	earlier   []chan struct{}
	ended     chan struct{}
}

// take returns the next turn, which must be ended.
func (o *appendTurns) take(ctx context.Context, writes []command.Write) *turn {
	t := &turn{of: o, pipelines: pipelinesOf(ctx, writes), ended: make(chan struct{})}
	o.waiting.Add(1)
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.last == nil {
		o.last = map[pipeline]chan struct{}{}
	}
	for _, p := range t.pipelines {
		if earlier := o.last[p]; earlier != nil && earlier != t.ended {
			t.earlier = append(t.earlier, earlier)
		}
		o.last[p] = t.ended
	}
	return t
}

// await returns once the earlier turns have ended.
func (t *turn) await() {
	if t == nil {
		return
	}
	for _, earlier := range t.earlier {
		<-earlier
	}
}

// end waits too, because a later turn knows only of this one.
func (t *turn) end() {
	if t == nil || t.of == nil {
		return
	}
	t.await()
	o := t.of
	t.of = nil
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, p := range t.pipelines {
		if o.last[p] == t.ended {
			delete(o.last, p)
		}
	}
	close(t.ended)
	o.waiting.Add(-1)
}
