// Package wakeup wakes only those readers at the head whom a new event may concern.
//
// A reader describes what it wants as filters, and arms its [Waiter] at the head. Apply looks each
// new event up in a tree of all filters, so its work does not grow with the readers that want other
// events. A waiter stays armed until a batch has an event for it. The reader may then skip all
// earlier batches.
//
// A needless wake-up is harmless, because the reader still checks each event. A missed one would
// lose an event. Three rules prevent that:
//
//  1. A batch becomes visible and is looked up under one lock, and a waiter is armed under that lock
//     only if its reader is at the head.
//  2. Definitions decide which stored events a query selects. So a change of them wakes everybody, and
//     drops all filters.
//  3. So does a batch whose events cannot be looked up.
package wakeup

import (
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/match"
)

// Index has the waiters of a store. It is safe for concurrent use, and its zero value is ready.
type Index struct {
	mu      sync.Mutex
	head    firn.Position // the events up to here were looked up
	modelAt firn.Position // of the definitions with which all filters were made
	closed  bool

	root        node
	waiters     map[*Waiter]struct{}      // those whose filters are in the tree
	armed       int                       // how many of them are armed
	derivations map[*match.Derivation]int // how often their interests name each
	event       event                     // reused for each lookup
}

// Interest describes at least the events that a reader wants.
type Interest struct {
	Filters     []Filter
	Derivations []*match.Derivation // the rules that can give an event one of the filters' tags
}

// Waiter is one reader's entry in an index, whose lock guards it. Its zero value is ready.
type Waiter struct {
	woken chan struct{}

	nodes       []*node // where its filters end
	unlisted    []*node // those of them that do not list it
	derivations []*match.Derivation

	armed bool
	from  firn.Position // where it was last armed
	quiet firn.Position // unless it is armed: no event after from and up to here concerns it
}

// Arm returns a channel that receives a value once an event after a position may concern the waiter, or
// the index is closed. It calls interest, under its lock, if it does not have the waiter's filters.
// They must be made with the definitions as of that position.
func (x *Index) Arm(w *Waiter, after firn.Position, interest func() Interest) <-chan struct{} {
	x.mu.Lock()
	defer x.mu.Unlock()
	if w.armed {
		return w.woken
	}
	if w.woken == nil {
		w.woken = make(chan struct{}, 1)
	}
	select {
	case <-w.woken: // the reader has continued without it
	default:
	}
	if x.closed || x.head > after {
		w.woken <- struct{}{}
		return w.woken
	}
	if _, known := x.waiters[w]; !known {
		x.add(w, interest())
	}
	for _, n := range w.unlisted {
		n.waiters[w] = struct{}{}
	}
	w.unlisted, w.armed, w.from = w.unlisted[:0], true, after
	x.armed++
	return w.woken
}

func (x *Index) add(w *Waiter, interest Interest) {
	if x.waiters == nil {
		x.waiters, x.derivations = map[*Waiter]struct{}{}, map[*match.Derivation]int{}
	}
	x.waiters[w] = struct{}{}
	for _, f := range interest.Filters {
		w.nodes = append(w.nodes, x.root.acquire(f))
	}
	w.unlisted, w.derivations = append(w.unlisted, w.nodes...), interest.Derivations
	for _, d := range w.derivations {
		x.derivations[d]++
	}
}

// QuietThrough returns how far the events after a position are known not to concern the waiter. That is
// the position itself, or the end of a later append.
func (x *Index) QuietThrough(w *Waiter, after firn.Position) firn.Position {
	x.mu.Lock()
	defer x.mu.Unlock()
	switch {
	case after < w.from:
		return after
	case w.armed:
		return max(after, x.head)
	}
	return max(after, w.quiet)
}

// Remove releases a waiter's filters.
func (x *Index) Remove(w *Waiter) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.remove(w)
}

func (x *Index) remove(w *Waiter) {
	x.wake(w)
	for _, n := range w.nodes {
		delete(n.waiters, w)
		n.release()
	}
	for _, d := range w.derivations {
		if x.derivations[d]--; x.derivations[d] == 0 {
			delete(x.derivations, d)
		}
	}
	w.nodes, w.unlisted, w.derivations = nil, nil, nil
	delete(x.waiters, w)
}

func (x *Index) removeAll() {
	for w := range x.waiters {
		x.remove(w)
	}
}

func (x *Index) wake(w *Waiter) {
	if w.armed {
		w.armed, w.quiet = false, x.head
		x.armed--
		w.woken <- struct{}{} // Arm has emptied it
	}
}

// wakeListed empties the node's list, so that readers who are busy or slow cost later events nothing.
func (x *Index) wakeListed(n *node) {
	for w := range n.waiters {
		x.wake(w)
		w.unlisted = append(w.unlisted, n)
	}
	clear(n.waiters)
}

// Publish calls show, which makes the state after a batch visible, and wakes those whom the batch
// concerns. sealed are the layers that the batch has sealed.
func (x *Index) Publish(next *lookup.State, sealed []*layers.Tail, show func()) {
	x.mu.Lock()
	defer x.mu.Unlock()
	show()
	reached := x.head
	for _, t := range sealed {
		reached = x.lookUp(&t.View, reached)
	}
	reached = x.lookUp(next.Tail, reached)
	if reached != next.Progress.Head || next.Definitions.ModelAt != x.modelAt {
		x.removeAll()
	}
	x.head, x.modelAt = next.Progress.Head, next.Definitions.ModelAt
}

// lookUp wakes the waiters for a layer's events after a position, and returns how far it got.
func (x *Index) lookUp(v *layers.View, after firn.Position) firn.Position {
	if after+1 < v.First || after+1 >= v.End() {
		return after
	}
	e := &x.event
	defer e.reset("", nil, nil)
	for i := int(after + 1 - v.First); i < len(v.Records) && x.armed > 0; i++ {
		r := &v.Records[i]
		e.reset(v.Streams[r.Stream], v.BytesOf(r), x.derivations)
		x.root.visit(e, x.wakeListed)
		if e.err != nil {
			return after // the readers report it
		}
	}
	return v.End() - 1
}

// Close wakes all waiters, and those that are armed later.
func (x *Index) Close() {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.closed = true
	x.removeAll()
}
