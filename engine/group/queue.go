package group

import (
	"container/heap"
	"slices"
)

// queue has the items that can be delivered. Those of the flow come in order of
// position. Items that were set aside, and those of streams that catch up, take
// turns with them, in the order in which they became ready: a long replay must
// not keep new events waiting.
type queue struct {
	flow  byPosition
	aside []*item
	turn  bool // the next one is of the flow, if there is one

	// Suspects come first, but not while another is delivered; see prefetch.go.
	suspects    []*item
	suspectsOut int
}

// len returns how many items can be popped.
func (q *queue) len() int {
	if q.suspectIsNext() {
		return len(q.flow) + len(q.aside) + len(q.suspects)
	}
	return len(q.flow) + len(q.aside)
}

func (q *queue) suspectIsNext() bool { return len(q.suspects) > 0 && q.suspectsOut == 0 }

func (q *queue) push(items ...*item) {
	for _, it := range items {
		switch {
		case it.suspect:
			q.suspects = append(q.suspects, it)
		case it.late:
			q.aside = append(q.aside, it)
		default:
			heap.Push(&q.flow, it)
		}
	}
}

// giveBack puts items in front of those that became ready before.
func (q *queue) giveBack(items []*item) {
	var aside []*item
	for _, it := range items {
		if it.late && !it.suspect {
			aside = append(aside, it)
		} else {
			q.push(it)
		}
	}
	if len(aside) > 0 {
		q.aside = append(aside, q.aside...)
	}
}

// takeHidden removes and returns the items that were found hidden.
func (q *queue) takeHidden() []*item { return q.takeIf(func(it *item) bool { return it.hidden }) }

func (q *queue) takeIf(wanted func(*item) bool) (taken []*item) {
	take := func(it *item) bool {
		is := wanted(it)
		if is {
			taken = append(taken, it)
		}
		return is
	}
	q.flow, q.aside = slices.DeleteFunc(q.flow, take), slices.DeleteFunc(q.aside, take)
	q.suspects = slices.DeleteFunc(q.suspects, take)
	heap.Init(&q.flow)
	return taken
}

func (q *queue) flowIsNext() bool { return len(q.aside) == 0 || q.turn && len(q.flow) > 0 }

func (q *queue) peek() *item {
	if q.suspectIsNext() {
		return q.suspects[0]
	}
	if q.flowIsNext() {
		return q.flow[0]
	}
	return q.aside[0]
}

func (q *queue) pop() *item {
	if q.suspectIsNext() {
		it := q.suspects[0]
		q.suspects[0], q.suspects = nil, q.suspects[1:]
		return it
	}
	flow := q.flowIsNext()
	q.turn = !flow
	if flow {
		return heap.Pop(&q.flow).(*item)
	}
	it := q.aside[0]
	q.aside[0] = nil
	q.aside = q.aside[1:]
	return it
}

// byPosition is a heap with the lowest position first.
type byPosition []*item

func (h byPosition) Len() int           { return len(h) }
func (h byPosition) Less(i, j int) bool { return h[i].position < h[j].position }
func (h byPosition) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *byPosition) Push(x any)        { *h = append(*h, x.(*item)) }
func (h *byPosition) Pop() any {
	last := len(*h) - 1
	it := (*h)[last]
	(*h)[last] = nil
	*h = (*h)[:last]
	return it
}
