package views

import (
	"errors"
	"fmt"
	"iter"
	"math"
	"strings"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/cloudevents"
	"github.com/firndb/firn/internal/jsonline"
)

// The table events is a virtual table over ordinary reads. It narrows a read by the statement's
// conditions; SQLite checks them again, so a read may return more than they select.

// eventColumn is a column of the table events. Its value is nil, int64, string or []byte.
type eventColumn struct {
	column
	value func(*firn.Event) any
}

func eventColumnOf(name string, typ firn.ColumnType, value func(*firn.Event) any) eventColumn {
	return eventColumn{column{name: name, typ: typ}, value}
}

// The columns that narrow a read.
const (
	positionColumn = iota
	streamColumn
	categoryColumn
	revisionColumn
	typeColumn
	timeColumn
)

var eventColumns = []eventColumn{
	eventColumnOf("position", firn.IntegerColumn, func(e *firn.Event) any { return int64(e.Position) }),
	eventColumnOf("stream", firn.TextColumn, func(e *firn.Event) any { return e.Stream }),
	eventColumnOf("category", firn.TextColumn, func(e *firn.Event) any { return orNull(firn.Category(e.Stream)) }),
	eventColumnOf("revision", firn.IntegerColumn, func(e *firn.Event) any { return int64(e.Revision) }),
	eventColumnOf("type", firn.TextColumn, func(e *firn.Event) any { return e.Type }),
	eventColumnOf("time", firn.TimeColumn, func(e *firn.Event) any { return timeOrNull(e.Time) }),
	eventColumnOf("data", firn.JSONColumn, dataOrNull),
	eventColumnOf("metadata", firn.JSONColumn, func(e *firn.Event) any { return jsonOrNull(e.Metadata) }),
	eventColumnOf("tags", firn.JSONColumn, tagsOf),
	eventColumnOf("id", firn.TextColumn, func(e *firn.Event) any { return e.ID.String() }),
	eventColumnOf("schema", firn.IntegerColumn, func(e *firn.Event) any { return int64(e.Schema) }),
	eventColumnOf("occurred", firn.TimeColumn, func(e *firn.Event) any { return timeOrNull(e.Occurred) }),
	eventColumnOf("correlation_id", firn.TextColumn, func(e *firn.Event) any { return orNull(e.CorrelationID) }),
	eventColumnOf("causation_id", firn.TextColumn, func(e *firn.Event) any { return orNull(e.CausationID) }),
	eventColumnOf("actor", firn.TextColumn, func(e *firn.Event) any { return orNull(e.Actor) }),
	eventColumnOf("content_type", firn.TextColumn, func(e *firn.Event) any { return e.ContentType }),
	eventColumnOf("data_bytes", firn.BlobColumn, func(e *firn.Event) any {
		if len(e.Data) == 0 || dataOrNull(e) != nil {
			return nil
		}
		return e.Data
	}),
	eventColumnOf("fault", firn.TextColumn, func(e *firn.Event) any {
		if e.Fault == nil {
			return nil
		}
		return e.Fault.Message
	}),
}

// EventColumns returns the columns of the table events.
func EventColumns() (all []firn.Column) {
	for _, c := range eventColumns {
		all = append(all, firn.Column{Name: c.name, Type: c.typ})
	}
	return all
}

func orNull(text string) any {
	if text == "" {
		return nil
	}
	return text
}

func timeOrNull(t time.Time) any {
	if t.IsZero() {
		return nil
	}
	return t.UTC().Format(firn.SQLTimeLayout)
}

func jsonOrNull(text []byte) any {
	if !jsonline.Valid(text) {
		return nil
	}
	return string(text)
}

func dataOrNull(e *firn.Event) any {
	if e.ContentType != firn.JSON && !cloudevents.IsJSON(e.ContentType) {
		return nil
	}
	return jsonOrNull(e.Data)
}

func tagsOf(e *firn.Event) any {
	tags := make([]string, len(e.Tags))
	for i, tag := range e.Tags {
		tags[i] = memberJSON(tag)
	}
	return "[" + strings.Join(tags, ",") + "]"
}

func (r *reader) registerEvents() error {
	return sqlite3.CreateModule(r.Conn, eventsTable, nil, func(db *sqlite3.Conn, _, _, _ string, _ ...string) (eventsVTab, error) {
		columns := make([]string, len(eventColumns))
		for i, c := range eventColumns {
			columns[i] = quoted(c.name) + " " + c.declared()
		}
		return eventsVTab{r}, db.DeclareVTab("CREATE TABLE x(" + strings.Join(columns, ", ") + ")")
	})
}

type eventsVTab struct{ reader *reader }

// A plan has two letters for each condition that it uses: the column, and how it compares.
const (
	equal   = '='
	atLeast = '>'
	atMost  = '<'

	backwards = 1
)

var comparisons = map[sqlite3.IndexConstraintOp]byte{
	sqlite3.INDEX_CONSTRAINT_EQ: equal,
	sqlite3.INDEX_CONSTRAINT_GE: atLeast, sqlite3.INDEX_CONSTRAINT_GT: atLeast,
	sqlite3.INDEX_CONSTRAINT_LE: atMost, sqlite3.INDEX_CONSTRAINT_LT: atMost,
}

