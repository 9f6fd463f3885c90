package wire

import (
	"maps"
	"slices"

	"github.com/firndb/firn"
)

// FeatureViews says that a node knows views and SQL.
const FeatureViews = "views"

// FeatureSQLWarnings says that a node's answers have warnings, and that a query can fail on them.
const FeatureSQLWarnings = "sql-warnings"

// SQL asks for the answer to a query: SQLRows frames if it is long, then SQLAnswer.
//
//	[sql query]
//	sql query = [sql str, args array of value, named array of [name str, value], at point, strict bool,
//	             consistency, fail on warning bool]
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
	later := c.beginWith(6, oneIf(q.FailOnWarning))
	c.string(&q.SQL)
	list(c, &q.Args, firn.SQLArgsMax, c.sqlValue)
	c.namedArgs(&q.Named)
	c.point(&q.At)
	c.bool(&q.Strict)
	c.consistency(&q.Consistency)
	if later > 0 {
		c.bool(&q.FailOnWarning)
		later--
	}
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
//	[columns array of column, rows array of array of value, position uint, views array of [name str,
//	 version uint, failed uint, gaps], warnings, elapsed duration]
//	column = [name str, type str, static type str, scale uint]
//	warnings = array of [kind str, message str]
type SQLAnswer struct{ Result firn.SQLResult }

func (*SQLAnswer) Kind() Kind { return KindSQLAnswer }

func (m *SQLAnswer) AppendBody(dst []byte) []byte { return appendFields(dst, m) }

func (m *SQLAnswer) fields(c *codec) {
	r := &m.Result
	later := c.beginWith(4, max(oneIf(len(r.Warnings) > 0), 2*oneIf(r.Elapsed > 0)))
	list(c, &r.Columns, anyNumber, c.column)
	c.sqlRows(&r.Rows)
	c.position(&r.Position)
	list(c, &r.Views, anyNumber, func(v *firn.ViewUsed) {
		later := c.beginWith(3, oneIf(v.Partial > 0 || v.Keyless > 0))
		c.string(&v.Name)
		c.uint(&v.Version)
		c.uint(&v.Failed)
		if later > 0 {
			c.viewGaps(&v.Partial, &v.Keyless, new(string), new(bool), new(bool))
			later--
		}
		c.end(later)
	})
	if later > 0 {
		list(c, &r.Warnings, anyNumber, c.sqlWarning)
		later--
	}
	if later > 0 {
		c.duration(&r.Elapsed)
		later--
	}
	c.end(later)
}

func (c *codec) sqlWarning(w *firn.SQLWarning) {
	later := c.begin(2)
	c.string((*string)(&w.Kind))
	c.string(&w.Message)
	c.end(later)
}

func (c *codec) column(v *firn.Column) {
	later := c.beginWith(2, max(oneIf(v.StaticType != ""), 2*oneIf(v.Scale != 0)))
	c.string(&v.Name)
	c.string((*string)(&v.Type))
	if later > 0 {
		c.string((*string)(&v.StaticType))
		later--
	}
	if later > 0 {
		c.int(&v.Scale)
		later--
	}
	c.end(later)
}
