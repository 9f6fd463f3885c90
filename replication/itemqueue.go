package replication

import (
	"slices"

	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/fair"
)

// Costs are in bytes. Applying an event takes about as long as writing so many to the log.
const eventCost = 128

// Once an item of at most lightBytes has waited beside a backlog of larger ones, the next entries are
// short, so that the next such item waits little for those in flight. That costs the backlog more syncs.
const (
	lightBytes     = 4 << 10
	shortEntries   = 256
	shortEntryCost = 256 << 10
	alwaysShort    = 32 << 10 // bytes of items, however small their events are
)

// itemQueue has the items that wait for an entry. As long as all fit into the next one, and it need
// not be short, they keep the order of their arrival, which is cheapest. Otherwise parties take turns, by
// the cost of their items. The items of one party always keep their order.
type itemQueue struct {
	length       int
	arrived      []*item // after all in backlog
	arrivedBytes int64
	backlog      fair.Queue[*turn]
	shortLeft    int // entries
}

// turn is some items of the backlog that share an entry.
type turn struct {
	items       []*item
	bytes, cost int64 // cost is 0 until it is needed
}

// push lets the items share an entry, if they fit into one.
func (q *itemQueue) push(items []*item, bytes int64) {
	if bytes <= entryBytesMax {
		items[0].companions = len(items) - 1
	}
	q.arrived = append(q.arrived, items...)
	q.arrivedBytes += bytes
	q.length += len(items)
}

func (q *itemQueue) moveToBacklog() {
	for rest := q.arrived; len(rest) > 0; {
		first := rest[0]
		first.turn = &turn{items: slices.Clone(rest[:1+first.companions])}
		for _, it := range first.turn.items {
			first.turn.bytes += int64(len(it.data))
		}
		q.backlog.Push(first.party, first.turn)
		rest = rest[1+first.companions:]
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
	return q.length > 0 && len(q.backlog.Of(p)) == 0
}

// lastOf returns the newest item of a party whose caller does not wait, or nil. It cannot be withdrawn.
func (q *itemQueue) lastOf(p fair.Party) *item {
	for _, it := range slices.Backward(q.arrived) {
		if it.party == p && it.ctx != nil {
			return it
		}
	}
	for _, t := range slices.Backward(q.backlog.Of(p)) {
		if it := t.items[0]; it.ctx != nil {
			return it
		}
	}
	return nil
}

// remove is for an item that was pushed alone. It reports whether the item was there.
func (q *itemQueue) remove(it *item) bool {
	q.moveToBacklog()
	if !q.backlog.Remove(it.party, it.turn) {
		return false
	}
	q.length--
	return true
}

// take removes the items of an entry of at most room bytes, and among them those whose callers have
// given up. Both are empty only if the next item needs more room.
func (q *itemQueue) take(room int64) (entry, givenUp []*item) {
	if q.backlog.Len() == 0 && q.arrivedBytes <= min(entryBytesMax, room) && !q.mayNeedShortEntry() {
		entry = slices.Clone(q.arrived)
		q.clearArrived()
	} else {
		entry = q.takeInTurns(room)
	}
	q.length -= len(entry)
	entry = slices.DeleteFunc(entry, func(it *item) bool {
		if it.ctx == nil || it.ctx.Err() == nil {
			return false
		}
		givenUp = append(givenUp, it)
		return true
	})
	return entry, givenUp
}

// mayNeedShortEntry reports whether the items that have arrived could keep a light one waiting for long.
func (q *itemQueue) mayNeedShortEntry() bool {
	if q.arrivedBytes <= alwaysShort {
		return false
	}
	isLight := func(it *item) bool { return len(it.data) <= lightBytes }
	return q.shortLeft > 0 || slices.ContainsFunc(q.arrived, func(it *item) bool {
		return isLight(it) != isLight(q.arrived[0]) && it.party != q.arrived[0].party
	})
}

func (q *itemQueue) takeInTurns(room int64) (entry []*item) {
	q.moveToBacklog()
	var bytes, cost int64
	hasLight := false
	for p, t, ok := q.backlog.Peek(); ok; p, t, ok = q.backlog.Peek() {
		own := t.bytes // suffices while a party is alone, and saves parsing its items
		if q.shortLeft > 0 || hasLight || len(q.backlog.Of(p)) < q.backlog.Len() {
			own = t.costs()
		}
		delaysLight := hasLight && t.bytes > lightBytes
		isFull := bytes+t.bytes > entryBytesMax || (q.shortLeft > 0 || delaysLight) && cost+own > shortEntryCost
		if isFull && len(entry) > 0 || bytes+t.bytes > room {
			if q.shortLeft = max(0, q.shortLeft-1); delaysLight {
				q.shortLeft = shortEntries
			}
			break
		}
		q.backlog.Pop()
		q.backlog.Charge(p, own)
		entry, bytes, cost = append(entry, t.items...), bytes+t.bytes, cost+own
		hasLight = hasLight || t.bytes <= lightBytes && p != "" && len(q.backlog.Of(p)) == 0
	}
	return entry
}

func (t *turn) costs() int64 {
	if t.cost == 0 {
		t.cost = t.bytes
		for _, it := range t.items {
			t.cost += eventCost * int64(1+eventsIn(it.data))
		}
	}
	return t.cost
}

// eventsIn guesses for a short item, which is not worth parsing.
func eventsIn(encoded []byte) (events int) {
	if len(encoded) <= 4*eventCost {
		return 1
	}
	parsed, err := command.ParseItem(encoded)
	if err != nil {
		return 1
	}
	if fire, ok := command.Unwrap(parsed).(*command.Fire); ok {
		return len(fire.Firings)
	}
	writes := command.WritesOf(command.Unwrap(parsed))
	for i := range writes {
		events += max(1, len(writes[i].Records))
	}
	return events
}

func (q *itemQueue) takeAll() (all []*item) {
	q.moveToBacklog()
	for _, t, ok := q.backlog.Pop(); ok; _, t, ok = q.backlog.Pop() {
		all = append(all, t.items...)
	}
	q.length = 0
	return all
}
