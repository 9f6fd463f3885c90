package schedules

import (
	"bytes"
	"context"
	"encoding/binary"
	"slices"
	"time"

	"github.com/firndb/firn/engine/record"
)

// Overdue knows which streams have a pending schedule whose time has come. While none is due it costs
// one comparison. Otherwise it reads each due schedule once, and follows their changes. It is not safe
// for concurrent use.
type Overdue struct {
	queue *Queue
	watch *watch // nil: it has read nothing

	next    []byte              // it has the schedules that are due and have a lower o key
	streams map[string][]string // of those schedules, by o key
	ranks   map[string][]uint64 // of their due times, sorted, by stream
}

// NewOverdue returns an empty Overdue, which must be cleared after its use.
func (q *Queue) NewOverdue() *Overdue { return &Overdue{queue: q} }

// Clear frees its memory. It can be used again.
func (o *Overdue) Clear() {
	if o.watch != nil {
		o.queue.endWatch(o.watch)
		*o = Overdue{queue: o.queue}
	}
}

// Has reports whether a schedule for a stream was due by a time, which is not after the last update's.
func (o *Overdue) Has(stream string, by time.Time) bool {
	ranks := o.ranks[stream]
	return len(ranks) > 0 && ranks[0] <= dueRank(record.Micros(by))
}

// IsPaused reports whether schedules are paused.
func (o *Overdue) IsPaused() bool {
	o.queue.mu.Lock()
	defer o.queue.mu.Unlock()
	return o.queue.totals.Paused
}

// Update reads what has changed or become due. It keeps only the streams that count. If those are
// others than before, it must be cleared first.
func (o *Overdue) Update(ctx context.Context, now time.Time, counts func(stream string) bool) error {
	changes, complete := o.queue.takeChanges(o.watch)
	if !isDue(o.queue.begin(), now) {
		o.Clear()
		return nil
	}
	if !complete {
		o.Clear()
		o.watch, changes = o.queue.beginWatch(), nil
		o.next, o.streams, o.ranks = o.queue.begin(), map[string][]string{}, map[string][]uint64{}
	}
	if len(changes) == 0 && !isDue(o.next, now) {
		return nil
	}
	err := Read(o.queue.db, func(r *Reader) error {
		for _, c := range changes {
			if err := o.apply(r, c, now, counts); err != nil {
				return err
			}
		}
		next, err := r.scan(o.next, pendingEnd, func(key, _ []byte) error {
			if !isDue(key, now) {
				return errEnough
			}
			if err := ctx.Err(); err != nil {
				return err
			}
			return o.add(r, key, counts)
		})
		if o.next = next; next == nil {
			o.next = pendingEnd
		}
		return err
	})
	if err != nil {
		o.Clear()
	}
	return err
}

func (o *Overdue) apply(r *Reader, c change, now time.Time, counts func(string) bool) error {
	switch {
	case !c.added:
		o.remove(c.key)
	case isDue(c.key, now):
		return o.add(r, c.key, counts)
	default:
		o.next = lower(o.next, c.key)
	}
	return nil
}

// add takes the schedule as the reader has it. That may be newer than the change, and still overdue, as
// when a recurring schedule catches up.
func (o *Overdue) add(r *Reader, key []byte, counts func(string) bool) error {
	s, err := r.Latest(string(key[orderBytes:]))
	if err != nil || !s.pending() {
		return err
	}
	key = s.orderKey()
	o.remove(key)
	streams := slices.DeleteFunc(s.Streams, func(stream string) bool { return !counts(stream) })
	for _, stream := range streams {
		i, _ := slices.BinarySearch(o.ranks[stream], rankOf(key)+1)
		o.ranks[stream] = slices.Insert(o.ranks[stream], i, rankOf(key))
	}
	if len(streams) > 0 {
		o.streams[string(key)] = streams
	}
	return nil
}

func (o *Overdue) remove(key []byte) {
	for _, stream := range o.streams[string(key)] {
		ranks := o.ranks[stream]
		i, _ := slices.BinarySearch(ranks, rankOf(key))
		copy(ranks[1:], ranks[:i]) // mostly nothing, since the earliest fires first
		if o.ranks[stream] = ranks[1:]; len(ranks) == 1 {
			delete(o.ranks, stream)
		}
	}
	delete(o.streams, string(key))
}

// isDue reports whether a pending schedule at an o key, or at a bound of these keys, would be due.
func isDue(key []byte, now time.Time) bool {
	if len(key) < orderBytes {
		return bytes.Compare(key, pendingEnd) < 0
	}
	return rankOf(key) <= dueRank(record.Micros(now))
}

func rankOf(key []byte) uint64 { return binary.BigEndian.Uint64(key[orderBytes-8:]) }
