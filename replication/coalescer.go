package replication

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/fair"
)

// Limits for combining items into entries.
const (
	entryBytesMax  = 512 << 10 // for an entry of several items; a larger item gets an entry of its own
	itemBytesMax   = 16 << 20
	flightsMax     = 2
	flightBytesMax = 4 << 20
)

// coalescer combines items into Raft entries. Items that arrive while an entry
// is being written to this node's log form the next entry. So an idle system
// sends at once, and a busy one combines more, without a timer. While one entry
// is synced on other nodes or applied, this node can write a second one. At
// most two entries and 4 MiB are in flight, so that heartbeats never wait for
// more than that.
type coalescer struct {
	// Set at creation, then only read.
	limit int64
	build func(items [][]byte) (entry []byte)
	send  func(entry []byte) raft.ApplyFuture // passes it to Raft
	note  func(error)                         // called with the result of each entry
	fail  func(error) error                   // converts an error of an entry to the error for its callers
	entry func(items, bytes int, took time.Duration)
	wake  chan struct{} // wakes run after a change

	sending sync.Mutex // held while entries are built and passed to Raft; locked before mu

	mu      sync.Mutex
	queue   itemQueue
	held    int64     // size of all items that are queued or in flight
	flights []*flight // the entries in flight
	flying  int64     // size of their items
	crowded bool      // the last entry had several items
	stopped error
	idle    chan struct{} // closed when nothing is in flight; set if drain waits
}

// item is the request of one caller.
type item struct {
	data  []byte
	party fair.Party
	ctx   context.Context // for a caller that does not wait: if ctx ends, the item leaves the queue; otherwise nil
	done  func(command.Result, error)

	queuedAt time.Time
	answered atomic.Bool // done was called or is being called

	// Guarded by coalescer.mu.
	sent       bool          // the item has left the queue
	left       chan struct{} // closed then; nil unless somebody waits for that
	companions int           // so many items after it share its entry
	turn       *turn         // set when it enters the backlog
}

type outcome struct {
	result command.Result
	err    error
}

// applied is the FSM's result for one entry.
type applied struct {
	results []command.Result
	err     error
}

// propose waits until the item is applied, or certainly will not be, or ctx
// ends.
func (c *coalescer) propose(ctx context.Context, data []byte) (command.Result, error) {
	if ctx.Err() != nil {
		return command.Result{}, unsent(ctx, 0)
	}
	answer := make(chan outcome, 1)
	it := &item{data: data, party: fair.Of(ctx), done: func(r command.Result, err error) { answer <- outcome{r, err} }}
	if err := c.submit(it); err != nil {
		return command.Result{}, err
	}
	select {
	case o := <-answer:
		return o.result, o.err
	case <-ctx.Done():
	}
	if c.withdraw(it) {
		return command.Result{}, unsent(ctx, time.Since(it.queuedAt))
	}
	return command.Result{}, firn.Errorf(firn.ErrUnknown, "the request ended while the append was in flight (%v); it may have been stored, so retry it with the same ids", ctx.Err())
}

// proposeThen is propose for a caller that does not wait. It calls done exactly
// once, even if ctx has ended. done must not block.
func (c *coalescer) proposeThen(ctx context.Context, data []byte, done func(command.Result, error)) {
	it := &item{data: data, party: fair.Of(ctx), ctx: ctx, done: done}
	if err := c.submit(it); err != nil {
		it.answer(command.Result{}, err)
	}
}

// submit adds items to the queue, all or none, and makes sure that they are sent as soon as
// possible.
func (c *coalescer) submit(items ...*item) error {
	room, lone, err := c.enqueue(items...)
	if err != nil {
		return err
	}
	if lone && c.sending.TryLock() {
		c.sendAll() // for a single caller, this saves a switch between goroutines
		c.sending.Unlock()
	} else if room { // otherwise stored or remove wakes run
		c.poke()
	}
	return nil
}

// unsent returns the error for a caller whose context ended before anything was
// done.
func unsent(ctx context.Context, queued time.Duration) error {
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return firn.Errorf(firn.ErrTimeout, "the request timed out before the append was sent, after %v in the queue of the log; nothing was done", queued.Round(time.Millisecond))
	}
	return ctx.Err()
}

