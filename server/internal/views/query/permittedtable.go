package query

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/sqlfunc"
)

// A build's #permitted is a virtual table with those of #rows that the caller may read. It has these
// columns, and then the view's.
const (
	permittedKey = iota
	permittedSince
	permittedPartial
	permittedValues
)

// The text of a plan is permittedPlanPrefix, and three fields that end with ':':
//
//	the used columns, as SQLite's bits in hexadecimal
//	how the key is compared with each of the first arguments
//	the number of the index whose columns equal the other arguments, or nothing
//
// An index ends with the key, so the rows of one tenant with equal values are together in it. Those
// with a range of values are among all other tenants' rows, so for a range the caller's are scanned.
const permittedPlanPrefix = "rows:"

type permittedVTab struct{ buildTable }

func (t permittedVTab) BestIndex(index *sqlite3.IndexInfo) error {
	rows, comparisons, used := 1e6, "", 0
	use := func(constraint int) {
		used++
		index.ConstraintUsage[constraint].ArgvIndex = used
	}
	for i, c := range index.Constraint {
		how := exactComparisons[c.Op]
		if _, err := index.RHSValue(i); c.Usable && how == equal && err != nil {
			index.IdxNum |= joined
		}
		if c.Usable && how != 0 && c.Column == permittedKey && strings.EqualFold(index.Collation(i), "BINARY") {
			rows, comparisons = rows/10, comparisons+string(how)
			use(i)
		}
	}
	chosen := ""
	if strings.Contains(comparisons, string(equal)) {
		rows = 1
	} else if number, constraints := t.view().equalIndex(index); constraints != nil {
		rows, chosen = 10, strconv.Itoa(number)
		for _, i := range constraints {
			use(i)
		}
	}
	if by := index.OrderBy; len(by) > 0 && by[0].Column == permittedKey {
		if index.OrderByConsumed = true; by[0].Desc {
			index.IdxNum |= keysBackwards
		}
	}
	index.IdxStr = fmt.Sprintf("%s%x:%s:%s:", permittedPlanPrefix, index.ColumnsUsed, comparisons, chosen)
	index.EstimatedRows, index.EstimatedCost = int64(rows)+1, rows+10
	return nil
}

// equalIndex returns the longest index whose columns must all equal something, and those constraints.
func (t *table) equalIndex(info *sqlite3.IndexInfo) (number int, constraints []int) {
	for n, index := range t.Indexes {
		var found []int
		for _, stored := range index {
			if i := t.equalityOn(info, stored); i >= 0 && !slices.Contains(found, i) {
				found = append(found, i)
			}
		}
		if len(found) == len(index) && len(found) > len(constraints) {
			number, constraints = n, found
		}
	}
	return number, constraints
}

// equalityOn returns the constraint that compares one of the view's columns as its index does, or -1.
func (t *table) equalityOn(info *sqlite3.IndexInfo, stored string) int {
	for i, c := range info.Constraint {
		column := c.Column - permittedValues
		if !c.Usable || c.Op != sqlite3.INDEX_CONSTRAINT_EQ || column < 0 || definition.StoredName(column) != stored {
			continue
		}
		collation := "BINARY"
		if t.Columns[column].Type == firn.TimeColumn {
			collation = sqlfunc.Instant
		}
		if strings.EqualFold(info.Collation(i), collation) {
			return i
		}
	}
	return -1
}

// permittedPlan is the text of a plan, parsed.
type permittedPlan struct {
	text        string
	comparisons string
	index       []definition.Column // nil: it uses none

	scanSQL, indexSQL string
}

func (t *table) parsePermittedPlan(text string, backwards bool) permittedPlan {
	fields := strings.Split(strings.TrimPrefix(text, permittedPlanPrefix), ":")
	used, _ := strconv.ParseUint(fields[0], 16, 64)
	selects := "SELECT key, since, partial"
	for i := range t.Columns {
		if used>>min(permittedValues+i, 63)&1 == 1 {
			selects += ", " + definition.StoredName(i)
		} else {
			selects += ", NULL"
		}
	}
	where, order := " WHERE key >= ?1 AND key < ?2", " ORDER BY key"
	if backwards {
		order += " DESC"
	}
	parsed := permittedPlan{text: text, comparisons: fields[1], scanSQL: selects + " FROM #rows" + where + order}
	if number, err := strconv.Atoi(fields[2]); err == nil {
		for _, stored := range t.Indexes[number] {
			where += " AND " + stored + " = ?"
			for i, c := range t.Columns {
				if definition.StoredName(i) == stored {
					parsed.index = append(parsed.index, c)
				}
			}
		}
		parsed.indexSQL = selects + " FROM #rows INDEXED BY #index" + fields[2] + where + order
	}
	return parsed
}

