package query

import (
	"errors"
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
	"github.com/firndb/firn/server/internal/views/definition"
)

// listTable is a virtual table over a list that can only be read from its start.
//
// SQLite makes no index on a virtual table, and a join would read the list once for each row. So a scan
// that looks up values, or is not the first, copies the columns that it uses into a hash table. SQLite
// checks all conditions again, so a scan may return more than they select.
type listTable struct {
	columns []firn.Column
	keys    [][]string // see [sqlrewrite.Table]
	rows    func(*run) iter.Seq2[listRow, error]
}

// listRow has each value as text; "" is NULL.
type listRow []string

// listScans is what a run has read of the lists.
type listScans struct {
	begun  []*listTable
	copies map[listPlan]map[string][]byte // packed rows, by their packed values in the lookup columns
	bytes  int
}

// listPlan is a way to read a list.
type listPlan struct {
	table  *listTable
	used   int    // a bit for each column
	lookup string // as the conditions in a plan of the table events
}

const (
	listPlanPrefix = "list:"
	listEntryBytes = 80 // of a hash table, beside the key and the rows
)

// selectiveColumns have few rows for each value.
var selectiveColumns = []string{"key", "id", "schedule_id", "stream", "position"}

// listOf returns the list that a name means in a run, or nil.
func (r *run) listOf(name string) *listTable {
	if r.catalog.Find(name) != nil {
		return nil
	}
	return listTables[name]
}

// builtInTables returns the names of the tables that need no definition.
func (r *run) builtInTables() []string {
	lists := slices.DeleteFunc(slices.Sorted(maps.Keys(listTables)), func(name string) bool { return r.listOf(name) == nil })
	return append([]string{definition.EventsTable}, lists...)
}

func (r *reader) registerLists() (err error) {
	for name, t := range listTables {
		err = errors.Join(err, r.CreateModule(name, nil, func(db *sqlite3.Conn, _, _, _ string, _ ...string) (listVTab, error) {
			return listVTab{t, name, r}, db.DeclareVTab(declarationOf(t.columns))
		}))
	}
	return err
}

type listVTab struct {
	*listTable
	name   string
	reader *reader
}

func (t listVTab) BestIndex(index *sqlite3.IndexInfo) error {
	rows, lookup := 1e5, ""
	for i, c := range index.Constraint {
		isEquality := c.Op == sqlite3.INDEX_CONSTRAINT_EQ && c.Column >= 0 && strings.EqualFold(index.Collation(i), "BINARY")
		if !c.Usable || !isEquality {
			continue
		}
		lookup += string([]byte{'a' + byte(c.Column), equal})
		index.ConstraintUsage[i].ArgvIndex = len(lookup) / 2
		if rows /= 2; slices.Contains(selectiveColumns, t.columns[c.Column].Name) {
			rows /= 1e5
		}
	}
	index.IdxNum, index.IdxStr = int(index.ColumnsUsed), listPlanPrefix+t.name+":"+lookup
	index.EstimatedRows, index.EstimatedCost = int64(rows)+1, rows+10
	return nil
}

func (t listVTab) Open() (sqlite3.VTabCursor, error) {
	return &listCursor{listVTab: t, run: t.reader.run}, nil
}

type listCursor struct {
	listVTab
	run    *run
	next   func() (listRow, error, bool) // nil: it reads a copy
	stop   func()
	copied codec.Reader // the rows that are left
	row    listRow      // nil: there is no further one
	number int64
}

