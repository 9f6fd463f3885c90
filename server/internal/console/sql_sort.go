package console

import (
	"cmp"
	"encoding/json"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/tabular"
)

// sortOrder is a column counted from 1, negative for descending. 0 keeps the order of the query.
// The node sorts, because the browser has only the first rows.
type sortOrder int

func parseSortOrder(text string) sortOrder {
	n, err := strconv.ParseInt(text, 10, 16)
	if err != nil {
		return 0
	}
	return sortOrder(n)
}

func (o sortOrder) String() string {
	if o == 0 {
		return ""
	}
	return strconv.Itoa(int(o))
}

// of returns a column's aria-sort.
func (o sortOrder) of(column int) string {
	switch int(o) {
	case column + 1:
		return "ascending"
	case -column - 1:
		return "descending"
	}
	return ""
}

// next returns the order after a click on a column: ascending, descending, and none again.
func (o sortOrder) next(column int) sortOrder {
	switch int(o) {
	case column + 1:
		return -o
	case -column - 1:
		return 0
	}
	return sortOrder(column + 1)
}

// apply sorts all rows. NULL comes last in both directions, and equal rows keep their order.
func (o sortOrder) apply(r *jsonapi.SQLResult) {
	column := int(max(o, -o)) - 1
	if column < 0 || column >= len(r.Columns) {
		return
	}
	keys := make([]sortKey, len(r.Rows))
	for i, row := range r.Rows {
		keys[i] = newSortKey(sqlValue(row[column], r.Types[column]))
		keys[i].row, keys[i].index = row, i
	}
	slices.SortFunc(keys, func(a, b sortKey) int {
		order := a.compare(&b)
		if o < 0 && a.class != nullClass && b.class != nullClass {
			order = -order
		}
		return cmp.Or(order, a.index-b.index)
	})
	for i := range keys {
		r.Rows[i] = keys[i].row
	}
}

// The classes of values in ascending order. As in SQL, numbers come before text.
const (
	numberClass = iota
	textClass
	nullClass
)

type sortKey struct {
	class  int
	number float64
	text   string // times have a fixed width, so they sort as text

	row   []json.RawMessage
	index int
}

func newSortKey(value any) sortKey {
	if value == nil {
		return sortKey{class: nullClass}
	}
	if f, ok := sqlNumber(value); ok {
		return sortKey{class: numberClass, number: f, text: tabular.Text(value)}
	}
	return sortKey{class: textClass, text: tabular.Text(value)}
}

func (a *sortKey) compare(b *sortKey) int {
	switch {
	case a.class != b.class:
		return a.class - b.class
	case a.class != numberClass || a.text == b.text:
		return strings.Compare(a.text, b.text)
	case a.number != b.number:
		return cmp.Compare(a.number, b.number)
	}
	return a.exact().Cmp(b.exact())
}

// exact tells apart numbers that are the same float, such as neighbours above 2^53.
func (a *sortKey) exact() *big.Float {
	const bits = 256 // 77 digits
	if f, _, err := big.ParseFloat(a.text, 10, bits, big.ToNearestEven); err == nil {
		return f
	}
	return big.NewFloat(a.number) // infinite
}
