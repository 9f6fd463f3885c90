package firn

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"time"
)

// Change checks in this order: is the call valid, is the stream tombstoned,
// does the expectation fail, can the change be applied to the stream's present
// state.
func (m *memory) Change(ctx context.Context, stream string, expect Expectation, life Life) (Position, error) {
	life, err := checkLife(stream, life)
	if err != nil {
		return 0, err
	}
	if err := m.lock(ctx, Consistency{}); err != nil {
		return 0, err
	}
	defer m.mu.Unlock()

	s := m.status(stream, m.present())
	if s.state == Tombstoned {
		return 0, s.refusal(stream)
	}
	if err := s.meets(stream, expect); err != nil {
		return 0, err
	}
	switch l := life.(type) {
	case Delete:
		if err := s.refusal(stream); err != nil {
			return 0, err
		}
	case Truncate:
		if err := s.refusal(stream); err != nil {
			return 0, err
		}
		if l.Before > s.next {
			return 0, Errorf(ErrInvalid, "cannot truncate stream %q before revision %d; use at most its next revision, %d", stream, l.Before, s.next)
		}
	}
	typ, data := record(life, s.next)
	e := m.accept(Event{
		Stream: lifeStream(stream), Time: m.nextTime(), Count: 1,
		ID: NewID(), Type: typ, ContentType: JSON, Data: data,
	})
	c := change{position: e.Position, next: s.next, life: life}
	if stream == CategoriesStream {
		category := life.(Limits).Category
		m.shared[category] = append(m.shared[category], c)
	} else {
		m.changes[stream] = append(m.changes[stream], c)
	}
	if _, limits := life.(Limits); limits {
		m.noteVisibleMatches()
	}
	return e.Position, nil
}

// lifeStream returns the system stream that records a change to a stream.
func lifeStream(stream string) string {
	if stream == CategoriesStream {
		return CategoriesStream
	}
	return LifeStream(stream)
}

// checkLife returns an error if a change is invalid in itself, else a copy of
// it that shares no memory with the caller.
func checkLife(stream string, life Life) (Life, error) {
	if err := CheckStreamName(stream); err != nil {
		return nil, err
	}
	limits, isLimits := life.(Limits)
	if stream == CategoriesStream && isLimits {
		if err := CheckCategory(limits.Category); err != nil {
			return nil, err
		}
	} else if IsSystem(stream) {
		return nil, Errorf(ErrInvalid, "%.64q is a system stream and cannot be changed; only a category's retention policy can be set, on %s", stream, CategoriesStream)
	} else if limits.Category != "" {
		return nil, Errorf(ErrInvalid, "the retention policy of the category %.64q must be set on the stream %s, not on %.64q", limits.Category, CategoriesStream, stream)
	}
	switch l := life.(type) {
	case nil:
		return nil, Errorf(ErrInvalid, "a change is required for stream %.64q; use delete, tombstone, truncate, limits or metadata", stream)
	case Limits:
		if l.MaxAge != 0 && l.MaxAge < time.Microsecond {
			return nil, Errorf(ErrInvalid, "%s is not a valid maximum age; use at least %s, or 0 for none", l.MaxAge, time.Microsecond)
		}
		l.MaxAge = l.MaxAge.Truncate(time.Microsecond)
		return l, nil
	case Metadata:
		if len(l.Data) > EventBytesMax {
			return nil, Errorf(ErrTooLarge, "%d bytes of metadata is too much for stream %.64q; the limit is %d", len(l.Data), stream, EventBytesMax)
		}
		return Metadata{Data: append([]byte(nil), l.Data...)}, nil
	}
	return life, nil
}

// record returns the type and the data of the event that records a change.
func record(life Life, next Revision) (typ string, data []byte) {
	last := "null"
	if next > 0 {
		last = strconv.FormatUint(uint64(next-1), 10)
	}
	switch l := life.(type) {
	case Delete:
		return TypeDeleted, fmt.Appendf(nil, `{"revision":%s}`, last)
	case Tombstone:
		return TypeTombstoned, fmt.Appendf(nil, `{"revision":%s}`, last)
	case Truncate:
		return TypeTruncated, fmt.Appendf(nil, `{"before":%d}`, l.Before)
	case Metadata:
		if len(l.Data) == 0 {
			return TypeMetadata, []byte("null")
		}
		return TypeMetadata, l.Data
	}
	l := life.(Limits)
	data, _ = json.Marshal(struct { // cannot fail: a string and two numbers
		Category string `json:"category,omitempty"`
		MaxAge   int64  `json:"max_age_us,omitempty"`
		MaxCount uint64 `json:"max_count,omitempty"`
	}{l.Category, l.MaxAge.Microseconds(), l.MaxCount})
	return TypeLimits, data
}

// status is the state of one stream as of a bound.
//
// Deletes, truncations and limits all hide the oldest events of a stream. So
// the visible events are always those from one revision to the last.
type status struct {
	state LifeState
	since Position // of the delete or tombstone; 0 where the stream is live
	next  Revision // the revision of the next event; 0: never written
	first Revision // the first visible revision; equal to next if no event is visible

	truncated Revision // the revisions below it are

	limits   Limits // the stream's own
	metadata []byte
}

