package jsonapi

import (
	"time"

	"github.com/firndb/firn"
)

// Bucket is the state of a cluster's continuous backup.
//
// The continuous backup. `url`, `endpoint` and the details in `trouble`, `advice` and `loss` require the
// `backup` or `operate` permission.
type Bucket struct {
	URL      string `json:"url,omitzero"`
	Endpoint string `json:"endpoint,omitzero"`
	// How far back point-in-time recovery can reach
	Keep       Duration     `json:"keep" openapi:"type: string"`
	LagSeconds float64      `json:"lag_seconds"`      // How long this node has had changes that are not in the bucket
	Upload     time.Time    `json:"upload,omitzero"`  // The upload time of the newest object
	Base       time.Time    `json:"base,omitzero"`    // When the newest base backup was taken
	Spans      []BucketSpan `json:"spans"`            // Oldest first. There is a gap between any two spans
	Stranded   bool         `json:"stranded"`         // The newest events cannot be restored until a base backup finishes
	Trouble    string       `json:"trouble,omitzero"` // Why the backup is not advancing or cannot be restored
	Advice     string       `json:"advice,omitzero"`  // Advice about bucket settings that harm backups
	Archive    *Archive     `json:"archive,omitzero"`
	Checked    time.Time    `json:"checked,omitzero"`          // When the leader last read the bucket. Omitted if it never has
	Unopened   uint64       `json:"unopened_objects,omitzero"` // Objects that the leader has listed but not yet opened
	// The last objects that were found missing or unreadable. This is still reported after they are repaired
	Loss      string    `json:"loss,omitzero"`
	LossFound time.Time `json:"loss_found,omitzero"`
}

// Archive says which layers are in the bucket, and what the answering node has on its disk.
//
// The layers that are archived in the bucket, and what is on the disk of the node that served the request
type Archive struct {
	State         string        `json:"state"`        // `on`, `off`, or `kept` if no further layers are being archived
	Layers        uint64        `json:"layers"`       // The number of archived layers
	Through       firn.Position `json:"through"`      // The last archived position
	Bytes         uint64        `json:"bytes"`        // The size of the archived layers
	LocalLayers   uint64        `json:"local_layers"` // Sealed layers whose events are on the disk
	LocalBytes    uint64        `json:"local_bytes"`  // The size of the store's files
	CachedBytes   uint64        `json:"cached_bytes"`
	CacheBytesMax uint64        `json:"cache_bytes_max"`
	Retired       uint64        `json:"retired"`                                                      // Replaced objects that are not deleted yet
	Trouble       string        `json:"trouble,omitzero"`                                             // Why layers are not being archived
	Holds         []firn.ID     `json:"holds,omitempty" openapi:"type: array, items: {type: string}"` // Restored histories that prevent objects from being deleted
	Copying       uint64        `json:"copying"`                                                      // Layers whose objects still belong to the history before a restore
}

// BucketSpan is a part of the history in which every point can be restored.
//
// A range of positions in which every point can be restored
type BucketSpan struct {
	From     firn.Position `json:"from"`
	To       firn.Position `json:"to"`
	FromTime time.Time     `json:"from_time,omitzero"`
	ToTime   time.Time     `json:"to_time,omitzero"`
}
