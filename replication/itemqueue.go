package replication

import (
	"slices"

	"github.com/firndb/firn/internal/fair"
)

// itemCost is what an item costs beside its bytes, in bytes.
const itemCost = 256

// itemQueue has the items that wait for an entry. As long as all fit into the next one, they keep the
// order of their arrival, which is cheapest. Otherwise parties take turns, by the size of their items.
// The items of one party always keep their order.
type itemQueue struct {
	arrived      []*item // after all in backlog
	arrivedBytes int64
	backlog      fair.Queue[*item]
}

func (q *itemQueue) len() int { return len(q.arrived) + q.backlog.Len() }

func (q *itemQueue) push(items []*item) {
	q.arrived = append(q.arrived, items...)
	for _, it := range items {
		q.arrivedBytes += int64(len(it.data))
	}
}

func (q *itemQueue) moveToBacklog() {
	for _, it := range q.arrived {
		q.backlog.Push(it.party, it)
	}
	q.clearArrived()
}

func (q *itemQueue) clearArrived() {
	clear(q.arrived)
	q.arrived, q.arrivedBytes = q.arrived[:0], 0
}

// hasOnlyOthersThan reports whether there are items, and none of a party.
func (q *itemQueue) hasOnlyOthersThan(p fair.Party) bool {
	q.moveToBacklog()
	return q.backlog.Len() > 0 && !q.backlog.Has(p)
}

func (q *itemQueue) remove(it *item) bool {
	q.moveToBacklog()
	return q.backlog.Remove(it.party, it)
}

// take removes the items of an entry of at most room bytes, and on the way those whose callers have
// given up.
func (q *itemQueue) take(room int64) (entry, givenUp []*item) {
	if q.backlog.Len() == 0 && q.arrivedBytes <= min(entryBytesMax, room) && !slices.ContainsFunc(q.arrived, (*item).isGivenUp) {
		entry = slices.Clone(q.arrived)
		q.clearArrived()
		return entry, nil
	}
	q.moveToBacklog()
	for bytes := int64(0); q.backlog.Len() > 0; {
		_, it, _ := q.backlog.Peek()
		size := int64(len(it.data))
		if it.isGivenUp() {
			q.backlog.Pop()
			givenUp = append(givenUp, it)
			continue
		}
		isFull := len(entry) > 0 && bytes+size > entryBytesMax
		if isFull || bytes+size > room {
			break
		}
		q.backlog.Pop()
		q.backlog.Charge(it.party, itemCost+size)
		entry, bytes = append(entry, it), bytes+size
	}
	return entry, givenUp
}

func (it *item) isGivenUp() bool { return it.ctx != nil && it.ctx.Err() != nil }

func (q *itemQueue) takeAll() (all []*item) {
	q.moveToBacklog()
	for _, it, ok := q.backlog.Pop(); ok; _, it, ok = q.backlog.Pop() {
		all = append(all, it)
	}
	return all
}
