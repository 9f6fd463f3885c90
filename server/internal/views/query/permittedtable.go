package query

import (
	"slices"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
)

// A build's #permitted is a virtual table with those of #rows that the caller may read. It fails where
// a row is missing; see incomplete.go. It has these columns, and then the view's.
const (
	permittedKey = iota
	permittedSince
	permittedPartial
	permittedValues
)

type permittedVTab struct{ buildTable }

// permittedCursor selects rows by their keys, and by conditions on an index that all tenants share.
// It gives them in the order of one of these, and has two ways to do so. It can walk in that order, and skip
// what the other does not select. Or it can read what the other selects, and sort that. It begins to
// walk, and sorts once it has skipped more rows than sorting would cost.
//
// Both ways give the same sequence. So what a statement does with a tenant's rows, and which errors it
// meets, does not depend on the rows of others.
type permittedCursor struct {
	rangeCursor
	plan         permittedPlan
	keys         keyRanges
	values       []any // of the plan's conditions
	scansForJoin bool

	walks                   bool
	given, skipped, skipMax int64

	failed *firn.ViewFailure // the next row that is missing, or nil
}

const (
	sortedRowsFree = 128
	sortedRowCost  = 2  // in skipped rows
	pageRows       = 64 // that a statement is taken to want of an order

	// sortedRangesMax leaves room for other parameters. A caller with more ranges of keys only walks.
	sortedRangesMax = firn.SQLArgsMax/2 - 50
)

func (t permittedVTab) Open() (sqlite3.VTabCursor, error) {
	rows, err := t.newRangeCursor()
	return &permittedCursor{rangeCursor: rows}, err
}

// Filter may leave too many of the caller's rows; SQLite checks its conditions again.
func (c *permittedCursor) Filter(flags int, plan string, args ...sqlite3.Value) error {
	if backwards := flags&keysBackwards != 0; plan != c.plan.text || backwards != c.plan.backwards {
		c.plan = c.table.parsePermittedPlan(plan, backwards)
	}
	p, keyArgs := &c.plan, args[:len(c.plan.comparisons)]
	c.walks, c.given, c.skipped, c.failed = false, 0, 0, nil
	wanted := c.table.keysWanted(p.comparisons, keyArgs)
	if c.keys = c.table.permitted.ranges().within(wanted); len(c.keys) == 0 {
		return c.start(p.scanSQL, nil, false)
	}
	if err := c.findFailure(keyArgs); err != nil {
		return err
	}
	fits := c.takeValues(args[len(keyArgs):])
	isLookup := strings.Contains(p.comparisons, string(equal)) || fits && p.indexSQL != "" && p.walkSQL == ""
	if c.scansForJoin = flags&joined != 0 && !isLookup; c.scansForJoin {
		if err := c.checkJoinCost(wanted == allKeys && (!fits || p.equalities == 0)); err != nil {
			c.run.fail(err)
			return err
		}
	}
	if err := c.begin(fits); err != nil {
		return err
	}
	return c.Next()
}

// keysWanted returns a range with all keys that meet some comparisons.
func (t *table) keysWanted(comparisons string, args []sqlite3.Value) keyRange {
	wanted := allKeys
	for i, how := range []byte(comparisons) {
		switch {
		case args[i].Type() == sqlite3.NULL:
			return keyRange{}
		case args[i].Type() != sqlite3.TEXT, how == differs, how == like, how == glob:
		case how == ofTenant:
			keys := prefixRange(args[i].Text() + t.Tenants.End)
			wanted = keyRange{max(wanted.from, keys.from), min(wanted.to, keys.to)}
		default:
			wanted.narrow(how, args[i].Text())
		}
	}
	return wanted
}

// takeValues reports whether the index finds all rows that meet the conditions with these values. SQLite
// may convert a column to compare it with a value of another kind, so that 7 equals '007'.
func (c *permittedCursor) takeValues(args []sqlite3.Value) (fit bool) {
	c.values = c.values[:0]
	for i, arg := range args {
		typ := c.table.typeOf(c.plan.compared[i])
		isNumber := typ == firn.IntegerColumn || typ == firn.RealColumn || typ == firn.BooleanColumn
		switch kind := arg.Type(); {
		case kind == sqlite3.NULL:
			c.values = append(c.values, nil)
		case kind == sqlite3.TEXT && !isNumber:
			c.values = append(c.values, arg.Text())
		case kind == sqlite3.INTEGER && isNumber:
			c.values = append(c.values, arg.Int64())
		case kind == sqlite3.FLOAT && isNumber:
			c.values = append(c.values, arg.Float())
		default:
			c.values = make([]any, len(args))
			return false
		}
	}
	return true
}

