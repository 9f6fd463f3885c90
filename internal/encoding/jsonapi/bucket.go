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
	Archive    *Archive     `json:"archive,omitzero"`
	Checked    time.Time    `json:"checked,omitzero"`
	Unopened   uint64       `json:"unopened_objects,omitzero"`
	Loss       string       `json:"loss,omitzero"`
	LossFound  time.Time    `json:"loss_found,omitzero"`
}

// Archive says which layers are in the bucket, and what the answering node has on its disk.
type Archive struct {
	State         string        `json:"state"`
	Layers        uint64        `json:"layers"`
	Through       firn.Position `json:"through"`
	Bytes         uint64        `json:"bytes"`
	LocalLayers   uint64        `json:"local_layers"`
	LocalBytes    uint64        `json:"local_bytes"`
	CachedBytes   uint64        `json:"cached_bytes"`
	CacheBytesMax uint64        `json:"cache_bytes_max"`
	Retired       uint64        `json:"retired"`
	Trouble       string        `json:"trouble,omitzero"`
	Holds         []firn.ID     `json:"holds,omitempty"`
	Copying       uint64        `json:"copying"`
}

// BucketSpan is a part of the history in which every point can be restored.
type BucketSpan struct {
	From     firn.Position `json:"from"`
	To       firn.Position `json:"to"`
	FromTime time.Time     `json:"from_time,omitzero"`
	ToTime   time.Time     `json:"to_time,omitzero"`
}
