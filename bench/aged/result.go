package aged

import (
	"math"
	"slices"
	"strconv"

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

func (r *Result) summarize(n *node, workload, unit string, runs bench.Series) {
	all := runs.Sum()
	r.Workload, r.Events, r.Worn, r.Unit, r.Units = workload, len(n.events), n.worn, unit, all.Units
	r.MemoryBytes, r.DiskBytes, r.EventBytes = all.After.Memory, all.After.Disk, all.After.Stored/max(all.After.Events, 1)
	r.CPUMicros = bench.Round(runs.Median(func(m bench.Measured) float64 { return m.PerUnit(m.CPU()) }), 100)
	r.ElapsedMicros = bench.Round(runs.Median(func(m bench.Measured) float64 { return m.PerUnit(m.Elapsed) }), 100)
	// This includes what the node has flushed between its turns.
	r.WrittenBytes = math.Round(float64(all.After.Written-all.Before.Written) / float64(max(all.Units, 1)))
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

// rows returns the lines of one workload, with a column for each store.
func rows(results []Result) (all []bench.Row) {
	isStart := results[0].Workload == startWorkload
	workload, unit := results[0].Workload, results[0].Unit
	largest := results[len(results)-1]
	for _, m := range measures {
		hasValues := slices.ContainsFunc(results, func(r Result) bool { return m.value(r) > 0 })
		applies := isStart || !m.atStart
		if !hasValues || !applies {
			continue
		}
		row := bench.Row{}.Add("workload", -18, workload).Add("per", -6, unit).Add("", -15, m.name)
		var bySize, byWear string
		for _, r := range results {
			row = row.Add(storeName(r.Events, r.Worn), 12, bench.Number(m.value(r), 10))
			switch sameSize, sameWear := r.Events == largest.Events, r.Worn == largest.Worn; {
			case m.value(r) == 0:
			case sameWear && !sameSize:
				bySize = bench.Number(m.value(largest)/m.value(r), 10)
			case sameSize && !sameWear:
				byWear = bench.Number(m.value(largest)/m.value(r), 10)
			}
		}
		all = append(all, row.Add("size ×", 7, bySize).Add("wear ×", 7, byWear))
		workload, unit = "", ""
	}
	return all
}
