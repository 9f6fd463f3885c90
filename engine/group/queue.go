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
}

func (q *queue) len() int { return len(q.flow) + len(q.aside) }

func (q *queue) push(items ...*item) {
	for _, it := range items {
		if it.late {
			q.aside = append(q.aside, it)
		} else {
			heap.Push(&q.flow, it)
		}
	}
}

// giveBack puts items in front of those that became ready before.
func (q *queue) giveBack(items []*item) {
	var aside []*item
	for _, it := range items {
		if it.late {
			aside = append(aside, it)
		} else {
			heap.Push(&q.flow, it)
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
	heap.Init(&q.flow)
	return taken
}

func (q *queue) flowIsNext() bool { return len(q.aside) == 0 || q.turn && len(q.flow) > 0 }

func (q *queue) peek() *item {
	if q.flowIsNext() {
		return q.flow[0]
	}
	return q.aside[0]
}

func (q *queue) pop() *item {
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
