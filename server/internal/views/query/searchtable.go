package query

import (
	"cmp"
	"errors"
	"slices"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/words"
)

// A build's #search(words) is a virtual table. It has the keys of the current rows that the caller may
// read, and whose searched columns together match. Package sqlrewrite adds it beside a call of matches.
//
// The answer is exact however it was found, and only its size changes a tenant's plan. So what a
// statement does with a tenant's rows, and which errors it meets, does not depend on the words of others.
const searchDeclaration = "CREATE TABLE x(key TEXT, words HIDDEN)"

const (
	entryCost     = 16 // reading a row through the index takes about as long as scanning so many
	probedFirst   = 32 // entries; then four times as many in each round
	probedWordMax = 8  // the longest of a query
)

type searchVTab struct{ buildTable }

func (searchVTab) BestIndex(index *sqlite3.IndexInfo) error {
	for i, c := range index.Constraint {
		if c.Usable && c.Column == 1 && c.Op == sqlite3.INDEX_CONSTRAINT_EQ {
			index.ConstraintUsage[i] = sqlite3.IndexConstraintUsage{ArgvIndex: 1, Omit: true}
			index.EstimatedRows, index.EstimatedCost = 10, 10
			return nil
		}
	}
	return sqlite3.CONSTRAINT
}

type searchCursor struct {
	rangeCursor
	query *words.Query
	rowID int64
	found map[string]bool // keys, while the plan is indexIfRare. The index can give one several times
}

func (t searchVTab) Open() (sqlite3.VTabCursor, error) {
	rows, err := t.newRangeCursor()
	return &searchCursor{rangeCursor: rows}, err
}

func (c *searchCursor) Filter(_ int, _ string, args ...sqlite3.Value) error {
	c.query, c.found = words.NewQuery(args[0].RawText()), map[string]bool{}
	rare, found, err := c.rareWord()
	if err != nil {
		return err
	}
	columns := "key"
	for _, i := range c.table.Search {
		if i != definition.SearchedKey {
			columns += ", " + definition.StoredName(i)
		}
	}
	switch {
	case args[0].Type() == sqlite3.NULL:
		return nil
	case found:
		err = c.start("SELECT "+columns+" FROM #words CROSS JOIN #rows USING (key) WHERE word >= ?1 AND word < ?2", rare, false)
	case c.table.permitted != nil && !c.query.IsEmpty():
		err = c.start("SELECT "+columns+" FROM #rows WHERE key >= ?1 AND key < ?2", c.table.permitted.keys, false)
	case c.run.words == indexIfRare && !c.query.IsEmpty():
		return c.run.needWordsPlan(shortScan)
	default:
		return c.run.needWordsPlan(fullScan)
	}
	if err != nil {
		return err
	}
	return c.Next()
}

// rareWord returns the entries for one word of the query, if reading them is cheaper than scanning
// the caller's rows. Finding that out costs no more than the cheaper way.
func (c *searchCursor) rareWord() (_ keyRanges, found bool, _ error) {
	lookups := c.query.Lookups()
	slices.SortStableFunc(lookups, func(a, b []string) int { return cmp.Compare(len(b[0]), len(a[0])) })
	lookups = lookups[:min(len(lookups), probedWordMax)]
	for most := int64(probedFirst); len(lookups) > 0; most *= 4 {
		for _, prefixes := range lookups {
			entries := rangesOf(prefixes)
			n, err := c.table.count(c.reader.DB, "#words WHERE word >= ?1 AND word < ?2", entries, most)
			if err != nil || n < most {
				return entries, true, err
			}
		}
		if c.run.words == indexIfRare && c.table.permitted == nil && most > rareRowsMax {
			break
		}
		if rows, err := c.table.countRows(c.reader.DB, 4*most*entryCost); err != nil || rows < 4*most*entryCost {
			return nil, false, err
		}
	}
	return nil, false, nil
}

func (c *searchCursor) Next() error {
	for {
		if err := c.step(); err != nil || c.EOF() {
			return err
		}
		if !c.matches() {
			continue
		}
		if c.rowID++; c.run.words == indexIfRare {
			c.found[c.stmt.ColumnText(0)] = true
		}
		if len(c.found) > rareRowsMax {
			return c.run.needWordsPlan(shortScan)
		}
		return nil
	}
}

func (c *searchCursor) matches() bool {
	if p := c.table.permitted; p != nil && !p.keys.has(c.stmt.ColumnText(0)) {
		return false
	}
	c.query.Begin()
	for i := range c.stmt.ColumnCount() {
		if i > 0 || c.table.Search[0] == definition.SearchedKey {
			c.query.Add(c.stmt.ColumnRawText(i))
		}
	}
	return c.query.Matched()
}

func (c *searchCursor) Column(ctx sqlite3.Context, n int) error {
	if n != 0 {
		return errors.ErrUnsupported
	}
	ctx.ResultValue(c.stmt.ColumnValue(0))
	return nil
}

func (c *searchCursor) RowID() (int64, error) { return c.rowID, nil }