// enqueue adds items to the queue. room reports that an entry may be sent. lone
// reports that no other item is likely to follow: nothing is in flight, and the last
// entry had only one.
func (c *coalescer) enqueue(items ...*item) (room, lone bool, err error) {
	n, now := int64(0), time.Now()
	for _, it := range items {
		it.queuedAt = now
		if len(it.data) == 0 || len(it.data) > itemBytesMax {
			return false, false, firn.Errorf(firn.ErrTooLarge, "the item is %d bytes; it must be 1 to %d", len(it.data), itemBytesMax)
		}
		n += int64(len(it.data))
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.stopped != nil:
		return false, false, c.stopped
	case c.held+n > c.limit && !c.mayUseReserve(items[0].party, n):
		return false, false, firn.Errorf(firn.ErrBusy, "%d bytes of appends are waiting on this node, the limit is %d; try again", c.held, c.limit)
	}
	c.queue.push(items, n)
	c.held += n
	return c.hasRoom(), len(c.flights) == 0 && !c.crowded, nil
}

// mayUseReserve lets a party that has nothing queued exceed the limit a little, so that another
// party's flood refuses none of its items. The caller holds mu.
func (c *coalescer) mayUseReserve(p fair.Party, bytes int64) bool {
	return c.held+bytes <= fair.Limit(c.limit, 0) && c.queue.hasOnlyOthersThan(p)
}

// hasRoom reports whether another entry may be in flight. The caller holds mu.
func (c *coalescer) hasRoom() bool {
	n := len(c.flights)
	return n == 0 || n < flightsMax && c.flights[n-1].stored
}

// withdraw removes an item from the queue. It reports whether the item was
// there.
func (c *coalescer) withdraw(it *item) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if it.sent || !c.queue.remove(it) {
		return false
	}
	c.held -= int64(len(it.data))
	return true
}

// poke wakes run.
func (c *coalescer) poke() {
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

// run sends entries until done is closed.
func (c *coalescer) run(done <-chan struct{}) {
	for {
		select {
		case <-c.wake:
			c.sending.Lock()
			c.sendAll()
			c.sending.Unlock()
		case <-done:
			return
		}
	}
}

// sendAll sends queued items as far as the limits allow. The caller holds
// sending, so entries are sent in the order in which they were built.
func (c *coalescer) sendAll() {
	for {
		f, given := c.next()
		for _, it := range given {
			it.answer(command.Result{}, unsent(it.ctx, time.Since(it.queuedAt)))
		}
		if f == nil && len(given) == 0 {
			return
		}
		if f == nil {
			continue
		}
		data := make([][]byte, len(f.items))
		for i, it := range f.items {
			data[i] = it.data
		}
		f.start = time.Now()
		entry := c.build(data)
		if len(f.items) == 1 {
			c.mu.Lock()
			f.entry = entry
			c.mu.Unlock()
		}
		go c.await(f, c.send(entry))
	}
}

// next removes the items of the next entry from the queue. f is nil if there
// are none, or if enough is in flight. It also waits until the previous entry
// is written to the log. An entry sent earlier would have to wait for that
// anyway, with fewer items, and would need a sync of its own.
//
// given are items whose callers have given up.
func (c *coalescer) next() (f *flight, given []*item) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.queue.length == 0 || !c.hasRoom() {
		return nil, nil
	}
	room := int64(itemBytesMax) // a single entry may be larger than the limit for entries in flight; it is then sent alone
	if len(c.flights) > 0 {
		room = flightBytesMax - c.flying
	}
	f = new(flight)
	f.items, given = c.queue.take(room)
	for _, it := range given {
		it.leave()
		c.held -= int64(len(it.data))
	}
	if len(f.items) == 0 {
		return nil, given
	}
	for _, it := range f.items {
		it.leave()
		f.bytes += int64(len(it.data))
	}
	c.flights = append(c.flights, f)
	c.flying += f.bytes
	c.crowded = len(f.items) > 1
	return f, given
}

// leave notes that the item has left the queue. The caller holds mu.
func (it *item) leave() {
	if it.sent = true; it.left != nil {
		close(it.left)
	}
}

// answer calls the caller's done, unless abandon has already done so.
func (it *item) answer(r command.Result, err error) {
	if it.answered.CompareAndSwap(false, true) {
		it.done(r, err)
	}
}

// stop refuses all queued and all later items with err.
func (c *coalescer) stop(err error) {
	c.mu.Lock()
	c.stopped = err
	refused := c.queue.takeAll()
	for _, it := range refused {
		it.leave()
		c.held -= int64(len(it.data))
	}
	c.mu.Unlock()
	for _, it := range refused {
		it.answer(command.Result{}, err)
	}
}
