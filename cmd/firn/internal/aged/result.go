package aged

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/firndb/firn/bench"
)

const startWorkload = "start"

// Result is one workload on one store. Its JSON is one line of `firn bench aged -o json`.
type Result struct {
	Workload string `json:"workload"`
	Events   int    `json:"events"`
	Worn     bool   `json:"worn"`
	Unit     string `json:"unit"`
	Units    int64  `json:"units"` // of all runs

	// For each unit. The times are medians of the runs.
	CPUMicros     float64 `json:"cpu_us"`
	ElapsedMicros float64 `json:"elapsed_us"`
	WrittenBytes  float64 `json:"written_bytes"`

	FirstCallMicros   int64 `json:"first_call_us,omitempty"`   // elapsed, before any warm-up
	LongestWaitMicros int64 `json:"longest_wait_us,omitempty"` // of another client's appends, in all runs

	// After the last run.
	MemoryBytes uint64 `json:"memory_bytes"`
	DiskBytes   uint64 `json:"disk_bytes"`
	EventBytes  uint64 `json:"event_bytes"` // the mean size of an event, uncompressed
}

func (n *node) summarize(workload, unit string, samples []sample) Result {
	last := samples[len(samples)-1].after
	r := Result{
		Workload: workload, Events: len(n.events), Worn: n.worn, Unit: unit,
		MemoryBytes: last.memory, DiskBytes: last.disk, EventBytes: last.eventBytes,
	}
	var cpu, elapsed []float64
	for _, s := range samples {
		r.Units += s.units
		cpu = append(cpu, float64((s.after.cpu-s.before.cpu).Microseconds())/float64(s.units))
		elapsed = append(elapsed, float64(s.elapsed.Microseconds())/float64(s.units))
	}
	r.CPUMicros, r.ElapsedMicros = median(cpu), median(elapsed)
	// This includes what the node has flushed between its turns.
	r.WrittenBytes = math.Round(float64(last.written-samples[0].before.written) / float64(r.Units))
	return r
}

func median(values []float64) float64 {
	slices.Sort(values)
	middle := (values[(len(values)-1)/2] + values[len(values)/2]) / 2
	return math.Round(middle*100) / 100
}

func storeName(events int, worn bool) string {
	size := strconv.FormatFloat(float64(events)/1e6, 'f', -1, 64)
	if worn {
		return size + "M worn"
	}
	return size + "M young"
}

// measures are the lines of a workload in the table. One that is zero on every store is left out.
var measures = []struct {
	name    string
	atStart bool // it describes the store, and is printed once
	value   func(Result) float64
}{
	{"CPU µs", false, func(r Result) float64 { return r.CPUMicros }},
	{"elapsed µs", false, func(r Result) float64 { return r.ElapsedMicros }},
	{"first call µs", false, func(r Result) float64 { return float64(r.FirstCallMicros) }},
	{"bytes written", false, func(r Result) float64 { return r.WrittenBytes }},
	{"longest wait µs", false, func(r Result) float64 { return float64(r.LongestWaitMicros) }},
	{"memory MB", true, func(r Result) float64 { return float64(r.MemoryBytes) / 1e6 }},
	{"disk MB", true, func(r Result) float64 { return float64(r.DiskBytes) / 1e6 }},
	{"event bytes", true, func(r Result) float64 { return float64(r.EventBytes) }},
}

// WriteRows prints one workload's results as lines of a table. The first results get the headings.
func WriteRows(w io.Writer, results []Result) {
	isStart := results[0].Workload == startWorkload
	if isStart {
		var names []string
		for _, r := range results {
			names = append(names, storeName(r.Events, r.Worn))
		}
		writeRow(w, "workload", "per", "", names, "size ×", "wear ×")
	}
	workload, unit := results[0].Workload, results[0].Unit
	largest := results[len(results)-1]
	for _, m := range measures {
		hasValues := slices.ContainsFunc(results, func(r Result) bool { return m.value(r) > 0 })
		applies := isStart || !m.atStart
		if !hasValues || !applies {
			continue
		}
		var cells []string
		var bySize, byWear string
		for _, r := range results {
			cells = append(cells, formatNumber(m.value(r)))
			switch sameSize, sameWear := r.Events == largest.Events, r.Worn == largest.Worn; {
			case m.value(r) == 0:
			case sameWear && !sameSize:
				bySize = formatNumber(m.value(largest) / m.value(r))
			case sameSize && !sameWear:
				byWear = formatNumber(m.value(largest) / m.value(r))
			}
		}
		writeRow(w, workload, unit, m.name, cells, bySize, byWear)
		workload, unit = "", ""
	}
}

func writeRow(w io.Writer, workload, unit, measure string, cells []string, bySize, byWear string) {
	line := fmt.Appendf(nil, "%-18s %-6s %-15s", workload, unit, measure)
	for _, cell := range cells {
		line = fmt.Appendf(line, " %12s", cell)
	}
	fmt.Fprintln(w, strings.TrimRight(fmt.Sprintf("%s %7s %7s", line, bySize, byWear), " "))
}

func formatNumber(v float64) string {
	if v < 10 {
		return strconv.FormatFloat(v, 'f', 1, 64)
	}
	return bench.Grouped(v)
}
