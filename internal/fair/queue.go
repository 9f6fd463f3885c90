package fair

import (
	"container/heap"
	"slices"
)

// Queue keeps the order of each party's values, and serves the party that has used least. It is
// start-time fair queueing: each party has a virtual time, which the cost of its work advances. A party
// that was idle starts at the time of the last turn, so it is served next, and has saved nothing up.
//
// The zero value is empty. It is not safe for concurrent use.
type Queue[T comparable] struct {
	lanes   map[Party]*lane[T]
	order   laneHeap[T] // an empty lane stays until it is first, so that its party does not lose its debt
	now     int64
	serials uint64
	length  int
}

type lane[T comparable] struct {
	party  Party
	values []T
	time   int64
	serial uint64 // among lanes of the same time, the oldest is first
	index  int    // in the heap
}

// Len returns the number of values.
func (q *Queue[T]) Len() int { return q.length }

// Of returns the values of a party. They are valid until the queue changes.
func (q *Queue[T]) Of(p Party) []T {
	if l := q.lanes[p]; l != nil {
		return l.values
	}
	return nil
}

// Push adds a value after the others of its party.
func (q *Queue[T]) Push(p Party, v T) {
	l := q.laneOf(p)
	l.values = append(l.values, v)
	q.length++
}

func (q *Queue[T]) laneOf(p Party) *lane[T] {
	l := q.lanes[p]
	if l == nil {
		if q.lanes == nil {
			q.lanes = map[Party]*lane[T]{}
		}
		q.serials++
		l = &lane[T]{party: p, time: q.now, serial: q.serials}
		q.lanes[p] = l
		heap.Push(&q.order, l)
	}
	return l
}

// Peek returns the value whose turn it is. ok is false if there is none.
func (q *Queue[T]) Peek() (p Party, v T, ok bool) {
	for len(q.order) > 0 {
		l := q.order[0]
		if len(l.values) > 0 {
			return l.party, l.values[0], true
		}
		heap.Pop(&q.order)
		delete(q.lanes, l.party)
	}
	return "", v, false
}

// Pop is like Peek, and removes the value. The caller charges its party once the cost is known.
func (q *Queue[T]) Pop() (p Party, v T, ok bool) {
	if p, v, ok = q.Peek(); ok {
		q.now = max(q.now, q.order[0].time)
		q.shift(q.order[0])
	}
	return p, v, ok
}

// PopExcept is like Pop, but passes over some parties, which should be few.
func (q *Queue[T]) PopExcept(passed func(Party) bool) (p Party, v T, ok bool) {
	var aside []*lane[T]
	for p, v, ok = q.Peek(); ok && passed(p); p, v, ok = q.Peek() {
		aside = append(aside, q.order[0])
		heap.Pop(&q.order)
	}
	if ok {
		q.Pop()
	}
	for _, l := range aside {
		l.time = max(l.time, q.now) // or it would save up turns
		heap.Push(&q.order, l)
	}
	return p, v, ok
}

func (q *Queue[T]) shift(l *lane[T]) {
	clear(l.values[:1])
	l.values = l.values[1:]
	q.length--
}

// Charge postpones a party's next turn. All costs of a queue have the same unit. Work for which nobody
// has waited is free.
func (q *Queue[T]) Charge(p Party, cost int64) {
	if q.length == 0 {
		return
	}
	l := q.laneOf(p)
	q.serials++
	l.time, l.serial = l.time+cost, q.serials
	heap.Fix(&q.order, l.index)

	// Otherwise an endless series of new parties would all start before those that have a debt.
	q.now += cost / int64(2*len(q.order))
}

// Remove takes a value out of the queue, and reports whether it was there.
func (q *Queue[T]) Remove(p Party, v T) bool {
	l := q.lanes[p]
	if l == nil {
		return false
	}
	switch i := slices.Index(l.values, v); {
	case i < 0:
		return false
	case i == 0:
		q.shift(l)
	default:
		l.values = slices.Delete(l.values, i, i+1)
		q.length--
	}
	return true
}

// laneHeap is a [heap.Interface].
type laneHeap[T comparable] []*lane[T]

func (h *laneHeap[T]) Len() int { return len(*h) }

func (h *laneHeap[T]) Less(i, j int) bool {
	a, b := (*h)[i], (*h)[j]
	if a.time != b.time {
		return a.time < b.time
	}
	return a.serial < b.serial
}

func (h *laneHeap[T]) Swap(i, j int) {
	all := *h
	all[i], all[j] = all[j], all[i]
	all[i].index, all[j].index = i, j
}

func (h *laneHeap[T]) Push(x any) {
	l, _ := x.(*lane[T])
	l.index, *h = len(*h), append(*h, l)
}

func (h *laneHeap[T]) Pop() any {
	last := len(*h) - 1
	l := (*h)[last]
	(*h)[last], *h = nil, (*h)[:last]
	return l
}
