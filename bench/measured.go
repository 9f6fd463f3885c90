package bench

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

const latencyMax = int64(5 * time.Minute)

// Measured is the outcome of one run.
type Measured struct {
	Units                 int64 // of work, such as events or calls
	Elapsed               time.Duration
	Errors                int64
	FirstError, LastError error
	Before, After         Usage // if a [Meter] has measured the run

	unmade    int64                     // calls that were due in the run, and not begun in it
	latencies *hdrhistogram.Histogram   // ns, of the calls that succeeded, and of what the unmade ones had waited
	kinds     []*hdrhistogram.Histogram // likewise, by kind of call where there are several
	floor     float64                   // the mean of the floors before and after the run
	unsteady  bool                      // those two differ
}

// Time measures work that is done once.
func Time(do func() (units int, err error)) (Measured, error) {
	began := time.Now()
	units, err := do()
	return Measured{Units: int64(units), Elapsed: time.Since(began)}, err
}

// newLatencies returns a histogram of nanoseconds with three digits. It takes
// about 230 KB, which is why clients share them.
func newLatencies() *hdrhistogram.Histogram { return hdrhistogram.New(1, latencyMax, 3) }

func recordLatency(h *hdrhistogram.Histogram, latency time.Duration) {
	_ = h.RecordValue(min(max(int64(latency), 0), latencyMax)) // fails only outside this range
}

func (m *Measured) fail(err error) {
	m.Errors++
	m.FirstError, m.LastError = cmp.Or(m.FirstError, err), err
}

// Rate returns the units per second.
func (m Measured) Rate() float64 { return ratio(float64(m.Units), m.Elapsed.Seconds()) }

// CPU returns the servers' processor time.
func (m Measured) CPU() time.Duration { return m.After.CPU - m.Before.CPU }

// PerUnit returns the microseconds of a time that go to each unit.
func (m Measured) PerUnit(d time.Duration) float64 { return ratio(micro(d), float64(m.Units)) }

// Percentile returns a percentile of the latencies in µs.
func (m Measured) Percentile(percent float64) float64 { return quantile(m.latencies, percent) }

// Series is the runs of one contender.
type Series []Measured

func (s Series) values(of func(Measured) float64) (all []float64) {
	for _, m := range s {
		all = append(all, of(m))
	}
	return all
}

// Median returns the median of a value of the runs.
func (s Series) Median(of func(Measured) float64) float64 { return median(s.values(of)) }

// spread returns (fastest − slowest run) ÷ median.
func (s Series) spread() float64 {
	rates := s.values(Measured.Rate)
	return ratio(slices.Max(rates)-slices.Min(rates), median(rates))
}

// Sum returns all runs as one. Its usage spans them, with the time between them.
func (s Series) Sum() Measured {
	all := Measured{latencies: newLatencies(), Before: s[0].Before, After: s[len(s)-1].After}
	for _, m := range s {
		all.Units += m.Units
		all.Elapsed += m.Elapsed
		all.Errors += m.Errors
		all.unmade += m.unmade
		all.FirstError, all.LastError = cmp.Or(all.FirstError, m.FirstError), cmp.Or(m.LastError, all.LastError)
		if m.latencies != nil {
			all.latencies.Merge(m.latencies)
		}
		for k, h := range m.kinds {
			if k == len(all.kinds) {
				all.kinds = append(all.kinds, newLatencies())
			}
			all.kinds[k].Merge(h)
		}
	}
	return all
}

// quantile returns a percentile in µs, to a tenth of one.
func quantile(h *hdrhistogram.Histogram, percent float64) float64 {
	if h == nil || h.TotalCount() == 0 {
		return 0
	}
	return Round(float64(h.ValueAtPercentile(percent))/1e3, 10)
}

func micro(d time.Duration) float64 { return float64(d.Nanoseconds()) / 1e3 }

// Round rounds to so many parts of one.
func Round(v, parts float64) float64 { return math.Round(v*parts) / parts }

// ratio returns 0, for not known, if b is 0.
func ratio(a, b float64) float64 {
	if b == 0 {
		return 0
	}
	return a / b
}

// median returns the middle value; of an even number, the mean of the two.
func median(values []float64) float64 {
	if len(values) == 0 {
		return 0
	}
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}
