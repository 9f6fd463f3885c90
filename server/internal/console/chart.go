package console

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
)

// lines has values by name and slot. A slot without a value is a gap.
type lines map[string]map[int]float64

// raise sets a value, unless the slot has a larger one.
func (l lines) raise(name string, slot int, value float64) {
	if l[name] == nil {
		l[name] = map[int]float64{}
	}
	l[name][slot] = max(l[name][slot], value)
}

// replacedBy overwrites values with better ones, where there are any.
func (l lines) replacedBy(better lines) lines {
	for name, values := range better {
		if l[name] == nil {
			l[name] = map[int]float64{}
		}
		maps.Copy(l[name], values)
	}
	return l
}

// highest returns up to n names, sorted, whose lines reach highest.
func (l lines) highest(n int) []string {
	peaks := make(map[string]float64, len(l))
	for name := range l {
		_, peaks[name] = l.bounds(name)
	}
	names := slices.SortedFunc(maps.Keys(l), func(a, b string) int { return cmp.Or(cmp.Compare(peaks[b], peaks[a]), cmp.Compare(a, b)) })
	names = names[:min(n, len(names))]
	slices.Sort(names)
	return names
}

// bounds returns the least and the largest value of some lines.
func (l lines) bounds(names ...string) (least, peak float64) {
	least = math.MaxFloat64
	for _, name := range names {
		for _, value := range l[name] {
			least, peak = min(least, value), max(peak, value)
		}
	}
	return least, peak
}

// chart is what the template of that name draws.
type chart struct {
	ID, Title string
	Unit      string // follows each number
	About     string
	Empty     string // shown if there is no line

	Logarithmic bool

	Start, End time.Time
	LastSlot   int
	Unsampled  int // slots at the left, before the first sample
	Ticks      []tick
	Marks      []mark // from the top down
	Lines      []chartLine
	Omitted    bool // there are more lines, which stay lower
}

// mark is a label of the vertical axis.
type mark struct {
	Label string
	Y     int
}

type chartLine struct {
	Name   string
	Path   string // in a box of LastSlot by chartHeight
	Dots   string // values between two gaps
	Area   string // below the path, if it is the only one
	Latest string
	Values string // of all slots, for the pointer: separated by "|", and empty in a gap
}

const (
	chartHeight   = 400 // as in the template
	chartLinesMax = 5   // more cannot be told apart in a small chart
	noValue       = "–"
)

// with returns the chart with its lines and axes.
func (c chart) with(all lines, p period) chart {
	names := all.highest(chartLinesMax)
	least, peak := all.bounds(names...)
	scale := linearScale(peak)
	if c.Logarithmic && len(names) > 0 {
		scale = logScale(least, peak)
	}
	c.Start, c.End, c.LastSlot, c.Ticks, c.Omitted = p.start(), p.end, p.lastSlot(), p.ticks(), len(all) > len(names)
	c.Unsampled, _ = p.slotOf(p.sampled)
	c.Unsampled = max(c.Unsampled, 0)
	for _, value := range scale.marks {
		c.Marks = append(c.Marks, mark{c.format(value), int(chartHeight * scale.depth(value))})
	}
	for _, name := range names {
		texts := make([]string, c.LastSlot+1)
		for slot, value := range all[name] {
			texts[slot] = c.format(value)
		}
		line := chartLine{Name: name, Latest: cmp.Or(texts[c.LastSlot], noValue), Values: strings.Join(texts, "|")}
		for _, run := range runs(all[name], c.LastSlot, scale) {
			points := strings.Join(run.points, " ")
			if len(run.points) == 1 {
				line.Dots += "M" + points + "h0"
				continue
			}
			line.Path += "M" + points
			if len(names) == 1 {
				line.Area += fmt.Sprintf("M%d,%d %sV%[2]d", run.first, chartHeight, points)
			}
		}
		c.Lines = append(c.Lines, line)
	}
	return c
}

// run is a part of a line without a gap.
type run struct {
	first  int // slot
	points []string
}

func runs(values map[int]float64, lastSlot int, s scale) (all []run) {
	var points []string
	for slot := 0; slot <= lastSlot+1; slot++ {
		if value, known := values[slot]; known {
			points = append(points, fmt.Sprintf("%d,%.0f", slot, chartHeight*s.depth(value)))
		} else if len(points) > 0 {
			all = append(all, run{slot - len(points), points})
			points = nil
		}
	}
	return all
}

// format writes a value with its unit. Small ones keep two digits, so that none reads as zero.
func (c chart) format(value float64) string {
	if value >= 10 {
		return number(int64(math.Round(value))) + c.Unit
	}
	return strconv.FormatFloat(value, 'g', 2, 64) + c.Unit
}
