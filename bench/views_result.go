package bench

import "fmt"

// ViewResult is one figure of [ViewOptions.Run]: a rate, a size, or latencies. Its JSON is one line of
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

func latencyResult(workload, system string, runs Series) ViewResult {
	all := runs.Sum()
	return ViewResult{Workload: workload, System: system, Calls: all.Units, P50us: all.Percentile(50), P99us: all.Percentile(99)}
}

// buildResult is for runs whose units are events.
func buildResult(workload, system string, runs Series) ViewResult {
	perCPU := runs.Median(func(m Measured) float64 { return ratio(float64(m.Units), m.CPU().Seconds()) })
	return ViewResult{Workload: workload, System: system, EventsPerS: Round(runs.Median(Measured.Rate), 1), EventsPerCPUS: Round(perCPU, 1)}
}

func ratioOf(a, b float64) float64 { return Round(ratio(a, b), 100) }

// Rows returns the result's line of the table. The results with Events have their own headings.
func (r ViewResult) Rows() []Row {
	row := Row{}.Add("workload", -13, r.Workload).Add("system", -8, r.System)
	if r.Events > 0 {
		row = Row{}.Add(Grouped(float64(r.Events))+" events", -22, r.Workload)
	}
	row = row.Add("events/s", 9, ifKnown(r.EventsPerS, Grouped)).
		Add("per CPU s", 9, ifKnown(r.EventsPerCPUS, Grouped)).
		Add("calls", 8, ifKnown(float64(r.Calls), Grouped)).
		Add("p50", 9, ifKnown(r.P50us, micros)).
		Add("p99", 9, ifKnown(r.P99us, micros))
	if r.Events > 0 {
		return []Row{row.Add("MB", 9, ifKnown(float64(r.Bytes)/1e6, digits3)).Add("ratio", 6, ifKnown(r.Ratio, digits3))}
	}
	elections := ""
	if r.Elections != nil {
		elections = fmt.Sprint(*r.Elections)
	}
	return []Row{row.Add("elections", 9, elections)}
}