type permittedCursor struct {
	rangeCursor
	plan         permittedPlan
	scansForJoin bool
}

func (t permittedVTab) Open() (sqlite3.VTabCursor, error) {
	rows, err := t.newRangeCursor()
	if err != nil {
		return nil, err
	}
	return &permittedCursor{rangeCursor: rows}, nil
}

// Filter may leave too many of the caller's rows; SQLite checks its conditions again.
func (c *permittedCursor) Filter(flags int, plan string, args ...sqlite3.Value) error {
	backwards := flags&keysBackwards != 0
	if plan != c.plan.text || backwards != c.backwards {
		c.plan = c.table.parsePermittedPlan(plan, backwards)
	}
	if slices.ContainsFunc(args, func(arg sqlite3.Value) bool { return arg.Type() == sqlite3.NULL }) {
		return c.start(c.plan.scanSQL, nil, backwards)
	}
	wanted := allKeys
	for i, how := range []byte(c.plan.comparisons) {
		if args[i].Type() == sqlite3.TEXT {
			wanted.narrow(how, args[i].Text())
		}
	}
	sql, values := c.plan.indexSQL, args[len(c.plan.comparisons):]
	if !c.fitIndex(values) {
		sql, values = c.plan.scanSQL, nil
	}
	c.scansForJoin = values == nil && flags&joined != 0 && !strings.Contains(c.plan.comparisons, string(equal))
	if c.scansForJoin {
		if err := c.checkJoinCost(wanted); err != nil {
			c.run.fail(err)
			return err
		}
	}
	if err := c.start(sql, c.table.permitted.keys.within(wanted), backwards); err != nil {
		return err
	}
	for i, value := range values {
		if err := c.stmt.BindValue(3+i, value); err != nil {
			return err
		}
	}
	return c.step()
}

// checkJoinCost counts a scan for a join. A range of keys may have few of the caller's rows or all, so
// for ranges it compares the rows that were read with all rows, each time that they have doubled.
func (c *permittedCursor) checkJoinCost(wanted keyRange) error {
	t := c.table
	if wanted == allKeys {
		return c.run.countScan(t)
	}
	if t.joinedRows < max(walkStepsFree, 2*t.checkedAtRow) || slices.Contains(c.run.copied, t.ID) {
		return nil
	}
	t.checkedAtRow = t.joinedRows
	most := t.joinedRows / virtualScansMax
	if rows, err := t.countRows(c.reader.DB, most); err != nil || rows >= most {
		return err
	}
	return c.run.needCopy(t)
}

// fitIndex reports whether the index finds all rows that equal some values. SQLite may convert a
// column to compare it with a value of another kind, so that 7 equals '007'.
func (c *permittedCursor) fitIndex(values []sqlite3.Value) bool {
	for i, column := range c.plan.index {
		isText := column.Type == firn.TextColumn || column.Type == firn.TimeColumn || column.Type == firn.JSONColumn || column.Type == firn.DecimalColumn
		if typ := values[i].Type(); typ == sqlite3.BLOB || isText != (typ == sqlite3.TEXT) {
			return false
		}
	}
	return c.plan.index != nil
}

func (c *permittedCursor) Next() error {
	if c.scansForJoin {
		c.table.joinedRows++
	}
	return c.step()
}

func (c *permittedCursor) Column(ctx sqlite3.Context, n int) error {
	ctx.ResultValue(c.stmt.ColumnValue(n))
	return nil
}

// RowID is never called, since the table has a primary key.
func (c *permittedCursor) RowID() (int64, error) { return 0, sqlite3.MISUSE }
