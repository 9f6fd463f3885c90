package replication

import (
	"errors"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/burst"
)

// flight is an entry in flight.
type flight struct {
	// Set before the entry is passed to Raft, then only read.
	items []*item
	bytes int64
	start time.Time

	// Guarded by coalescer.mu.
	entry  []byte // set if it has one item; see answerLone
	stored bool   // the entry is in this node's log
}

// stored is called when commands were written to this node's log, so the next
// entry may be sent. It does not matter whose commands they were. If they came
// from another leader, the entries in flight here will fail anyway.
func (c *coalescer) stored() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, f := range c.flights {
		f.stored = true
	}
	if c.queue.length > 0 {
		c.poke()
	}
}

// await waits for the result of an entry and answers its items. Raft may lose a
// future when it shuts down. Then this goroutine never ends, and abandon
// answers the callers.
func (c *coalescer) await(f *flight, future raft.ApplyFuture) {
	err := future.Error()
	c.note(err)
	var got applied
	if err == nil {
		got, _ = future.Response().(applied)
		err = got.err
	}
	c.land(f, got.results, err)
}

// answerLone is called by the goroutine that has applied an entry. If that entry has one
// item and nothing else waits, it answers the item, which saves the switch to await.
// Otherwise the goroutine has more to apply, and leaves the answers to await.
//
// Raft passes on the slice that it was given, so its address identifies the flight.
// Equal bytes would not: they could be those of an earlier leader's entry.
func (c *coalescer) answerLone(entry []byte, results []command.Result) {
	var lone *flight
	c.mu.Lock()
	if len(c.flights) == 1 && c.queue.length == 0 && sameSlice(c.flights[0].entry, entry) {
		lone = c.flights[0]
	}
	c.mu.Unlock()
	if lone != nil {
		c.land(lone, results, nil)
	}
}

func sameSlice(a, b []byte) bool { return len(a) > 0 && len(a) == len(b) && &a[0] == &b[0] }

// land answers the items of an entry, unless that was done. It never waits for a client.
func (c *coalescer) land(f *flight, results []command.Result, err error) {
	if !c.remove(f) {
		return
	}
	if err == nil && len(results) != len(f.items) {
		err = errNoResults
	}
	if err != nil {
		err = c.fail(err)
	} else if c.entry != nil {
		c.entry(len(f.items), int(f.bytes), time.Since(f.start))
	}
	var answers burst.Burst
	defer answers.Write()
	for i, it := range f.items {
		if it.ctx != nil {
			answers.Add(it.ctx)
		}
		if err != nil {
			it.answer(command.Result{}, err)
		} else {
			it.answer(results[i], nil)
		}
	}
}

// remove removes an entry that has its result, which makes room for the next
// one. It reports whether the entry was still in flight.
func (c *coalescer) remove(f *flight) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	i := slices.Index(c.flights, f)
	if i < 0 {
		return false
	}
	c.flights = slices.Delete(c.flights, i, i+1)
	c.flying -= f.bytes
	c.held -= f.bytes
	if len(c.flights) == 0 && c.idle != nil {
		close(c.idle)
		c.idle = nil
	}
	if c.queue.length > 0 {
		c.poke()
	}
	return true
}

var errNoResults = errors.New("the entry was applied without results")

// abandon answers all items in flight with err. Their real result is unknown.
func (c *coalescer) abandon(err error) {
	c.mu.Lock()
	flights := slices.Clone(c.flights)
	c.mu.Unlock()
	for _, f := range flights {
		for _, it := range f.items {
			it.answer(command.Result{}, err)
		}
	}
}

// drain waits until nothing is in flight, but at most for limit. Without it,
// Raft would lose the futures of entries in flight when it shuts down.
func (c *coalescer) drain(limit time.Duration) {
	c.mu.Lock()
	if len(c.flights) == 0 {
		c.mu.Unlock()
		return
	}
	if c.idle == nil {
		c.idle = make(chan struct{})
	}
	idle := c.idle
	c.mu.Unlock()
	late := time.NewTimer(limit)
	defer late.Stop()
	select {
	case <-idle:
	case <-late.C:
	}
}
