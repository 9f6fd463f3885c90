package schedules

import (
	"bytes"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// Queue finds the pending schedules that are due first. Pebble steps over deleted keys one
// by one, and every schedule that has fired leaves one before them, so Queue remembers
// where to begin. It is safe for concurrent use.
type Queue struct {
	db      pebbledb.DB
	earlier chan struct{}

	seeking sync.Mutex // held while floor is raised

	mu      sync.Mutex
	totals  Totals
	review  bool   // one is under way
	floor   []byte // no pending schedule that was published has a lower o key
	added   []byte // the lowest one that was published since the last seek began
	watches []*watch
}

func newQueue(db pebbledb.DB, totals Totals, review bool) *Queue {
	return &Queue{db: db, earlier: make(chan struct{}, 1), totals: totals, review: review, floor: orderPrefix(firn.SchedulePending)}
}

// Earlier returns a channel, for one receiver, that gets a value when a schedule may fire
// earlier than Status has said, or a review needs its next step.
func (q *Queue) Earlier() <-chan struct{} { return q.earlier }

func (q *Queue) update(w *writer, review bool) {
	totals, lowest := w.totals, w.lowest
	q.mu.Lock()
	defer q.mu.Unlock()
	q.notifyWatches(w.changes, w.rewritten)
	earlier := lowest != nil && bytes.Compare(lowest, q.floor) <= 0
	resumed := q.totals.Paused && !totals.Paused
	if earlier || resumed || review {
		q.wake()
	}
	q.review = review
	q.totals, q.floor, q.added = totals, lower(q.floor, lowest), lower(q.added, lowest)
}

// Reviewing reports whether a review is under way.
func (q *Queue) Reviewing() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.review
}

func (q *Queue) wake() {
	select {
	case q.earlier <- struct{}{}:
	default:
	}
}

// lower returns the lower of two keys. nil counts as none.
func lower(a, b []byte) []byte {
	if a == nil || b != nil && bytes.Compare(b, a) < 0 {
		return b
	}
	return a
}

func (q *Queue) begin() []byte {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.floor
}

// Status describes the schedules, without the time.
func (q *Queue) Status() (status firn.ScheduleStatus, err error) {
	q.seeking.Lock()
	defer q.seeking.Unlock()
	q.mu.Lock()
	from, totals := q.floor, q.totals
	q.added = nil
	q.mu.Unlock()

	status = firn.ScheduleStatus{
		Paused: totals.Paused, Pending: totals.Keys[firn.SchedulePending],
		Skipped: totals.Keys[firn.ScheduleSkipped], Failed: totals.Keys[firn.ScheduleFailed],
	}
	first := orderPrefix(firn.SchedulePending + 1)
	if status.Pending > 0 {
		err = Read(q.db, func(r *Reader) error {
			key, err := r.scan(from, first, func(_, _ []byte) error { return errEnough })
			if key == nil {
				return err
			}
			s, err := r.ordered(key)
			if err == nil {
				first, status.Next = key, record.Time(s.Due)
			}
			return err
		})
		if err != nil {
			return status, err
		}
	}

	q.mu.Lock()
	defer q.mu.Unlock()
	if q.floor = lower(first, q.added); !bytes.Equal(q.floor, first) {
		q.wake()
	}
	return status, nil
}

// Due is a pending schedule whose time has come.
type Due struct {
	command.Firing
	Actor  string
	SetAt  time.Time
	Writes []command.Write // nil: they were erased, and it will fail

	At         time.Time // its due time
	Streams    []string
	Recurrence firn.Recurrence
}

// due also returns the size of the schedule's writes.
func (r *Reader) due(s *Schedule) (d Due, bytes int, _ error) {
	d = Due{Firing: command.Firing{Key: s.Key, Position: s.Moved}, Actor: s.Actor, SetAt: record.Time(s.Time), At: record.Time(s.Due), Streams: s.Streams, Recurrence: s.Recurrence}
	value, err := r.get(writesKey(s.Set))
	if value != nil && err == nil {
		d.Writes, err = parse(writesKey(s.Set), value, command.ReadScheduled)
	}
	return d, len(value), err
}

// DueOf returns the schedule that a firing would append. It has no writes if there is none.
func (r *Reader) DueOf(f command.Firing, dated bool) (Due, error) {
	s, err := r.Latest(f.Key)
	if err != nil || f.Refusal != nil || !s.pending() || s.Moved != f.Position {
		return Due{}, err
	}
	d, _, err := r.due(s)
	if err != nil {
		return d, err
	}
	return d, s.stamp(d.Writes, f.Advance, dated)
}

// dueEnd returns the o key after those of the schedules that are due at a time.
func dueEnd(t time.Time) []byte {
	return orderKey(firn.SchedulePending, dueRank(record.Micros(t)+1), "")
}
