package console

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"slices"

	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// resultChart is what assets/sql-chart.js draws. It has all rows of an answer or none, because a
// chart of the first rows would look complete.
type resultChart struct {
	Choice  chartChoice `json:"choice"` // with the defaults filled in
	Columns []string    `json:"columns"`
	Numbers []string    `json:"numbers"` // the columns that can be y

	Scale  string      `json:"scale"` // of x
	Series []string    `json:"series"`
	Slots  []chartSlot `json:"slots"`
	Joined bool        `json:"joined"` // a line may join the points: no series has two at one x

	Refusal string   `json:"-"` // why there are no Slots
	Notes   []string `json:"-"`
}

// chartSlot is one place on the x axis.
type chartSlot struct {
	At     float64  `json:"at"`
	Label  string   `json:"label"`
	Values []string `json:"values"` // by series: all digits, "NULL", or "" if there is no such row
}

const (
	chartRowsMax = 5000
	barsMax      = 400
)

func newResultChart(r *jsonapi.SQLResult, wish chartChoice) *resultChart {
	switch {
	case len(r.Rows) == 0:
		return &resultChart{Refusal: "There are no rows to draw."}
	case len(r.Rows) > chartRowsMax:
		return &resultChart{Refusal: fmt.Sprintf("A chart shows all rows or none, and at most %s. Aggregate them with GROUP BY.", number(chartRowsMax))}
	}
	var columns chartColumns
	rows := sqlRows(r)
	for i, c := range distinctColumns(r) {
		columns = append(columns, newChartColumn(c, i, rows))
	}
	x, y, by := columns.choose(wish)
	if y == nil {
		return &resultChart{Refusal: "A chart needs a column of numbers, such as count(*)."}
	}
	c := &resultChart{
		Choice:  chartChoice{Kind: wish.Kind, X: x.name, Y: y.name, By: noSeries},
		Columns: columns.names(), Numbers: columns.withScale(numberScale).names(),
		Scale: cmp.Or(x.scale, categoryScale), Series: []string{y.name},
	}
	if by != nil {
		c.Choice.By, c.Series = by.name, by.distinct()
	}
	if wish.Kind != lineChart && wish.Kind != barChart {
		c.Choice.Kind = lineChart
		if c.Scale == categoryScale || x == y {
			c.Choice.Kind = barChart
		} else if !isOrderedBy(x, by) { // a line would hide their order, as of a top ten
			wish.Kind = barChart
			if bars := newResultChart(r, wish); bars.Refusal == "" {
				return bars
			}
		}
	}
	if c.Choice.Kind == barChart {
		c.Scale = categoryScale
	}
	if len(c.Series) > seriesMax {
		c.Refusal = fmt.Sprintf("%s has %s values, and a chart has at most %d series.", by.name, number(len(c.Series)), seriesMax)
		c.Series = nil
		return c
	}
	c.fill(x, y, by)
	switch {
	case len(c.Slots) == 0:
		c.Refusal = fmt.Sprintf("No row has a finite value of %s.", x.name)
	case c.Choice.Kind == barChart && len(c.Slots)*len(c.Series) > barsMax:
		c.Slots, c.Notes = nil, nil
		c.Refusal = fmt.Sprintf("A chart shows all rows or none, and at most %d bars. Choose a line, or aggregate the rows with GROUP BY.", barsMax)
	}
	return c
}

// fill never adds rows up: two rows of one series with the same x get a slot each.
func (c *resultChart) fill(x, y, by *chartColumn) {
	latest := map[string]int{} // by the label of x, its newest slot
	var withoutX, withoutY int
	repeats := false
	for row, label := range x.labels {
		at, scale := coordinate(x.values[row])
		if c.Scale == categoryScale {
			at = float64(len(c.Slots))
		} else if scale != c.Scale || math.IsInf(at, 0) {
			withoutX++
			continue
		}
		series := 0
		if by != nil {
			series = slices.Index(c.Series, by.labels[row])
		}
		slot, found := latest[label]
		if !found || c.Slots[slot].Values[series] != "" {
			repeats = repeats || found
			slot, latest[label] = len(c.Slots), len(c.Slots)
			c.Slots = append(c.Slots, chartSlot{at, preview([]byte(label)), make([]string, len(c.Series))})
		}
		c.Slots[slot].Values[series] = y.labels[row]
		if f, ok := sqlNumber(y.values[row]); !ok || math.IsInf(f, 0) {
			withoutY++
		}
	}
	slices.SortStableFunc(c.Slots, func(a, b chartSlot) int { return cmp.Compare(a.At, b.At) })
	c.Joined = !repeats
	if repeats {
		c.Notes = append(c.Notes, fmt.Sprintf("Some rows have the same %s. Each is drawn by itself; GROUP BY adds them up.", x.name))
	}
	c.noteMissing(withoutX, x)
	c.noteMissing(withoutY, y)
}

func (c *resultChart) noteMissing(rows int, column *chartColumn) {
	if rows > 0 {
		c.Notes = append(c.Notes, fmt.Sprintf("Not drawn: %s in which %s is NULL or infinite.", count(rows, "row"), column.name))
	}
}

// JSON is the chart for the script.
func (c *resultChart) JSON() (string, error) {
	text, err := json.Marshal(c)
	return string(text), err
}
