package schedules

import (
	"bytes"
	"cmp"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/record"
)

// pageKeys is the number of keys that long work visits with one reader, which keeps old
// tables and delays the closing of the store.
const pageKeys = 256

// page is like scan, for at most pageKeys keys.
func (r *Reader) page(from, end []byte, visit func(key, value []byte) error) (next []byte, err error) {
	left := pageKeys
	return r.scan(from, end, func(key, value []byte) error {
		if left--; left < 0 {
			return errEnough
		}
		return visit(key, value)
	})
}

// List is a list of schedules that is read page by page. It ignores the query's limit.
type List struct {
	query     firn.ScheduleQuery
	from, end []byte // from is nil at the end
	begun     bool
}

// List begins a list for a valid query.
func (q *Queue) List(query firn.ScheduleQuery) *List {
	query.State = cmp.Or(query.State, firn.SchedulePending)
	l := &List{query: query, from: orderPrefix(query.State), end: orderPrefix(query.State + 1)}
	switch {
	case query.ByKey:
		l.from = latestKey(query.Prefix)
		l.end = keys.PrefixEnd(l.from)
	case query.State == firn.SchedulePending:
		l.from = q.begin()
		if !query.DueBy.IsZero() {
			l.end = dueEnd(query.DueBy)
		}
	}
	return l
}

// skipToCursor moves the beginning of the list after the query's cursor.
func (l *List) skipToCursor(r *Reader) error {
	c := l.query.After
	stored, err := r.storedAfter(c)
	after := orderKey(l.query.State, uint64(c.Position), "\xff") // no UTF-8 has this byte
	if l.query.ByKey {
		after = latestKey(stored)
	} else if l.query.State == firn.SchedulePending {
		after = orderKey(l.query.State, dueRank(record.Micros(c.Due)), stored)
	}
	if bytes.Compare(after, l.from) > 0 {
		l.from = after
	}
	l.begun = true
	return err
}

// More reports whether there is another page.
func (l *List) More() bool { return l.from != nil }

// Next returns the next page, which may be empty.
func (l *List) Next(r *Reader) (page []firn.ScheduleInfo, err error) {
	if !l.begun {
		if err := l.skipToCursor(r); err != nil {
			return nil, err
		}
	}
	q := &l.query
	l.from, err = r.page(l.from, l.end, func(key, value []byte) (err error) {
		var s *Schedule
		if q.ByKey {
			s, err = parse(key, value, readSchedule)
		} else if bytes.HasPrefix(key[min(orderBytes, len(key)):], []byte(q.Prefix)) {
			s, err = r.ordered(key)
		}
		if s == nil || s.State != q.State || !q.DueBy.IsZero() && s.Due > record.Micros(q.DueBy) {
			return err
		}
		info, err := r.info(s)
		page = append(page, info)
		return err
	})
	return page, err
}