// shareLeft estimates which part of all events a condition leaves; 0 if it narrows no read.
func shareLeft(column int, how byte, collation string) float64 {
	ordered := column == positionColumn || column == timeColumn || column == revisionColumn
	switch {
	case column == timeColumn && collation != timeCollation, column != timeColumn && !strings.EqualFold(collation, "BINARY"):
		return 0
	case how == equal:
		return map[int]float64{positionColumn: 1e-7, streamColumn: 1e-6, timeColumn: 1e-5, categoryColumn: 0.2, typeColumn: 0.5, revisionColumn: 0.5}[column]
	case ordered && how != 0:
		return 0.5
	}
	return 0
}

func (eventsVTab) BestIndex(index *sqlite3.IndexInfo) error {
	rows := 1e7
	for i, c := range index.Constraint {
		if share := shareLeft(c.Column, comparisons[c.Op], index.Collation(i)); c.Usable && share > 0 {
			index.IdxStr += string([]byte{'a' + byte(c.Column), comparisons[c.Op]})
			index.ConstraintUsage[i].ArgvIndex = len(index.IdxStr) / 2
			rows *= share
		}
	}
	index.EstimatedRows, index.EstimatedCost = int64(rows)+1, rows+100
	// Times never go back, so the order of positions is also theirs.
	if by := index.OrderBy; len(by) == 1 && (by[0].Column == positionColumn || by[0].Column == timeColumn) {
		if index.OrderByConsumed = true; by[0].Desc {
			index.IdxNum = backwards
		}
	}
	return nil
}

func (t eventsVTab) Open() (sqlite3.VTabCursor, error) {
	c := &eventsCursor{run: t.reader.run}
	if c.run != nil {
		c.run.cursors = append(c.run.cursors, c)
	}
	return c, nil
}

// eventsCursor is a read that is in progress.
type eventsCursor struct {
	run *run
	selection
	next  func() (firn.Event, error, bool)
	stop  func()
	event firn.Event
	ended bool
}

// selection is what the conditions of a statement say about the events that it wants.
type selection struct {
	query               firn.Query
	positions, revision span
	micros              span
	nothing             bool
}

// span is a range of numbers with both ends.
type span struct{ from, to int64 }

var everything = span{math.MinInt64, math.MaxInt64}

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
	isText, isInteger := value.Type() == sqlite3.TEXT, value.Type() == sqlite3.INTEGER
	switch {
	case value.Type() == sqlite3.NULL:
		s.nothing = true
	case column == positionColumn && isInteger:
		s.positions.narrow(how, value.Int64())
	case column == revisionColumn && isInteger:
		s.revision.narrow(how, value.Int64())
	case column == timeColumn && isText:
		if t, ok := parseTime(value.Text()); ok {
			s.micros.narrow(how, t.UnixMicro())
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
	if s.positions.from == s.positions.to {
		return q
	}
	if revision, given := near(s.revision); given && q.Stream != "" {
		q.From = firn.RevisionPoint(firn.Revision(revision))
	} else if micros, given := near(s.micros); given {
		q.From = firn.MomentPoint(time.UnixMicro(micros))
	}
	return q
}

// passed reports whether a read has left the selection at its far end.
func (s *selection) passed(e *firn.Event) bool {
	beyond := func(s2 span, n int64) bool {
		return s.query.Backwards && n < s2.from || !s.query.Backwards && n > s2.to
	}
	return beyond(s.positions, int64(e.Position)) || beyond(s.micros, e.Time.UnixMicro()) || s.query.Stream != "" && beyond(s.revision, int64(e.Revision))
}

func (c *eventsCursor) Filter(order int, plan string, args ...sqlite3.Value) error {
	c.Close()
	c.selection = selection{positions: span{1, int64(c.run.at)}, revision: span{0, everything.to}, micros: everything}
	for i, arg := range args {
		c.add(int(plan[2*i]-'a'), plan[2*i+1], arg)
	}
	if c.ended = c.nothing || c.positions.from > c.positions.to || c.revision.from > c.revision.to; c.ended {
		return nil
	}
	c.query = c.read(order == backwards)
	c.next, c.stop = iter.Pull2(c.run.who.Read(c.run.ctx, c.query))
	return c.Next()
}

func (c *eventsCursor) Next() error {
	for {
		e, err, ok := c.next()
		c.event, c.ended = e, !ok || err != nil || c.passed(&e)
		for _, nothing := range []error{firn.ErrNotFound, firn.ErrDeleted, firn.ErrTombstoned, firn.ErrBeforeStore} {
			if errors.Is(err, nothing) {
				return nil
			}
		}
		if err != nil {
			c.run.fail(err)
			return fmt.Errorf("reading events: %v", err)
		}
		if c.ended || e.Position <= c.run.at {
			return nil
		}
	}
}

func (c *eventsCursor) EOF() bool { return c.ended }

func (c *eventsCursor) RowID() (int64, error) { return int64(c.event.Position), nil }

func (c *eventsCursor) Column(ctx sqlite3.Context, n int) error {
	switch value := eventColumns[n].value(&c.event).(type) {
	case int64:
		ctx.ResultInt64(value)
	case string:
		ctx.ResultText(value)
	case []byte:
		ctx.ResultBlob(value)
	}
	return nil
}

func (c *eventsCursor) Close() error {
	if c.stop != nil {
		c.stop()
	}
	return nil
}
