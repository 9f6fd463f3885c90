package query

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// permittedPlan is the text of a plan, parsed into statements. In them, ?1 and ?2 are the bounds of
// keys, and the values of the conditions follow.
type permittedPlan struct {
	text        string
	backwards   bool
	comparisons string // of the key
	compared    []int  // the column of each condition
	equalities  int

	selects string // the columns after the key
	where   string // the conditions
	order   string // "" for that of the keys

	scanSQL  string // the caller's rows by key, without the conditions
	walkSQL  string // in the promised order; the key of a row that is not wanted is NULL
	indexSQL string // the wanted rows from the index, by key
	countSQL string // the index's entries that meet the conditions, up to ?1
}

func (t *table) parsePermittedPlan(text string, backwards bool) permittedPlan {
	fields := strings.Split(strings.TrimPrefix(text, permittedPlanPrefix), ":")
	p := permittedPlan{text: text, backwards: backwards, comparisons: fields[1], where: "1"}
	used, _ := strconv.ParseUint(fields[0], 16, 64)
	for column := permittedSince; column < permittedValues+len(t.Columns); column++ {
		if used>>min(column, 63)&1 == 1 {
			p.selects += ", r." + storedName(column)
		} else {
			p.selects += ", NULL"
		}
	}
	inRange, byKey := " WHERE key >= ?1 AND key < ?2", " ORDER BY key"+direction(backwards)
	p.scanSQL = "SELECT key" + p.selects + " FROM #rows r" + inRange + byKey
	number, err := strconv.Atoi(fields[2])
	if err != nil {
		return p
	}
	columns, indexed := t.indexColumns(number), " INDEXED BY #index"+fields[2]
	for i, how := range []byte(fields[3]) {
		p.compared = append(p.compared, columns[p.equalities])
		p.where += fmt.Sprintf(" AND r.%s %s ?%d", storedName(columns[p.equalities]), operators[how], 3+i)
		if how == equal || how == same {
			p.equalities++
		}
	}
	if fields[4] != "" {
		p.setOrder(fields[4], columns)
		// Only the index is read for the rows of others.
		ofIndex := func(sql string) string {
			for _, column := range append(columns, permittedKey) {
				sql = strings.ReplaceAll(sql, "r."+storedName(column)+" ", "i."+storedName(column)+" ")
			}
			return sql
		}
		p.walkSQL = "SELECT r.key" + p.selects + " FROM #rows i" + indexed +
			" LEFT JOIN #rows r ON r.key = iif(i.key >= ?1 AND i.key < ?2, i.key, NULL) WHERE " + ofIndex(p.where+p.order)
		return p
	}
	p.indexSQL = "SELECT key" + p.selects + " FROM #rows r" + indexed + inRange + " AND " + p.where + byKey
	if p.equalities < len(columns) { // else a range of keys is together in the index
		p.walkSQL = "SELECT iif(" + p.where + ", key, NULL)" + p.selects + " FROM #rows r" + inRange + byKey
		p.countSQL = "SELECT count(*) FROM (SELECT 1 FROM #rows r" + indexed + " WHERE " + p.where + " LIMIT ?1)"
	}
	return p
}

// setOrder breaks the statement's ties as the index does, so that the order is total.
func (p *permittedPlan) setOrder(terms string, index []int) {
	var sql []string
	done, backwards := slices.Clone(index[:p.equalities]), false
	add := func(column int) {
		if !slices.Contains(done, column) {
			sql, done = append(sql, "r."+storedName(column)+direction(backwards)), append(done, column)
		}
	}
	for term := range strings.SplitSeq(strings.TrimSuffix(terms, ","), ",") {
		term, backwards = strings.CutPrefix(term, "-")
		column, _ := strconv.Atoi(term)
		add(column)
	}
	for _, column := range append(index, permittedKey) {
		add(column)
	}
	p.order = " ORDER BY " + strings.Join(sql, ", ")
}

// sortSQL selects the rows that meet a condition in some ranges of keys, whose bounds follow the
// values of the plan's conditions. The condition is hidden from the planner, which would use the index.
func (p *permittedPlan) sortSQL(where string, ranges int) string {
	bounds := make([]string, ranges)
	for i := range bounds {
		first := 3 + len(p.compared) + 2*i
		bounds[i] = fmt.Sprintf("(?%d, ?%d)", first, first+1)
	}
	return "SELECT r.key" + p.selects + " FROM (VALUES " + strings.Join(bounds, ", ") +
		") CROSS JOIN #rows r WHERE key >= column1 AND key < column2 AND iif(" + where + ", 1, 0)" + p.order
}

func direction(backwards bool) string {
	if backwards {
		return " DESC"
	}
	return " ASC"
}
