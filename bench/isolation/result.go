package isolation

import (
	"fmt"

	"github.com/firndb/firn/bench"
)

// Result is one flood. Its JSON is one line of `firn bench isolation -o json`.
type Result struct {
	Flood string `json:"flood"`

	// Of bolt's calls. The floor is their median before the flood.
	FloorMicros  int64  `json:"floor_us"`
	MedianMicros int64  `json:"p50_us"`
	P99Micros    int64  `json:"p99_us"`
	MaxMicros    int64  `json:"max_us"`
	Calls        int64  `json:"calls"`
	Errors       int64  `json:"errors"`
	FirstError   string `json:"first_error,omitempty"`

	// Of acme's calls.
	Rate          float64 `json:"flood_per_s,omitempty"`
	Unit          string  `json:"flood_unit,omitempty"`
	FloodErrors   int64   `json:"flood_errors"`
	ElapsedMicros int64   `json:"flood_us"`

	// The node's peak resident memory during the flood, and that divided by --memory. Only on Linux.
	MemoryBytes uint64  `json:"memory_bytes,omitempty"`
	MemoryRatio float64 `json:"memory_ratio,omitempty"`
}

// Rows returns the result's line of the table.
func (r Result) Rows() []bench.Row {
	orDash := func(known bool, text string) string {
		if !known {
			return "-"
		}
		return text
	}
	millis := func(micros int64) string { return orDash(micros > 0, bench.Number(float64(micros)/1000, 100)) }
	return []bench.Row{bench.Row{}.
		Add("flood", -13, r.Flood).
		Add("floor ms", 8, millis(r.FloorMicros)).
		Add("p50 ms", 8, millis(r.MedianMicros)).
		Add("p99 ms", 8, millis(r.P99Micros)).
		Add("max ms", 8, millis(r.MaxMicros)).
		Add("calls", 6, fmt.Sprint(r.Calls)).
		Add("errors", 6, fmt.Sprint(r.Errors)).
		Add("flood's rate", 21, orDash(r.Unit != "", bench.Number(r.Rate, 100)+" "+r.Unit+"/s")).
		Add("errors", 6, fmt.Sprint(r.FloodErrors)).
		Add("memory ×", 8, orDash(r.MemoryBytes > 0, fmt.Sprintf("%.2f", r.MemoryRatio)))}
}
