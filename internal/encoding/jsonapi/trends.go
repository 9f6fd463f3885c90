package jsonapi

import "time"

// Trends answers GET /v1/trends.
type Trends struct {
	Node            string        `json:"node"`
	IntervalSeconds float64       `json:"interval_seconds"`
	Samples         []TrendSample `json:"samples"`
}

// TrendSample describes the interval that ends at its time. What the node did not know is absent.
type TrendSample struct {
	Time            time.Time         `json:"time"`
	Leader          bool              `json:"leader"`
	EventsPerSecond *float64          `json:"events_per_second,omitzero"`
	ReadsPerSecond  *float64          `json:"reads_per_second,omitzero"`
	Appends         *Latency          `json:"appends,omitzero"`
	GroupLag        map[string]uint64 `json:"group_lag,omitempty"`
	ViewLag         map[string]uint64 `json:"view_lag,omitempty"`
	NodeLag         map[string]uint64 `json:"node_lag,omitempty"`
}

// Latency describes the calls of one interval.
type Latency struct {
	Count         uint64  `json:"count"`
	MedianSeconds float64 `json:"median_seconds"`
	P99Seconds    float64 `json:"p99_seconds"`
}
