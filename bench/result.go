package bench

import (
	"fmt"
	"math"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// Result is one figure: one workload with one number of clients. Its JSON is
// one line of `firn bench -o json`.
type Result struct {
	Workload   string  `json:"workload"`
	System     string  `json:"system,omitempty"` // if several are compared
	Nodes      int     `json:"nodes"`            // 0: not known
	Clients    int     `json:"clients"`
	Size       int     `json:"size"`         // bytes of an event's data
	Streams    int     `json:"streams"`      // finished streams in the store at the end of the last run
	EventsPerS float64 `json:"events_per_s"` // median of the runs
	P50us      float64 `json:"p50_us"`       // latencies of all runs' calls
	P90us      float64 `json:"p90_us"`
	P99us      float64 `json:"p99_us"`
	P999us     float64 `json:"p999_us"`
	MaxUs      float64 `json:"max_us"`
	FloorPerS  float64 `json:"floor_per_s"`        // events/s, median of the floors around the runs; 0 where FloorUs is set, and where there is none
	FloorUs    float64 `json:"floor_us,omitempty"` // likewise, where what counts is a latency
	Ratio      float64 `json:"ratio"`              // median of each run's events/s, or latency, ÷ its own floor
	Errors     int64   `json:"errors"`             // calls that failed, or got a wrong answer
	SyncUs     float64 `json:"sync_us"`            // one pwrite of 4 KiB and one fdatasync, median
	Commit     string  `json:"commit"`             // that the program was built from; "" where it does not say

	CPU              float64 `json:"cpu,omitempty"`                // cores that the nodes kept busy; 0, as the next two: not known
	MemoryBytes      uint64  `json:"memory_bytes,omitempty"`       // of the nodes, the most at the end of a run
	WrittenPerStored float64 `json:"written_per_stored,omitempty"` // bytes that the nodes sent to their disks during the runs ÷ bytes of the events' records that came to be stored, where that is 4 MiB or more
	ClientIncluded   bool    `json:"client_included,omitempty"`    // the clients' CPU and memory are in these figures

	Events   uint64  `json:"events"`                   // in the store, afterwards; 0: not known
	Length   int     `json:"length"`                   // events of a stream
	Shape    string  `json:"shape,omitempty"`          // S, D or G, of the streams that were read
	Skew     float64 `json:"skew,omitempty"`           // of the draws; 0: uniform
	Arrivals int     `json:"arrivals_per_s,omitempty"` // calls that were due; 0: each client waited for its answer
	Unmade   int64   `json:"unmade,omitempty"`         // of them, those that were not begun by the end of their run
	Kinds    []Kind  `json:"kinds,omitempty"`          // of calls, where there are several

	Spread    float64 `json:"-"` // (fastest − slowest run) ÷ median
	Unsteady  int     `json:"-"` // runs whose two floors differed by more than a fifth to the last
	LastError error   `json:"-"`
}

// Kind is one kind of a workload's calls, over all runs.
type Kind struct {
	Kind   string  `json:"kind"`
	Calls  int64   `json:"calls"`
	P50us  float64 `json:"p50_us"`
	P90us  float64 `json:"p90_us"`
	P99us  float64 `json:"p99_us"`
	P999us float64 `json:"p999_us"`
	MaxUs  float64 `json:"max_us"`
}

// summarize fills in what follows from the runs, whose floors are a percentile of
// latencies in µs, or for 0 events/s.
func (r *Result) summarize(runs Series, percentile float64, kinds []string) {
	all := runs.Sum()
	r.Errors, r.LastError, r.Unmade = all.Errors, all.LastError, all.unmade
	r.EventsPerS, r.Spread = math.Round(runs.Median(Measured.Rate)), runs.spread()
	floor, value := runs.Median(func(m Measured) float64 { return m.floor }), Measured.Rate
	if percentile > 0 {
		r.FloorUs, value = Round(floor, 10), func(m Measured) float64 { return m.Percentile(percentile) }
	} else {
		r.FloorPerS = math.Round(floor)
	}
	r.Ratio = Round(runs.Median(func(m Measured) float64 { return ratio(value(m), m.floor) }), 1e4)
	for _, m := range runs {
		if m.unsteady {
			r.Unsteady++
		}
	}
	r.summarizeUsage(runs)
	total := kindOf("", all.latencies)
	r.P50us, r.P90us, r.P99us, r.P999us, r.MaxUs = total.P50us, total.P90us, total.P99us, total.P999us, total.MaxUs
	for i, h := range all.kinds {
		r.Kinds = append(r.Kinds, kindOf(kinds[i], h))
	}
}

// storedLeast is what has to be stored in a figure's runs for what was written to
// be held against it: files are made and preallocated by the megabyte.
const storedLeast = 4 << 20

// summarizeUsage fills in what the nodes used, where that is known of every run.
func (r *Result) summarizeUsage(runs Series) {
	var sum Usage
	var elapsed time.Duration
	for _, m := range runs {
		// Less than before: a node was started again, or is unreachable.
		shrank := m.CPU() < 0 || m.After.Written < m.Before.Written || m.After.Stored < m.Before.Stored
		if m.Before == (Usage{}) || shrank {
			return
		}
		sum.CPU += m.CPU()
		sum.Memory = max(sum.Memory, m.After.Memory)
		sum.Written += m.After.Written - m.Before.Written
		sum.Stored += m.After.Stored - m.Before.Stored
		elapsed += m.Elapsed
	}
	r.MemoryBytes, r.CPU = sum.Memory, Round(ratio(float64(sum.CPU), float64(elapsed)), 100)
	if sum.Stored >= storedLeast {
		r.WrittenPerStored = Round(float64(sum.Written)/float64(sum.Stored), 100)
	}
}

// UnsteadyNote explains the * of a result.
var UnsteadyNote = Note("* the floors around a run still differed by more than %.0f %% after %d repetitions: something else uses the machine", 100*unsteadyShare, repeatsMax)

// Rows returns the result's lines of the table.
func (r Result) Rows() []Row {
	name := Row{}.Add("workload", -13, r.Workload)
	if r.System != "" {
		name = Row{}.Add("workload", -15, r.Workload).Add("system", -20, r.System)
	}
	ratio := known(r.Ratio, "%.2f")
	if r.Unsteady > 0 {
		ratio += "*"
	}
	row := name.Add("clients", 7, fmt.Sprint(r.Clients)).Add("events/s", 11, Grouped(r.EventsPerS)).Add("spread", 8, fmt.Sprintf("%.1f %%", 100*r.Spread))
	rows := []Row{r.allCalls().addTo(row).
		Add("floor", 11, floor(r)).
		Add("ratio", 6, ratio).
		Add("sync", 9, micros(r.SyncUs)).
		Add("cpu", 5, known(r.CPU, "%.2f")).
		Add("memory", 8, megabytes(r.MemoryBytes)).
		Add("written", 7, known(r.WrittenPerStored, "%.1f")).
		Add("errors", 7, fmt.Sprint(r.Errors))}
	for _, k := range r.Kinds {
		rows = append(rows, Note("  %-*s%s", len(row.text)-2, k.Kind, k.addTo(Row{}).text))
	}
	if r.Unmade > 0 {
		rows = append(rows, Note("  of %s calls that were due each second, %s in all were not begun in their run; what they had waited by then is in the percentiles",
			Grouped(float64(r.Arrivals)), Grouped(float64(r.Unmade))))
	}
	return rows
}

func (r Result) allCalls() Kind {
	return Kind{Kind: clientsLabel(r), P50us: r.P50us, P90us: r.P90us, P99us: r.P99us, P999us: r.P999us, MaxUs: r.MaxUs}
}

func (k Kind) addTo(row Row) Row {
	return row.Add("p50", 9, micros(k.P50us)).Add("p90", 9, micros(k.P90us)).Add("p99", 9, micros(k.P99us)).
		Add("p99.9", 9, micros(k.P999us)).Add("max", 9, micros(k.MaxUs))
}

func kindOf(name string, h *hdrhistogram.Histogram) Kind {
	return Kind{
		Kind: name, Calls: h.TotalCount(),
		P50us: quantile(h, 50), P90us: quantile(h, 90), P99us: quantile(h, 99), P999us: quantile(h, 99.9), MaxUs: quantile(h, 100),
	}
}
