package aggregate

import (
	"container/list"
	"context"
	"reflect"
	"runtime"
	"sync"
	"time"

	"github.com/firndb/firn"
)

// stallMax is how long decisions wait in a queue that does not move. The first one may be waiting for
// one of them, or for a store that is down. The queue only avoids conflicts, so passing it is safe.
const stallMax = 5 * time.Second

// queues has the streams that are being decided on. It is global, because programs often make a
// repository for each request.
var queues = struct {
	mu       sync.Mutex // also guards each queue
	byStream map[queueKey]*queue
}{byStream: map[queueKey]*queue{}}

type queueKey struct {
	store  any
	stream string
}

// queue is the decisions for one stream in order of arrival. It is never empty.
type queue struct {
	places list.List // of chan struct{}, which is closed once its place is the first
	moved  time.Time // when the first decision got its turn, or last began a try
}

// place is one decision's place in a queue.
type place struct {
	key     queueKey
	queue   *queue
	element *list.Element
	isFirst chan struct{}
}

// inQueue calls decide with a place at the end of the stream's queue.
func inQueue(store firn.Store, stream string, decide func(*place)) {
	key := queueKey{store, stream}
	if !reflect.ValueOf(store).Comparable() {
		key.store = reflect.TypeOf(store)
	}
	p := join(key)
	defer p.leave()
	decide(p)
}

func join(key queueKey) *place {
	queues.mu.Lock()
	defer queues.mu.Unlock()
	p := &place{key: key, queue: queues.byStream[key], isFirst: make(chan struct{})}
	if p.queue == nil {
		p.queue = new(queue)
		queues.byStream[key] = p.queue
		p.queue.moved = time.Now()
		close(p.isFirst)
	}
	p.element = p.queue.places.PushBack(p.isFirst)
	return p
}

func (p *place) leave() {
	queues.mu.Lock()
	defer queues.mu.Unlock()
	places := &p.queue.places
	wasFirst := places.Front() == p.element
	places.Remove(p.element)
	switch {
	case places.Len() == 0:
		delete(queues.byStream, p.key)
	case wasFirst:
		p.queue.moved = time.Now()
		close(places.Front().Value.(chan struct{}))
	}
}

// beginTry reports whether it is this decision's turn, and when the queue last moved.
func (p *place) beginTry() (hasTurn bool, moved time.Time) {
	queues.mu.Lock()
	defer queues.mu.Unlock()
	hasTurn = p.queue.places.Front() == p.element
	if hasTurn {
		p.queue.moved = time.Now()
	}
	return hasTurn, p.queue.moved
}

// waitForTurn returns when the decision may make its next try.
func (p *place) waitForTurn(ctx context.Context) error {
	if hasTurn, _ := p.beginTry(); hasTurn || isNested() {
		return nil
	}
	patience := stallMax
	if deadline, ok := ctx.Deadline(); ok {
		patience = min(patience, time.Until(deadline)/2)
	}
	for ctx.Err() == nil {
		hasTurn, moved := p.beginTry()
		left := patience - time.Since(moved)
		if hasTurn || left <= 0 {
			return nil
		}
		select {
		case <-p.isFirst:
		case <-time.After(left):
		case <-ctx.Done():
		}
	}
	return ctx.Err()
}

var inQueueName = runtime.FuncForPC(reflect.ValueOf(inQueue).Pointer()).Name()

// isNested reports whether this decision was started by another one, which holds a turn and so must
// not wait for a second. A [Decision] gets no context that could say so, which leaves only the stack.
func isNested() bool {
	var callers [128]uintptr // an outer decision that is further away costs stallMax
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers[:])])
	decisions := 0
	for more := true; more; {
		var frame runtime.Frame
		if frame, more = frames.Next(); frame.Function == inQueueName {
			decisions++
		}
	}
	return decisions > 1
}
