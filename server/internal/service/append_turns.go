package service

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/firndb/firn/engine/command"
)

// appendTurns keeps the pipelined appends of one caller to one stream in order, while one of them
// waits for a search. Appends of other callers, and to other streams, pass it.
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

// inTurn calls propose on a new goroutine, once the earlier calls for these streams have returned.
func (o *appendTurns) inTurn(ctx context.Context, writes []command.Write, propose func()) {
	pipelines, ended := pipelinesOf(ctx, writes), make(chan struct{})
	var earlier []chan struct{}
	o.waiting.Add(1)
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.last == nil {
		o.last = map[pipeline]chan struct{}{}
	}
	for _, p := range pipelines {
		if turn := o.last[p]; turn != nil && turn != ended {
			earlier = append(earlier, turn)
		}
		o.last[p] = ended
	}
	go func() {
		defer o.endTurn(pipelines, ended)
		for _, turn := range earlier {
			<-turn
		}
		propose()
	}()
}

func (o *appendTurns) endTurn(pipelines []pipeline, ended chan struct{}) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, p := range pipelines {
		if o.last[p] == ended {
			delete(o.last, p)
		}
	}
	close(ended)
	o.waiting.Add(-1)
}
