package query

import (
	"errors"
	"iter"
	"slices"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/noevents"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// The table events is a virtual table over ordinary reads. It narrows a read by the statement's
// conditions; SQLite checks them again, so a read may return more than they select.

func (r *reader) registerEvents() error {
	return r.CreateModule(definition.EventsTable, nil, func(db *sqlite3.Conn, _, _, _ string, _ ...string) (eventsVTab, error) {
		return eventsVTab{r}, db.DeclareVTab(declarationOf(eventColumns, hiddenColumns...))
	})
}

type eventsVTab struct{ reader *reader }

// After its prefix, a plan has two letters for each condition that it uses: the column, and how it
// compares.
const (
	planPrefix = definition.EventsTable + ":"

	equal   = '='
	atLeast = '>'
	atMost  = '<'
)

// The flags of a plan.
const (
	backwards = 1 << iota
	usesCategory
	usesType
	usesUpcast // a column that upcasters can change
	mayMerge   // the argument after the conditions is that of the table; see eventcounts.go
	skipsFaults
	wantsFaults
)

var columnsOfFlags = map[int]uint64{
	usesCategory: columnSet("category"),
	usesType:     columnSet("type"),
	usesUpcast:   columnSet("type", "data", "data_bytes", "schema", "tags", "fault"),
}

// columnSet returns columns as SQLite lists those that a statement uses.
func columnSet(names ...string) (set uint64) {
	for _, name := range names {
		set |= 1 << slices.IndexFunc(eventColumns, func(c firn.Column) bool { return c.Name == name })
	}
	return set
}

var comparisons = map[sqlite3.IndexConstraintOp]byte{
	sqlite3.INDEX_CONSTRAINT_EQ: equal,
	sqlite3.INDEX_CONSTRAINT_GE: atLeast, sqlite3.INDEX_CONSTRAINT_GT: atLeast,
	sqlite3.INDEX_CONSTRAINT_LE: atMost, sqlite3.INDEX_CONSTRAINT_LT: atMost,
}

// shareLeft estimates which part of all events a condition leaves; 0 if it narrows no read.
func shareLeft(column int, how byte, collation string) float64 {
	ordered := column == positionColumn || column == timeColumn || column == revisionColumn
	switch {
	case column == timeColumn && collation != sqlfunc.Instant, column != timeColumn && !strings.EqualFold(collation, "BINARY"):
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
	index.IdxStr = planPrefix
	for i, c := range index.Constraint {
		if share := shareLeft(c.Column, comparisons[c.Op], index.Collation(i)); c.Usable && share > 0 {
			index.IdxStr += string([]byte{'a' + byte(c.Column), comparisons[c.Op]})
			index.ConstraintUsage[i].ArgvIndex = (len(index.IdxStr) - len(planPrefix)) / 2
			rows *= share
		}
	}
	args := (len(index.IdxStr) - len(planPrefix)) / 2
	for i, c := range index.Constraint {
		if c.Column == boundsColumn && c.Usable && index.IdxNum&mayMerge == 0 {
			args++
			index.ConstraintUsage[i].ArgvIndex = args
			index.IdxNum |= mayMerge
		}
	}
	for i, c := range index.Constraint {
		if flag := faultFlag(c); flag != 0 { // only for an argument does SQLite check that an outer join allows it
			args++
			index.ConstraintUsage[i].ArgvIndex = args
			index.IdxNum, rows = index.IdxNum|flag, rows*0.75
		}
	}
	for flag, columns := range columnsOfFlags {
		if index.ColumnsUsed&columns != 0 {
			index.IdxNum |= flag
		}
	}
	index.EstimatedRows, index.EstimatedCost = int64(rows)+1, rows+100
	// Times never go back, so the order of positions is also theirs.
	if by := index.OrderBy; len(by) == 1 && (by[0].Column == positionColumn || by[0].Column == timeColumn) {
		if index.OrderByConsumed = true; by[0].Desc {
			index.IdxNum |= backwards
		}
	}
	return nil
}

func (t eventsVTab) Open() (sqlite3.VTabCursor, error) { return &eventsCursor{run: t.reader.run}, nil }

// readsMax is how many reads one statement may have in progress. Each holds an event outside the
// memory of SQLite.
const readsMax = 32

// lateReadsMax is where it gets cheaper to start again than to check each read for lost events.
// A join begins a read for each row.
const lateReadsMax = 100

// eventsCursor is a read that is in progress.
type eventsCursor struct {
	run *run
	selection
	flags    int
	argument int64 // of the table; -1: none
	next     func() (*eventRow, error, bool)
	stop     func() // nil: there is no further row
	row      *eventRow
}

// eventRow is a row of the table. It is valid until the next one is read.
type eventRow struct {
	firn.Event
	weight int64 // the number of events that it stands for
}

var noRow eventRow

func (c *eventsCursor) Filter(flags int, plan string, args ...sqlite3.Value) error {
	c.end()
	isFirst := !c.run.events
	if c.run.events = true; isFirst && c.run.usesOldUpcasters() {
		return c.run.failScan(errNotReady)
	}
	c.selection = selection{positions: span{1, int64(c.run.at)}, revision: span{0, everything.to}, micros: everything}
	plan = plan[len(planPrefix):]
	c.flags, c.argument = flags, -1
	if flags&mayMerge != 0 {
		c.argument = args[len(plan)/2].Int64()
	}
	for i, arg := range args[:len(plan)/2] {
		c.add(int(plan[2*i]-'a'), plan[2*i+1], arg)
	}
	if c.isEmpty() {
		return nil
	}
	if c.run.reads == readsMax {
		return c.run.failScan(firn.Errorf(firn.ErrTooLarge, "the query reads the table events in more than %d places at once; read it once in a WITH … AS MATERIALIZED", readsMax))
	}
	c.query = c.read(flags&backwards != 0)
	c.query.Raw = flags&usesUpcast == 0
	if c.query.Stream == "" && c.run.store.Outdated() {
		c.run.lateReads++
	}
	if c.run.lateReads > lateReadsMax {
		return c.run.failScan(firn.ErrConflict)
	}
	c.run.reads++
	// Rows can be merged only if each of the statement's bounds has come here, and was understood.
	if c.bounds == c.argument && c.positions.from < c.positions.to {
		c.next, c.stop = iter.Pull2(c.run.countedRows(&c.selection, flags))
	} else {
		c.next, c.stop = iter.Pull2(c.run.plainRows(&c.selection))
	}
	return c.Next()
}

// plainRows yields a row for each event of a selection.
func (r *run) plainRows(s *selection) iter.Seq2[*eventRow, error] {
	return func(yield func(*eventRow, error) bool) {
		row := eventRow{weight: 1}
		var err error
		for row.Event, err = range r.who.Read(r.ctx, r.store, s.query) {
			if err != nil || s.passed(&row.Event) {
				break
			}
			if s.has(&row.Event) && (!yield(&row, nil) || s.isLast(&row.Event)) {
				return
			}
		}
		if err != nil && !noevents.Is(err) && !errors.Is(err, firn.ErrBeforeStore) { // a table is empty before the first event
			yield(nil, err)
		}
	}
}

func (c *eventsCursor) Next() error {
	row, err, ok := c.next()
	for ok && err == nil && row.Fault != nil && c.flags&skipsFaults != 0 {
		row, err, ok = c.next()
	}
	if err != nil {
		return c.run.failScan(err)
	}
	c.row = row
	if !ok {
		c.end()
	}
	return nil
}

func (c *eventsCursor) EOF() bool { return c.stop == nil }

func (c *eventsCursor) RowID() (int64, error) { return int64(c.row.Position), nil }

func (c *eventsCursor) Column(ctx sqlite3.Context, n int) error {
	switch {
	case n == boundsColumn && c.argument < 0: // no row would match
		return c.run.failScan(firn.Errorf(firn.ErrInternal, "the query plan for this count has no bounds; use FROM events NOT INDEXED"))
	case n == boundsColumn:
		ctx.ResultInt64(c.argument)
		return nil
	case n == weightColumn:
		ctx.ResultInt64(c.row.weight)
		return nil
	}
	column, e := &eventColumns[n], &c.row.Event
	if e.Fault != nil && upcastColumns&(1<<n) != 0 && c.flags&wantsFaults == 0 {
		if err := c.run.readAsStored(e); err != nil {
			return c.run.failScan(err)
		}
	}
	switch value := eventValues[n](e).(type) {
	case int64:
		ctx.ResultInt64(value)
	case string:
		if column.Type == firn.JSONColumn {
			c.run.noteDepth(e, column.Name, value)
			c.run.noteFields(e)
		}
		ctx.ResultText(value)
	case []byte:
		ctx.ResultBlob(value)
	}
	return nil
}

// Close is called by SQLite, or when its connection is discarded.
func (c *eventsCursor) Close() error {
	c.end()
	return nil
}

func (c *eventsCursor) end() {
	if c.stop != nil {
		c.stop()
		c.run.reads--
	}
	c.next, c.stop, c.row = nil, nil, &noRow
}

// usesOldUpcasters reports whether a view of the statement may have other upcasters than the table events.
func (r *run) usesOldUpcasters() bool {
	return slices.ContainsFunc(r.tables, func(t *table) bool {
		return t.used && (r.store.DefinedAt() > r.catalog.DefinedAt || r.catalog.Find(t.Name).Successor(t.Layout) != nil)
	})
}
