package jsonapi

import (
	"time"

	"github.com/firndb/firn"
)

// Bucket is the state of a cluster's continuous backup.
type Bucket struct {
	URL        string       `json:"url,omitzero"`
	Endpoint   string       `json:"endpoint,omitzero"`
	Keep       Duration     `json:"keep"`
	LagSeconds float64      `json:"lag_seconds"`
	Upload     time.Time    `json:"upload,omitzero"`
	Base       time.Time    `json:"base,omitzero"`
	Spans      []BucketSpan `json:"spans"`
	Stranded   bool         `json:"stranded"`
	Trouble    string       `json:"trouble,omitzero"`
	Advice     string       `json:"advice,omitzero"`
}

// BucketSpan is a part of the history in which every point can be restored.
type BucketSpan struct {
	From     firn.Position `json:"from"`
	To       firn.Position `json:"to"`
	FromTime time.Time     `json:"from_time,omitzero"`
	ToTime   time.Time     `json:"to_time,omitzero"`
}