// begin puts the cursor before its first row.
func (c *permittedCursor) begin(valuesFit bool) error {
	switch p := &c.plan; {
	case p.order != "" && !valuesFit:
		return c.sort("1")
	case p.order == "" && (!valuesFit || p.indexSQL == ""):
		return c.start(p.scanSQL, c.keys, p.backwards)
	case p.walkSQL == "":
		return c.sort(p.where)
	}
	if cheaper, err := c.isSortingCheaper(); err != nil {
		return err
	} else if cheaper {
		return c.sort(c.plan.where)
	}
	ranges := c.keys
	if c.walks = true; c.plan.order != "" {
		ranges = keyRanges{{c.keys[0].from, c.keys[len(c.keys)-1].to}}
	}
	return c.start(c.plan.walkSQL, ranges, c.plan.backwards, c.values...)
}

// isSortingCheaper counts the rows to sort, but only as far as the skipped ones have paid for, or will by the end of a page.
func (c *permittedCursor) isSortingCheaper() (_ bool, err error) {
	most := max(sortedRowsFree, c.skipped/sortedRowCost)
	c.skipMax = 4 * most * sortedRowCost
	if c.plan.order != "" {
		most, c.skipMax = max(most, c.skipped*pageRows/(c.given+1)/sortedRowCost), max(pageRows, 4*c.skipped)
	}
	rows := most
	switch {
	case c.plan.order == "":
		count := func(stmt *sqlite3.Stmt) { rows = stmt.ColumnInt64(0) }
		err = c.reader.Each(c.table.Statement(c.plan.countSQL), count, append([]any{most, nil}, c.values...)...)
	case len(c.keys) <= sortedRangesMax:
		rows, err = c.table.count(c.reader.DB, rowsInRange, c.keys, most)
	}
	return rows < most, err
}

// sort puts the cursor after the rows that it has given.
func (c *permittedCursor) sort(where string) (err error) {
	if c.walks = false; c.plan.order == "" {
		err = c.start(c.plan.indexSQL, c.keys, c.plan.backwards, c.values...)
	} else {
		values := slices.Clone(c.values)
		for _, r := range c.keys {
			values = append(values, r.from, r.to)
		}
		err = c.start(c.plan.sortSQL(where, len(c.keys)), keyRanges{allKeys}, c.plan.backwards, values...)
	}
	for i := int64(0); i < c.given && err == nil; i++ {
		err = c.step()
	}
	return err
}

// checkJoinCost counts a scan for a join. Other reads may have few of the caller's rows or all, so
// for them it compares the rows that were read with all rows, each time that they have doubled.
func (c *permittedCursor) checkJoinCost(scansAll bool) error {
	t := c.table
	if scansAll {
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

func (c *permittedCursor) Next() error {
	for {
		if c.scansForJoin {
			c.table.joinedRows++
		}
		if err := c.step(); err != nil {
			return err
		}
		if c.EOF() || !c.walks || c.isWanted() {
			c.given++
			return c.checkFailure()
		}
		if c.skipped++; c.skipped < c.skipMax {
			continue
		}
		cheaper, err := c.isSortingCheaper()
		if cheaper && err == nil {
			err = c.sort(c.plan.where)
		}
		if err != nil {
			return err
		}
	}
}

// isWanted judges a row of a walk. One through an index has the keys between the caller's ranges too.
func (c *permittedCursor) isWanted() bool {
	if c.stmt.ColumnType(permittedKey) == sqlite3.NULL {
		return false
	}
	return len(c.keys) == 1 || c.keys.has(c.stmt.ColumnText(permittedKey))
}

func (c *permittedCursor) Column(ctx sqlite3.Context, n int) error {
	ctx.ResultValue(c.stmt.ColumnValue(n))
	return nil
}

// RowID is never called, since the table has a primary key.
func (c *permittedCursor) RowID() (int64, error) { return 0, sqlite3.MISUSE }