func (c *listCursor) Filter(used int, plan string, args ...sqlite3.Value) error {
	r := c.run
	c.end()
	switch {
	case r.listOf(c.name) == nil:
		return r.failScan(r.errNoTable(c.name))
	case !r.At.IsZero() && r.At.Kind() != firn.PointEnd:
		return r.failScan(firn.Errorf(firn.ErrInvalid, "the table %s keeps no history, so it cannot be queried as of %v; omit at", c.name, r.At))
	case slices.ContainsFunc(args, func(arg sqlite3.Value) bool { return arg.Type() == sqlite3.NULL }):
		return nil
	}
	p := listPlan{c.listTable, used, plan[strings.LastIndexByte(plan, ':')+1:]}
	key, ok := p.keyOf(args)
	if !ok {
		p.lookup = ""
	}
	isFirst := !slices.Contains(r.lists.begun, c.listTable)
	if isFirst {
		r.lists.begun = append(r.lists.begun, c.listTable)
	}
	if !isFirst || p.lookup != "" {
		copied, err := r.copyList(p)
		switch {
		case err == nil:
			c.copied.Rest = copied[string(key)]
			return c.Next()
		case !isFirst || !errors.Is(err, firn.ErrTooLarge): // it may be the only scan, which needs no copy
			return r.failScan(err)
		}
	}
	c.next, c.stop = iter.Pull2(c.rows(r))
	return c.Next()
}

// keyOf fails for a value of another type than its column, which SQLite may convert.
func (p listPlan) keyOf(args []sqlite3.Value) (key []byte, ok bool) {
	for i, arg := range args {
		n, isInteger := integerIn(arg)
		switch holdsIntegers := isIntegral(p.table.columns[p.lookup[2*i]-'a']); {
		case holdsIntegers && isInteger:
			key = codec.AppendBytes(key, strconv.FormatInt(n, 10))
		case !holdsIntegers && arg.Type() == sqlite3.TEXT:
			key = codec.AppendBytes(key, arg.RawText())
		default:
			return nil, false
		}
	}
	return key, true
}

func isIntegral(c firn.Column) bool {
	return c.Type == firn.IntegerColumn || c.Type == firn.BooleanColumn
}

func (r *run) copyList(p listPlan) (map[string][]byte, error) {
	if copied := r.lists.copies[p]; copied != nil {
		return copied, nil
	}
	copied, bytes := map[string][]byte{}, r.lists.bytes
	for row, err := range p.table.rows(r) {
		if err != nil {
			return nil, err
		}
		var key []byte
		for i := 0; i < len(p.lookup); i += 2 {
			key = codec.AppendBytes(key, row[p.lookup[i]-'a'])
		}
		rows, known := copied[string(key)]
		if bytes -= len(rows); !known {
			bytes += listEntryBytes + len(key)
		}
		for i, value := range row {
			if p.used&(1<<i) == 0 {
				value = ""
			}
			rows = codec.AppendBytes(rows, value)
		}
		copied[string(key)] = rows
		if bytes += len(rows); bytes > queryMemoryBytes {
			return nil, firn.Errorf(firn.ErrTooLarge, "joining the schedules or parked events needs more than %d MiB of memory; select fewer of their columns, or use IN (SELECT …)", queryMemoryBytes>>20)
		}
	}
	if r.lists.copies == nil {
		r.lists.copies = map[listPlan]map[string][]byte{}
	}
	r.lists.copies[p], r.lists.bytes = copied, bytes
	return copied, nil
}

func (c *listCursor) Next() (err error) {
	switch c.number++; {
	case c.next != nil:
		if c.row, err, _ = c.next(); err != nil {
			return c.run.failScan(err)
		}
	case len(c.copied.Rest) == 0:
		c.row = nil
	default:
		c.row = c.row[:0]
		for range c.columns {
			c.row = append(c.row, string(c.copied.Bytes()))
		}
	}
	return nil
}

func (c *listCursor) EOF() bool { return c.row == nil }

func (c *listCursor) RowID() (int64, error) { return c.number, nil }

func (c *listCursor) Column(ctx sqlite3.Context, n int) error {
	switch value := c.row[n]; {
	case value == "":
	case isIntegral(c.columns[n]):
		number, _ := strconv.ParseInt(value, 10, 64) // it was written as one
		ctx.ResultInt64(number)
	default:
		ctx.ResultText(value)
	}
	return nil
}

// Close is called by SQLite, or when its connection is discarded.
func (c *listCursor) Close() error {
	c.end()
	return nil
}

func (c *listCursor) end() {
	if c.stop != nil {
		c.stop()
	}
	c.next, c.stop, c.row = nil, nil, nil
}
