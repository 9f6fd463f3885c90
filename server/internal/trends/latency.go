package trends

import "time"

// Histogram counts durations as Prometheus does.
type Histogram struct {
	Bounds []float64 // in seconds, ascending
	AtMost []uint64  // for each bound, how many took at most that long
	Count  uint64    // of all, also of those above the last bound
}

// Latency describes the appends of one interval. The quantiles are interpolated within a bucket of
// the histogram, and are at most its last bound.
type Latency struct {
	Appends     uint64
	Median, P99 time.Duration
}

// latencyBetween describes what a histogram has counted between two readings; nil if nothing.
func latencyBetween(before, after Histogram) *Latency {
	if after.Count <= before.Count || len(after.AtMost) != len(before.AtMost) {
		return nil
	}
	added := Histogram{Bounds: after.Bounds, AtMost: make([]uint64, len(after.AtMost)), Count: after.Count - before.Count}
	for i := range added.AtMost {
		added.AtMost[i] = after.AtMost[i] - before.AtMost[i]
	}
	return &Latency{Appends: added.Count, Median: added.quantile(0.5), P99: added.quantile(0.99)}
}

// quantile computes what histogram_quantile does, so the console agrees with a dashboard.
func (h Histogram) quantile(q float64) time.Duration {
	rank := q * float64(h.Count)
	var lower, below float64
	for i, upper := range h.Bounds {
		atMost := float64(h.AtMost[i])
		if atMost >= rank {
			return fromSeconds(lower + (upper-lower)*(rank-below)/(atMost-below))
		}
		lower, below = upper, atMost
	}
	return fromSeconds(lower)
}

func fromSeconds(seconds float64) time.Duration {
	return time.Duration(seconds * float64(time.Second)).Round(time.Microsecond)
}
