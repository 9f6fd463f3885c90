package main

import (
	"fmt"
	"io"
	"slices"

	"github.com/firndb/firn/bench"
)

// printSummary prints one table of all rows and systems, as docs/reference/benchmarks.md has it.
func printSummary(w io.Writer, o options, figures []figure) {
	var columns []string
	for _, s := range append(systems(), otherFirnSystem(o.otherFirn)) {
		if !slices.Contains(columns, s.column) && slices.ContainsFunc(figures, func(f figure) bool { return f.column == s.column }) {
			columns = append(columns, s.column)
		}
	}
	lines := [][]string{slices.Concat([]string{""}, columns, []string{"floor"})}
	for _, block := range blocks(figures) {
		line := []string{block[0].title}
		if slices.ContainsFunc(block, figure.isLatency) {
			line[0] += ", p50/p99 ms"
		}
		for _, column := range columns {
			line = append(line, cell(block, column))
		}
		lines = append(lines, append(line, floorCell(block)))
	}
	printAligned(w, lines, true)
	fmt.Fprintf(w, "\nEvents a second; for load, decide, append: calls a second, and the fixed rate is %s. The large store has %s events, the small one %s.\n\n",
		bench.Grouped(float64(o.arrivals)), bench.Grouped(float64(o.events)), bench.Grouped(float64(o.streams*bench.StreamEvents)))
}

func (f figure) isLatency() bool { return f.Workload == "subscribe" || f.Arrivals > 0 }

// sustainedShare of the calls that were due must have been made.
const sustainedShare = 0.95

// cell shows the fastest of the systems that share a column.
func cell(block []figure, column string) string {
	var best *figure
	for i := range block {
		switch f := &block[i]; {
		case f.column != column:
		case f.Missing != "" || f.Errors > 0:
			return "failed"
		case best == nil || f.EventsPerS > best.EventsPerS:
			best = f
		}
	}
	switch {
	case best == nil:
		return "–"
	case best.EventsPerS < sustainedShare*float64(best.Arrivals):
		return "only " + bench.Grouped(best.EventsPerS) + "/s"
	case best.isLatency():
		return fmt.Sprintf("%.2f/%.2f", best.P50us/1e3, best.P99us/1e3)
	}
	return bench.Grouped(best.EventsPerS)
}

// floorCell shows the median of the floors that were measured beside the systems.
func floorCell(block []figure) string {
	var floors []float64
	for _, f := range block {
		if f.Missing == "" {
			floors = append(floors, max(f.FloorPerS, f.FloorUs))
		}
	}
	if len(floors) == 0 {
		return "–"
	}
	slices.Sort(floors)
	floor := floors[len(floors)/2]
	if slices.ContainsFunc(block, figure.isLatency) {
		return fmt.Sprintf("%.2f", floor/1e3)
	}
	return bench.Grouped(floor)
}
