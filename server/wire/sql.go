package wire

import (
	"maps"
	"slices"

	"github.com/firndb/firn"
)

// SQL asks for the answer to a query: SQLRows frames if it is long, then SQLAnswer.
type SQL struct{ Query firn.SQLQuery }

func (*SQL) Kind() Kind { return KindSQL }

// WatchSQL asks for the answer to a query, and for another whenever it has changed. The node
// begins an answer if the call has credit, and then sends all of it.
type WatchSQL struct {
	Query  firn.SQLQuery
	Credit uint64 // bytes; see Credit
}

func (*WatchSQL) Kind() Kind { return KindWatchSQL }

func (c *codec) namedArgs(args *map[string]any) {
	names := slices.Sorted(maps.Keys(*args))
	list(c, &names, firn.SQLArgsMax, func(name *string) {
		outer := c.begin(2)
		c.string(name)
		value, known := (*args)[*name]
		c.sqlValue(&value)
		c.end(outer)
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

func (m *SQLRows) fields(c *codec) {
	outer := c.begin(1)
	c.sqlRows(&m.Rows)
	c.end(outer)
}

func (c *codec) sqlRows(rows *[][]any) {
	list(c, rows, anyNumber, func(row *[]any) { list(c, row, anyNumber, c.sqlValue) })
}

// SQLAnswer completes an answer. Its rows follow those of the SQLRows frames before it.
type SQLAnswer struct {
	Result firn.SQLResult `wire:"inline"`
}

func (*SQLAnswer) Kind() Kind { return KindSQLAnswer }

// viewUsed has a view's gaps with only their counts, because the warnings have the rest.
//
//	view used = [name str, version uint, failed uint; [partial uint, keyless uint, first keyless str,
//	             outdated bool]]
func (c *codec) viewUsed(v *firn.ViewUsed) {
	outer := c.begin(length(3, v.Partial > 0 || v.Keyless > 0))
	c.string(&v.Name)
	c.uint(&v.Version)
	c.uint(&v.Failed)
	gaps := c.begin(4)
	c.uint(&v.Partial)
	c.uint(&v.Keyless)
	c.string(new(""))
	c.bool(new(false))
	c.end(gaps)
	c.end(outer)
}
