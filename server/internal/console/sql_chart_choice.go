package console

import (
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/tabular"
)

// chartChoice says what a chart shows. Columns go by name, so a choice outlasts an edit of the
// query. What is empty, or names no fitting column, gets a default.
type chartChoice struct {
	Shown bool   `json:"-"`
	Kind  string `json:"kind"` // lineChart or barChart
	X     string `json:"x"`
	Y     string `json:"y"`
	By    string `json:"by"` // each of its values has a series; noSeries: there is only one
}

const (
	lineChart = "line"
	barChart  = "bars"
	noSeries  = "-"
	seriesMax = 8 // that colours can tell apart
)

// The scales of an axis.
const (
	categoryScale = "category"
	numberScale   = "number"
	dateScale     = "time"
)

// chartColumn is a column with what its values allow.
type chartColumn struct {
	name   string
	scale  string // "": all values are NULL
	values []any
	labels []string
}

func newChartColumn(c firn.Column, index int, rows [][]any) *chartColumn {
	column := &chartColumn{name: c.Name}
	for _, row := range rows {
		value := row[index]
		if jsonapi.IsJSONNull(value) {
			value = nil // a gap too
		}
		column.values, column.labels = append(column.values, value), append(column.labels, chartLabel(value))
		switch _, scale := coordinate(value); {
		case value == nil:
		case column.scale == "":
			column.scale = scale
		case column.scale != scale:
			column.scale = categoryScale
		}
	}
	isNumeric := slices.Contains([]firn.ColumnType{firn.IntegerColumn, firn.RealColumn, firn.DecimalColumn}, c.Type)
	if column.scale == "" && isNumeric {
		column.scale = numberScale
	}
	return column
}

// chartLabel differs for values that differ, so the text "NULL" gets quotes.
func chartLabel(value any) string {
	if value == "NULL" || value == "" {
		return `"` + tabular.Text(value) + `"`
	}
	return tabular.Text(value)
}

// dateLayouts are what date, datetime and strftime usually write.
var dateLayouts = []string{time.DateOnly, "2006-01", time.DateTime, "2006-01-02 15:04", "2006-01-02T15:04", time.RFC3339Nano}

// coordinate returns the place of a value on an axis. That of a time is in Unix milliseconds.
func coordinate(value any) (at float64, scale string) {
	if f, ok := sqlNumber(value); ok {
		return f, numberScale
	}
	switch v := value.(type) {
	case time.Time:
		return float64(v.UnixMicro()) / 1000, dateScale
	case string:
		for _, layout := range dateLayouts {
			if t, err := time.Parse(layout, v); err == nil {
				return coordinate(t)
			}
		}
	}
	return 0, categoryScale
}

func (c *chartColumn) distinct() []string {
	return slices.Compact(slices.Sorted(slices.Values(c.labels)))
}

// identifies reports whether no two rows have the same values in both columns.
func identifies(a, b *chartColumn) bool {
	seen := map[[2]string]bool{}
	for i := range a.labels {
		seen[[2]string{a.labels[i], b.labels[i]}] = true
	}
	return len(seen) == len(a.labels)
}

// isOrderedBy reports whether x only rises or only falls within each series. by may be nil.
func isOrderedBy(x, by *chartColumn) bool {
	var rises, falls bool
	last := map[string]float64{}
	for row, value := range x.values {
		if value == nil {
			continue
		}
		series := ""
		if by != nil {
			series = by.labels[row]
		}
		at, _ := coordinate(value)
		if before, found := last[series]; found {
			rises, falls = rises || at > before, falls || at < before
		}
		last[series] = at
	}
	return !rises || !falls
}

type chartColumns []*chartColumn

func (all chartColumns) where(keep func(*chartColumn) bool) chartColumns {
	return slices.DeleteFunc(slices.Clone(all), func(c *chartColumn) bool { return !keep(c) })
}

func (all chartColumns) withScale(scale string) chartColumns {
	return all.where(func(c *chartColumn) bool { return c.scale == scale })
}

func (all chartColumns) named(name string) chartColumns {
	return all.where(func(c *chartColumn) bool { return c.name == name })
}

func (all chartColumns) except(others ...*chartColumn) chartColumns {
	return all.where(func(c *chartColumn) bool { return !slices.Contains(others, c) })
}

func (all chartColumns) names() []string {
	names := []string{}
	for _, c := range all {
		names = append(names, c.name)
	}
	return names
}

// firstOf returns the first column of the first list that has one, or nil.
func firstOf(lists ...chartColumns) *chartColumn {
	if all := slices.Concat(lists...); len(all) > 0 {
		return all[0]
	}
	return nil
}

// choose prefers a time for x, then text. For y it prefers amounts to whole numbers, which are
// often ids. It splits into series only if x alone does not tell the rows apart. y is nil if no
// column has numbers.
func (all chartColumns) choose(wish chartChoice) (x, y, by *chartColumn) {
	numbers := all.withScale(numberScale)
	x = firstOf(all.named(wish.X), all.withScale(dateScale), all.withScale(categoryScale), all.except(numbers.named(wish.Y)...), all)
	y = firstOf(numbers.named(wish.Y), numbers.except(x).where((*chartColumn).hasFractions), numbers.except(x), numbers)
	if wish.By == noSeries {
		return x, y, nil
	}
	tellsApart := func(c *chartColumn) bool {
		return !identifies(x, x) && identifies(x, c) && len(c.distinct()) <= seriesMax
	}
	return x, y, firstOf(all.named(wish.By), all.except(x, y).withScale(categoryScale).where(tellsApart))
}

func (c *chartColumn) hasFractions() bool {
	return slices.ContainsFunc(c.labels, func(label string) bool { return strings.Contains(label, ".") })
}
