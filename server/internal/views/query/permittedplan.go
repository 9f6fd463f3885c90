package query

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// The text of a plan for #permitted is permittedPlanPrefix, and five fields that end with ':':
//
//	the used columns, as SQLite's bits in hexadecimal
//	how the key is compared with each of the first arguments
//	the number of an index, or nothing
//	how its columns are compared with the other arguments: equalities, then the bounds of the next column
//	the order of the rows as numbers of columns, negative if descending; nothing if it is that of the keys
const permittedPlanPrefix = "rows:"

// Further ways to compare. Those after same only tell which failed rows cannot matter.
const (
	same     = 'i'
	differs  = 'd'
	like     = 'l'
	glob     = 'g'
	ofTenant = 't'
)

var (
	operators = map[byte]string{
		equal: "=", atLeast: ">=", above: ">", atMost: "<=", below: "<", same: "IS", differs: "<>", like: "LIKE", glob: "GLOB",
	}
	keyFilters = map[sqlite3.IndexConstraintOp]byte{
		sqlite3.INDEX_CONSTRAINT_NE: differs, sqlite3.INDEX_CONSTRAINT_LIKE: like, sqlite3.INDEX_CONSTRAINT_GLOB: glob,
	}

	// mayEndEarly only chooses between two right plans. To read all rows, sorting is faster than an index.
	mayEndEarly = regexp.MustCompile(`(?i)\b(limit|min|max)\b`)
)

func (t permittedVTab) BestIndex(info *sqlite3.IndexInfo) error {
	view, rows, comparisons, used := t.view(), 1e6, "", 0
	use := func(constraint int) {
		used++
		info.ConstraintUsage[constraint].ArgvIndex = used
	}
	if view.incomplete { // a scan would fail, so any join that avoids it is better
		rows = 1e15
	}
	for i, c := range info.Constraint {
		if _, err := info.RHSValue(i); c.Usable && exactComparisons[c.Op] == equal && err != nil {
			info.IdxNum |= joined
		}
		if how := view.keyComparison(c); how != 0 && strings.EqualFold(info.Collation(i), "BINARY") {
			rows, comparisons = rows/10, comparisons+string(how)
			use(i)
		}
	}
	var index indexUse
	if strings.Contains(comparisons, string(equal)) {
		rows = 1
	} else if !view.incomplete {
		index = view.bestIndex(info, mayEndEarly.MatchString(t.reader.run.SQL))
		rows = min(rows, index.rows())
	}
	for _, i := range index.constraints {
		use(i)
	}
	by, order := info.OrderBy, ""
	switch {
	case index.gives:
		info.OrderByConsumed = true
		for _, term := range by {
			order += fmt.Sprintf("%s%d,", map[bool]string{true: "-"}[term.Desc], term.Column)
		}
	case len(by) > 0 && by[0].Column == permittedKey:
		if info.OrderByConsumed = true; by[0].Desc {
			info.IdxNum |= keysBackwards
		}
	}
	info.IdxStr = fmt.Sprintf("%s%x:%s:%s:%s:%s:", permittedPlanPrefix, info.ColumnsUsed, comparisons, index.number, index.comparisons, order)
	info.EstimatedRows, info.EstimatedCost = int64(rows)+1, rows+10
	return nil
}

// keyComparison returns how a constraint selects keys, or 0.
func (t *table) keyComparison(c sqlite3.IndexConstraint) byte {
	isTenant := c.Column >= permittedValues && t.Columns[c.Column-permittedValues].Name == definition.TenantColumn
	switch {
	case !c.Usable:
	case c.Column == permittedKey && exactComparisons[c.Op] != 0:
		return exactComparisons[c.Op]
	case !t.incomplete:
	case c.Column == permittedKey:
		return keyFilters[c.Op]
	case isTenant && exactComparisons[c.Op] == equal:
		return ofTenant
	}
	return 0
}

// indexUse is what an index can do for a statement. The zero value uses none.
type indexUse struct {
	number      string
	constraints []int
	comparisons []byte // one for each of those
	equalities  int
	gives       bool // the order
}

func (u indexUse) worth() int {
	worth := 6*u.equalities + len(u.constraints) - u.equalities
	if u.gives {
		worth += 3
	}
	return worth
}

// rows is what SQLite assumes of an index.
func (u indexUse) rows() float64 {
	if u.equalities > 0 {
		return 10
	}
	return 1e6 / float64(1+3*len(u.constraints))
}

// bestIndex prefers, of two that do the same, the one with fewer columns.
func (t *table) bestIndex(info *sqlite3.IndexInfo, mayEndEarly bool) (best indexUse) {
	length := 0
	for n := range t.Indexes {
		columns := t.indexColumns(n)
		u := t.useOf(columns, info)
		u.number, u.gives = strconv.Itoa(n), u.gives && mayEndEarly
		if u.worth() > best.worth() || u.worth() == best.worth() && len(columns) < length {
			best, length = u, len(columns)
		}
	}
	return best
}

func (t *table) useOf(columns []int, info *sqlite3.IndexInfo) (u indexUse) {
	add := func(column int, wanted ...byte) bool {
		for i, c := range info.Constraint {
			how := exactComparisons[c.Op]
			if c.Op == sqlite3.INDEX_CONSTRAINT_IS || c.Op == sqlite3.INDEX_CONSTRAINT_ISNULL {
				how = same
			}
			fits := c.Usable && c.Column == column && slices.Contains(wanted, how) && !slices.Contains(u.constraints, i)
			if fits && strings.EqualFold(info.Collation(i), t.collationOf(column)) {
				u.constraints, u.comparisons = append(u.constraints, i), append(u.comparisons, how)
				return true
			}
		}
		return false
	}
	for u.equalities < len(columns) && add(columns[u.equalities], equal, same) {
		u.equalities++
	}
	if u.equalities < len(columns) {
		fixed, next := columns[:u.equalities], columns[u.equalities]
		add(next, above, atLeast)
		add(next, below, atMost)
		first := slices.IndexFunc(info.OrderBy, func(term sqlite3.IndexOrderBy) bool { return !slices.Contains(fixed, term.Column) })
		u.gives = first >= 0 && info.OrderBy[first].Column == next && info.Distinct() == 0
	}
	return u
}

// indexColumns returns the columns of #permitted that an index has before the key, with which each ends.
func (t *table) indexColumns(number int) (columns []int) {
	for _, stored := range t.Indexes[number] {
		column := permittedKey
		for storedName(column) != stored {
			column++
		}
		if column == permittedKey {
			break
		}
		columns = append(columns, column)
	}
	return columns
}

// storedName returns the name of a column of #permitted in #rows.
func storedName(column int) string {
	if column < permittedValues {
		return []string{"key", "since", "partial"}[column]
	}
	return definition.StoredName(column - permittedValues)
}

// typeOf returns the type of a column of #permitted other than the key.
func (t *table) typeOf(column int) firn.ColumnType {
	if column < permittedValues {
		return firn.IntegerColumn
	}
	return t.Columns[column-permittedValues].Type
}

func (t *table) collationOf(column int) string {
	if t.typeOf(column) == firn.TimeColumn {
		return sqlfunc.Instant
	}
	return "BINARY"
}
