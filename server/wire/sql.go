package wire

import (
	"maps"
	"slices"

	"github.com/firndb/firn"
)

// FeatureViews says that a node knows views and SQL.
const FeatureViews = "views"

// SQL asks for the answer to a query: SQLRows frames if it is long, then SQLAnswer.
//
//	[sql query]
//
//	sql query = [sql str, args array of value, named array of [name str, value], at point,
//	             strict bool, consistency]
type SQL struct{ Query firn.SQLQuery }

func (*SQL) Kind() Kind { return KindSQL }

func (m *SQL) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *SQL) fields(c *codec) {
	later := c.begin(1)
	c.sqlQuery(&m.Query)
	c.end(later)
}

// WatchSQL asks for the answer to a query, and for another whenever it has changed. The node
// begins an answer if the call has credit, and then sends all of it.
//
//	[sql query, credit uint]
type WatchSQL struct {
	Query  firn.SQLQuery
	Credit uint64 // bytes; see Credit
}

func (*WatchSQL) Kind() Kind { return KindWatchSQL }

func (m *WatchSQL) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *WatchSQL) fields(c *codec) {
	later := c.begin(2)
	c.sqlQuery(&m.Query)
	c.uint(&m.Credit)
	c.end(later)
}

func (c *codec) sqlQuery(q *firn.SQLQuery) {
	later := c.begin(6)
	c.string(&q.SQL)
	list(c, &q.Args, firn.SQLArgsMax, c.sqlValue)
	c.namedArgs(&q.Named)
	c.point(&q.At)
	c.bool(&q.Strict)
	c.consistency(&q.Consistency)
	c.end(later)
}

func (c *codec) namedArgs(args *map[string]any) {
	names := slices.Sorted(maps.Keys(*args))
	list(c, &names, firn.SQLArgsMax, func(name *string) {
		later := c.begin(2)
		c.string(name)
		value, known := (*args)[*name]
		c.sqlValue(&value)
		c.end(later)
		if !c.reading {
			return
		}
		if known {
			c.fail("arguments: two have the same name")
		}
		if *args == nil {
			*args = map[string]any{}
		}
		(*args)[*name] = value
	})
}

// SQLRows has rows of the answer that the next SQLAnswer completes.
//
//	[rows array of array of value]
type SQLRows struct{ Rows [][]any }

func (*SQLRows) Kind() Kind { return KindSQLRows }

func (m *SQLRows) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *SQLRows) fields(c *codec) {
	later := c.begin(1)
	c.sqlRows(&m.Rows)
	c.end(later)
}

func (c *codec) sqlRows(rows *[][]any) {
	list(c, rows, anyNumber, func(row *[]any) { list(c, row, anyNumber, c.sqlValue) })
}

// SQLAnswer completes an answer. Its rows follow those of the SQLRows frames before it.
//
//	[columns array of column, rows array of array of value, position uint,
//	 views array of [name str, version uint, failed uint]]
//
//	column = [name str, type str]
type SQLAnswer struct{ Result firn.SQLResult }

func (*SQLAnswer) Kind() Kind { return KindSQLAnswer }

func (m *SQLAnswer) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *SQLAnswer) fields(c *codec) {
	r := &m.Result
	later := c.begin(4)
	list(c, &r.Columns, anyNumber, c.column)
	c.sqlRows(&r.Rows)
	c.position(&r.Position)
	list(c, &r.Views, anyNumber, func(v *firn.ViewUsed) {
		later := c.begin(3)
		c.string(&v.Name)
		c.uint(&v.Version)
		c.uint(&v.Failed)
		c.end(later)
	})
	c.end(later)
}

func (c *codec) column(v *firn.Column) {
	later := c.begin(2)
	c.string(&v.Name)
	c.string((*string)(&v.Type))
	c.end(later)
}