// status applies the changes to the stream up to the bound. Tombstones and
// truncations apply to every bound, even to one before them.
func (m *memory) status(stream string, b bound) status {
	events := m.streams[stream]
	s := status{state: Live, next: Revision(len(events))}
	for s.next > 0 && events[s.next-1].Position > b.position {
		s.next--
	}
	tombstoned := Position(0)
	for _, c := range m.changes[stream] {
		if b.asThen && c.position > b.position {
			break
		}
		switch life := c.life.(type) {
		case Tombstone:
			tombstoned = c.position
		case Truncate:
			s.first, s.truncated = max(s.first, life.Before), max(s.truncated, life.Before)
		}
		if c.position > b.position {
			continue
		}
		switch life := c.life.(type) {
		case Delete:
			s.first = max(s.first, c.next)
			if c.next == s.next { // nothing was written after the delete
				s.state, s.since = Deleted, c.position
			}
		case Limits:
			s.limits = life
		case Metadata:
			s.metadata = life.Data
		}
	}
	if tombstoned > 0 {
		s.state, s.since = Tombstoned, tombstoned
	}

	limits := m.limits(stream, s.limits, b)
	if n := Revision(limits.MaxCount); n > 0 && n < s.next {
		s.first = max(s.first, s.next-n)
	}
	for limits.MaxAge > 0 && s.first < s.next && !events[s.first].Time.Add(limits.MaxAge).After(b.time) {
		s.first++
	}
	if s.state != Live || s.first > s.next {
		s.first = s.next
	}
	return s
}

// limits returns the limits in force for a stream: its own and, for each that
// it does not set, that of its category.
func (m *memory) limits(stream string, own Limits, b bound) Limits {
	var shared Limits
	for _, c := range m.shared[Category(stream)] {
		if c.position <= b.position {
			shared = c.life.(Limits)
		}
	}
	if own.MaxAge == 0 {
		own.MaxAge = shared.MaxAge
	}
	if own.MaxCount == 0 {
		own.MaxCount = shared.MaxCount
	}
	return own
}

// meets returns an error if the stream does not meet an expectation.
func (s status) meets(stream string, want Expectation) error {
	actual := None
	if s.next > 0 {
		actual = At(s.next - 1)
	}
	var met bool
	switch want {
	case Any:
		met = true
	case None:
		met = s.next == 0 || s.state == Deleted
	case Exists:
		met = s.next > 0 && s.state == Live
	default:
		met = want == actual
	}
	if met {
		return nil
	}
	return (&ConflictError{Stream: stream, Expected: want, Actual: actual, Deleted: s.state == Deleted}).Err()
}

// refusal returns an error if the stream cannot be read. A stream without
// visible events can be read: it is empty.
func (s status) refusal(stream string) error {
	var e *Error
	switch {
	case s.state == Tombstoned:
		e = Errorf(ErrTombstoned, "the stream %q was tombstoned at position %d, and its name cannot be reused; choose another name", stream, s.since)
		e.Positions = []Position{s.since}
	case s.next == 0:
		e = Errorf(ErrNotFound, "the stream %q does not exist at this point in time; check the name", stream)
	case s.state == Deleted:
		e = Errorf(ErrDeleted, "the stream %q was deleted at position %d; read it as of an earlier point, or append to start it again", stream, s.since)
		e.Positions = []Position{s.since}
	default:
		return nil
	}
	e.Stream = stream
	return e
}

// bound is the point in the past that a query reads: no event after position is
// visible, and the age of events is measured at time.
type bound struct {
	position Position
	time     time.Time
	open     bool // the query named a moment, and events with a time up to it may still be appended
	asThen   bool // later truncations and tombstones do not count
}

// present is the bound of a query without one.
func (m *memory) present() bound { return bound{position: m.head(), time: m.clock()} }

// bound turns a point into a bound. A point after the head means the head.
// stream is the stream that a revision belongs to, if the query is about one.
func (m *memory) bound(p Point, stream string) (bound, error) {
	at := m.head()
	switch p.Kind() {
	case PointNone, PointEnd:
		return m.present(), nil
	case PointStart:
		at = 0
	case PointRevision:
		if events := m.streams[stream]; p.Revision() < Revision(len(events)) {
			at = events[p.Revision()].Position
		}
	case PointPosition:
		at = min(p.Position(), m.head())
	case PointMoment:
		return m.boundAtMoment(p.Moment())
	}
	return bound{position: at, time: m.timeAt(at)}, nil
}

// boundAtMoment returns the bound at the last event that is not after the
// moment.
func (m *memory) boundAtMoment(moment time.Time) (bound, error) {
	at := m.head()
	for at > 0 && m.timeAt(at).After(moment) {
		at--
	}
	if m.head() == 0 {
		return bound{}, Errorf(ErrBeforeStore, "the store has no events yet, so it cannot be read as of %s", moment.Format(time.RFC3339Nano))
	}
	if at == 0 {
		return bound{}, Errorf(ErrBeforeStore, "the store begins at %s; %s is before it", m.timeAt(1).Format(time.RFC3339Nano), moment.Format(time.RFC3339Nano))
	}
	return bound{position: at, time: moment, open: !m.nextTime().After(moment)}, nil
}

// begins reports whether a read that starts at from includes the event: it is
// not before from or, for a read backwards, not after it.
func begins(from Point, e Event, backwards bool) bool {
	var order int // of the event relative to from
	switch from.Kind() {
	case PointNone:
		return true
	case PointStart:
		order = +1
	case PointEnd:
		order = -1
	case PointRevision:
		order = cmp.Compare(e.Revision, from.Revision())
	case PointPosition:
		order = cmp.Compare(e.Position, from.Position())
	case PointMoment:
		order = e.Time.Compare(from.Moment())
	}
	if backwards {
		return order <= 0
	}
	return order >= 0
}
