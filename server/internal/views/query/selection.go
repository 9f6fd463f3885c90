package query

import (
	"math"
	"strconv"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// selection is what the conditions of a statement say about the events that it wants.
type selection struct {
	query               firn.Query
	positions, revision span
	micros              span
	nothing             bool

	bounds         int64 // the number of conditions that positions and micros stand for
	boundsPosition bool  // one of them is on the position
}

// span is a range of numbers with both ends.
type span struct{ from, to int64 }

var everything = span{math.MinInt64, math.MaxInt64}

func (s *span) has(n int64) bool { return s.from <= n && n <= s.to }

func (s *span) narrow(how byte, n int64) {
	if how != atMost {
		s.from = max(s.from, n)
	}
	if how != atLeast {
		s.to = min(s.to, n)
	}
}

// add narrows the selection. It ignores a value of another type, which SQLite may convert.
func (s *selection) add(column int, how byte, value sqlite3.Value) {
	isText := value.Type() == sqlite3.TEXT
	n, isInteger := integerIn(value)
	switch {
	case value.Type() == sqlite3.NULL:
		s.nothing = true
	case column == positionColumn && isInteger:
		s.positions.narrow(how, n)
		s.bounds, s.boundsPosition = s.bounds+1, true
	case column == revisionColumn && isInteger:
		s.revision.narrow(how, n)
	case column == timeColumn && isText:
		if t, ok := timeIn(value.Text()); ok {
			s.micros.narrow(how, t.UnixMicro())
			s.bounds++
		}
	case column == streamColumn && isText:
		s.query.Stream = value.Text()
		s.nothing = s.nothing || firn.CheckStreamName(s.query.Stream) != nil || firn.IsSystem(s.query.Stream)
	case column == categoryColumn && isText:
		s.query.Category = value.Text()
		s.nothing = s.nothing || firn.CheckCategory(s.query.Category) != nil
	case column == typeColumn && isText:
		s.query.Types = []string{value.Text()}
	}
}

// integerIn returns the integer as which a value compares with a column of integers. Text counts
// too, because the _key of a view is text even if it is a position.
func integerIn(value sqlite3.Value) (int64, bool) {
	switch value.Type() {
	case sqlite3.INTEGER:
		return value.Int64(), true
	case sqlite3.FLOAT:
		return value.Int64(), float64(value.Int64()) == value.Float()
	case sqlite3.TEXT:
		n, err := strconv.ParseInt(value.Text(), 10, 64)
		return n, err == nil
	}
	return 0, false
}

// timeIn returns the one time that may equal a text. All earlier ones are less, and all later ones
// greater. A month, such as 2026-03, sorts just before its first day.
func timeIn(text string) (time.Time, bool) {
	t, ok := sqlfunc.ParseTime(text)
	if !ok {
		t, ok = sqlfunc.ParseTime(text + "-01")
	}
	compare := func(d time.Duration) int {
		return sqlfunc.CompareInstants(t.Add(d).AppendFormat(nil, firn.SQLTimeLayout), []byte(text))
	}
	return t, ok && compare(-time.Microsecond) < 0 && compare(time.Microsecond) > 0
}

func (s *selection) isEmpty() bool {
	return s.nothing || s.positions.from > s.positions.to || s.revision.from > s.revision.to || s.micros.from > s.micros.to
}

// read returns the query that begins at the selection's near end. It has no bound, as of which
// it would show streams that were deleted later.
func (s *selection) read(backwards bool) firn.Query {
	q := s.query
	if q.Backwards = backwards; q.Stream != "" {
		q.Category = ""
	}
	q.All = q.Stream == "" && q.Category == ""
	near := func(s span) (int64, bool) {
		if backwards {
			return s.to, s.to != everything.to
		}
		return s.from, s.from > 0
	}
	position, _ := near(s.positions)
	q.From = firn.PositionPoint(firn.Position(position))
	if s.positions.from == s.positions.to { // a filter would search on after that position
		q.Types, q.Limit = nil, 1
		return q
	}
	if revision, given := near(s.revision); given && q.Stream != "" {
		q.From = firn.RevisionPoint(firn.Revision(revision))
	} else if micros, given := near(s.micros); given {
		q.From = firn.MomentPoint(time.UnixMicro(micros))
	}
	return q
}

// has reports whether an event is within the bounds. A read begins at only one of them.
func (s *selection) has(e *firn.Event) bool {
	return s.positions.has(int64(e.Position)) && s.micros.has(e.Time.UnixMicro())
}

// passed reports whether a read has left the selection at its far end.
func (s *selection) passed(e *firn.Event) bool {
	beyond := func(s2 span, n int64) bool {
		return s.query.Backwards && n < s2.from || !s.query.Backwards && n > s2.to
	}
	return beyond(s.positions, int64(e.Position)) || beyond(s.micros, e.Time.UnixMicro()) || s.query.Stream != "" && beyond(s.revision, int64(e.Revision))
}

// isLast reports whether an event is at the far end of the positions, so that no other need be read.
func (s *selection) isLast(e *firn.Event) bool {
	if s.query.Backwards {
		return int64(e.Position) == s.positions.from
	}
	return int64(e.Position) == s.positions.to
}
