package isolation

import (
	"fmt"
	"io"
	"strconv"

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
	Calls        int    `json:"calls"`
	Errors       int    `json:"errors"`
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

const rowFormat = "%-13s %8s %8s %8s %8s %6s %6s  %20s %6s %8s\n"

// WriteHeadings begins the table.
func WriteHeadings(w io.Writer) {
	fmt.Fprintf(w, rowFormat, "flood", "floor ms", "p50 ms", "p99 ms", "max ms", "calls", "errors", "flood's rate", "errors", "memory ×")
}

// WriteRow prints a result as a line of the table.
func WriteRow(w io.Writer, r Result) {
	millis := func(micros int64) string { return formatNumber(float64(micros) / 1000) }
	rate, memory := "-", "-"
	if r.Unit != "" {
		rate = formatNumber(r.Rate) + " " + r.Unit + "/s"
	}
	if r.MemoryBytes > 0 {
		memory = strconv.FormatFloat(r.MemoryRatio, 'f', 2, 64)
	}
	fmt.Fprintf(w, rowFormat, r.Flood, millis(r.FloorMicros), millis(r.MedianMicros), millis(r.P99Micros), millis(r.MaxMicros),
		strconv.Itoa(r.Calls), strconv.Itoa(r.Errors), rate, strconv.FormatInt(r.FloodErrors, 10), memory)
}

func formatNumber(v float64) string {
	switch {
	case v == 0:
		return "-"
	case v < 100:
		return strconv.FormatFloat(v, 'f', 1, 64)
	}
	return bench.Grouped(v)
}
