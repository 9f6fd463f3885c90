package bench

import "fmt"

// Score is one contender's result in a [Runner.Race]. What was not measured is 0.
type Score struct {
	Workload string  `json:"workload"`
	System   string  `json:"system"`
	PerS     float64 `json:"per_s"`  // median of the runs
	Spread   float64 `json:"spread"` // (fastest − slowest run) ÷ median
	Ratio    float64 `json:"ratio"`  // median of each run's rate ÷ the first contender's in the same round
	P50us    float64 `json:"p50_us,omitempty"`
	P99us    float64 `json:"p99_us,omitempty"`

	// Processor time for each unit, as medians of the runs.
	ClientMicros float64 `json:"client_cpu_us,omitempty"`
	ServerMicros float64 `json:"server_cpu_us,omitempty"`

	ClientMemoryBytes uint64 `json:"client_memory_bytes,omitempty"` // the most of any run
}

func newScore(workload, system string, runs, first Series) Score {
	all := runs.Sum()
	s := Score{
		Workload: workload, System: system, PerS: runs.Median(Measured.Rate), Spread: runs.spread(),
		P50us: all.Percentile(50), P99us: all.Percentile(99),
		ClientMicros: runs.Median(func(m Measured) float64 { return m.PerUnit(m.After.ClientCPU - m.Before.ClientCPU) }),
		ServerMicros: runs.Median(func(m Measured) float64 { return m.PerUnit(m.CPU()) }),
	}
	var ratios []float64
	for round, m := range runs {
		ratios = append(ratios, ratio(m.Rate(), first[round].Rate()))
		s.ClientMemoryBytes = max(s.ClientMemoryBytes, m.After.ClientMemory)
	}
	s.Ratio = median(ratios)
	return s
}

// Rows returns the score's line of the table.
func (s Score) Rows() []Row {
	return []Row{Row{}.
		Add("workload", -16, s.Workload).
		Add("system", -20, s.System).
		Add("per second", 11, Grouped(s.PerS)).
		Add("spread", 8, fmt.Sprintf("%.1f %%", 100*s.Spread)).
		Add("÷ first", 7, known(s.Ratio, "%.2f")).
		Add("p50", 9, ifKnown(s.P50us, micros)).
		Add("p99", 9, ifKnown(s.P99us, micros)).
		Add("client CPU", 10, ifKnown(s.ClientMicros, micros)).
		Add("server CPU", 10, ifKnown(s.ServerMicros, micros)).
		Add("client memory", 13, known(float64(s.ClientMemoryBytes)/(1<<20), "%.0f MiB"))}
}
