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
	items  []*item
	bytes  int64
	stored bool // guarded by coalescer.mu; the entry is in this node's log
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
	if len(c.queue) > 0 {
		c.poke()
	}
}

// land waits for the result of an entry and answers its items. Raft may lose a
// future when it shuts down. Then this goroutine never ends, and abandon
// answers the callers.
func (c *coalescer) land(f *flight, start time.Time, future raft.ApplyFuture) {
	err := future.Error()
	c.note(err)
	var got applied
	if err == nil {
		got, _ = future.Response().(applied)
		err = got.err
		if err == nil && len(got.results) != len(f.items) {
			err = errNoResults
		}
	}
	if err == nil && c.entry != nil {
		c.entry(len(f.items), int(f.bytes), time.Since(start))
	}
	if err != nil {
		err = c.fail(err)
	}
	c.landed(f)
	var answers burst.Burst
	defer answers.Write()
	for i, it := range f.items {
		if it.ctx != nil {
			answers.Add(it.ctx)
		}
		if err != nil {
			it.answer(command.Result{}, err)
		} else {
			it.answer(got.results[i], nil)
		}
	}
}

// landed removes an entry that has its result, which makes room for the next
// one.
func (c *coalescer) landed(f *flight) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.flights = slices.DeleteFunc(c.flights, func(other *flight) bool { return other == f })
	c.flying -= f.bytes
	c.held -= f.bytes
	if len(c.flights) == 0 && c.idle != nil {
		close(c.idle)
		c.idle = nil
	}
	if len(c.queue) > 0 {
		c.poke()
	}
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
