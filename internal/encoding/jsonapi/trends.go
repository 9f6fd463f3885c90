package jsonapi

import "time"

// Trends answers GET /v1/trends.
type Trends struct {
	Node            string        `json:"node"` // The node that took the samples
	IntervalSeconds float64       `json:"interval_seconds"`
	Samples         []TrendSample `json:"samples"` // Oldest first
}

// TrendSample describes the interval that ends at its time. What the node did not know is absent.
//
// The interval that ends at `time`. Unknown values are omitted, never reported as 0. Each lag map has the 8
// names that were furthest behind at `time`.
type TrendSample struct {
	Time   time.Time `json:"time"`
	Leader bool      `json:"leader"` // Whether the node was the leader
	// Events appended to the cluster, excluding system events. Omitted unless the node was up to date
	EventsPerSecond *float64 `json:"events_per_second,omitzero"`
	ReadsPerSecond  *float64 `json:"reads_per_second,omitzero"` // Reads of events and states, and SQL queries, on this node
	Appends         *Latency `json:"appends,omitzero"`
	// An estimate of each group's lag in events, from its last count. Only the leader reports this
	GroupLag map[string]uint64 `json:"group_lag,omitempty"`
	ViewLag  map[string]uint64 `json:"view_lag,omitempty"` // Each view's lag in positions, on this node
	NodeLag  map[string]uint64 `json:"node_lag,omitempty"` // The lag in log entries of each node that was up, as in `/v1/cluster`
}

// Latency describes the calls of one interval.
//
// The successful appends that this node served. Omitted if there were none. The quantiles are estimated from
// the buckets of `firn_append_seconds`, and are at most 10 seconds.
type Latency struct {
	Count         uint64  `json:"count"`
	MedianSeconds float64 `json:"median_seconds"`
	P99Seconds    float64 `json:"p99_seconds"`
}
