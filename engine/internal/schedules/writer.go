package schedules

import (
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// writer changes schedules in a batch, and reads what it has written.
type writer struct {
	*Reader
	batch     pebbledb.Batch
	totals    Totals
	lowest    []byte // of the o keys of pending schedules that it has written
	changes   []change
	rewritten bool     // an erasure has changed the writes of schedules
	added     []string // the stored keys that it has used for the first time
	err       error    // the first of the batch
}

// put writes a value, or removes the key if value is nil.
func (w *writer) put(key, value []byte) {
	if w.written != nil && key[1] != kindOrder && key[1] != kindTotals { // these are never looked up
		w.written[string(key)] = value
	}
	if w.err != nil {
		return
	}
	if value == nil {
		w.err = w.batch.Delete(key)
	} else {
		w.err = w.batch.Set(key, value)
	}
}

// replace changes the latest schedule of a key. One of the two may be nil.
func (w *writer) replace(before, after *Schedule) {
	if before != nil {
		order := before.orderKey()
		w.put(order, nil)
		if before.pending() {
			w.changes = append(w.changes, change{key: order})
		}
		w.totals.Keys[before.State]--
	} else {
		w.added = append(w.added, after.Key)
	}
	if after == nil {
		w.put(latestKey(before.Key), nil)
		return
	}
	order := after.orderKey()
	w.put(latestKey(after.Key), after.encode())
	w.put(order, []byte{keys.ValueVersion})
	w.totals.Keys[after.State]++
	if after.pending() {
		w.lowest = lower(w.lowest, order)
		w.changes = append(w.changes, change{key: order, added: true})
	}
}

// finish ends a change.
func (w *writer) finish() error {
	w.put(prefix(kindTotals), w.totals.encode())
	return w.err
}
