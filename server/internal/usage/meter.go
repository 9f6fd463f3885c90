package usage

import (
	"sync/atomic"
	"time"
)

// Meter takes the load of one user. It is safe for concurrent use, and a nil Meter counts nothing.
type Meter struct {
	name string

	// What the table has not collected yet.
	requests, received, sent atomic.Uint64
	queryNanos               atomic.Int64

	references atomic.Int64 // or dropped
}

// dropped marks a meter that the table has given up. Only one without references gets there.
const dropped = -1

// AddRequests counts requests that have arrived.
func (m *Meter) AddRequests(count int) {
	if m != nil {
		m.requests.Add(uint64(count))
	}
}

// AddReceived counts bytes from the user.
func (m *Meter) AddReceived(bytes int) {
	if m != nil {
		m.received.Add(uint64(bytes))
	}
}

// AddSent counts bytes to the user.
func (m *Meter) AddSent(bytes int) {
	if m != nil {
		m.sent.Add(uint64(bytes))
	}
}

// AddQuery counts the time of a query.
func (m *Meter) AddQuery(took time.Duration) {
	if m != nil {
		m.queryNanos.Add(int64(took))
	}
}

// Release ends a use that [Table.Meter] began. What is added afterwards may be lost.
func (m *Meter) Release() {
	if m != nil {
		m.references.Add(-1)
	}
}

// retain fails if the meter was dropped.
func (m *Meter) retain() bool {
	for {
		count := m.references.Load()
		if count == dropped {
			return false
		}
		if m.references.CompareAndSwap(count, count+1) {
			return true
		}
	}
}

// drop fails while the meter is in use.
func (m *Meter) drop() bool { return m.references.CompareAndSwap(0, dropped) }

// take returns what was added since the last call.
func (m *Meter) take() Counts {
	return Counts{
		Requests: m.requests.Swap(0), ReceivedBytes: m.received.Swap(0), SentBytes: m.sent.Swap(0),
		QuerySeconds: time.Duration(m.queryNanos.Swap(0)).Seconds(),
	}
}
