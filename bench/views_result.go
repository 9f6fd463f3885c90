package bench

import (
	"fmt"
	"strings"
)

// ViewResult is one figure of [RunViews]: a rate, a size, or latencies. Its JSON is one line of
// `firn bench views -o json`.
type ViewResult struct {
	Workload string `json:"workload"`
	System   string `json:"system"` // firn or postgres

	EventsPerS    float64 `json:"events_per_s,omitempty"`     // of a build, median of the runs
	EventsPerCPUS float64 `json:"events_per_cpu_s,omitempty"` // likewise, in a second of the nodes' processor time

	Calls     int64   `json:"calls,omitempty"` // of all runs
	P50us     float64 `json:"p50_us,omitempty"`
	P99us     float64 `json:"p99_us,omitempty"`
	Elections *uint64 `json:"elections,omitempty"` // nil: they were not counted

	// Only the parts search, tenants and interleaved have these.
	Events int     `json:"events,omitempty"` // with which the store was filled
	Bytes  uint64  `json:"bytes,omitempty"`
	Ratio  float64 `json:"ratio,omitempty"` // to the result before it, or written ÷ the bytes of the events
}

func latencyResult(workload string, s system, m *measured) ViewResult {
	return ViewResult{Workload: workload, System: s.name(), Calls: m.events, P50us: quantile(m.latencies, 50), P99us: quantile(m.latencies, 99)}
}

// ViewHeadings returns the line of a table that precedes those of [ViewResult.Row].
func ViewHeadings() string {
	return viewRow("workload", "system", "events/s", "per CPU s", "calls", "p50", "p99", "elections")
}

// Headings returns those of the result's table: [ViewHeadings], except for one with Events.
func (r ViewResult) Headings() string {
	if r.Events == 0 {
		return ViewHeadings()
	}
	return interleavedRow(Grouped(float64(r.Events))+" events", "events/s", "per CPU s", "calls", "p50", "p99", "MB", "ratio")
}

// Row returns the result as a line of a table.
func (r ViewResult) Row() string {
	cell := func(v float64, format func(float64) string) string {
		if v == 0 {
			return ""
		}
		return format(v)
	}
	if r.Events > 0 {
		return interleavedRow(r.Workload, cell(r.EventsPerS, Grouped), cell(r.EventsPerCPUS, Grouped), cell(float64(r.Calls), Grouped),
			cell(r.P50us, micros), cell(r.P99us, micros), cell(float64(r.Bytes)/1e6, digits3), cell(r.Ratio, digits3))
	}
	elections := ""
	if r.Elections != nil {
		elections = fmt.Sprint(*r.Elections)
	}
	return viewRow(r.Workload, r.System, cell(r.EventsPerS, Grouped), cell(r.EventsPerCPUS, Grouped),
		cell(float64(r.Calls), Grouped), cell(r.P50us, micros), cell(r.P99us, micros), elections)
}

func viewRow(cells ...any) string {
	return strings.TrimRight(fmt.Sprintf("%-13s %-8s %9s %9s %8s %9s %9s %9s", cells...), " ")
}

func interleavedRow(cells ...any) string {
	return strings.TrimRight(fmt.Sprintf("%-22s %9s %9s %8s %9s %9s %9s %6s", cells...), " ")
}
