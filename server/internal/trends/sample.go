package trends

import "time"

// Reading is what a node knows at one moment.
type Reading struct {
	// Events counts the events of the cluster, without the system's. It is nil unless the node has
	// proved that it is up to date. A node that catches up would show old appends as new ones.
	Events *uint64

	Reads   uint64    // that this node has answered since it started
	Appends Histogram // that this node has answered with success since it started

	Leads  bool
	Groups Lags // in events; only the leader has them
	Views  Lags // in positions, on this node
	Nodes  Lags // in log entries, of the members that are up
}

// Sample describes the interval that ends at Time. It does not change once it is recorded.
type Sample struct {
	Time time.Time // a multiple of Interval

	EventsPerSecond *float64 // nil: not known
	ReadsPerSecond  *float64 // nil: not known
	Latency         *Latency // nil: not known, or there was no append

	// As in the Reading at Time.
	Leads                bool
	Groups, Views, Nodes Lags
}

// sampleBetween leaves out the rates of a time that is too long to be called one interval,
// because the process was suspended or the clock has jumped.
func sampleBetween(before, after *Reading, elapsed time.Duration) Sample {
	s := Sample{Leads: after.Leads, Groups: after.Groups, Views: after.Views, Nodes: after.Nodes}
	if elapsed <= 0 || elapsed > 2*Interval {
		return s
	}
	s.ReadsPerSecond = rate(before.Reads, after.Reads, elapsed)
	s.Latency = latencyBetween(before.Appends, after.Appends)
	if before.Events != nil && after.Events != nil {
		s.EventsPerSecond = rate(*before.Events, *after.Events, elapsed)
	}
	return s
}

func rate(before, after uint64, elapsed time.Duration) *float64 {
	if after < before {
		return nil
	}
	return new(float64(after-before) / elapsed.Seconds())
}
