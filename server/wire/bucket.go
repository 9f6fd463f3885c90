package wire

import (
	"time"

	"github.com/firndb/firn"
)

// BucketStatus is the state of a cluster's continuous backup.
type BucketStatus struct {
	URL      string        `json:"url,omitzero"`
	Endpoint string        `json:"endpoint,omitzero"`
	Keep     time.Duration `json:"keep" openapi:"type: string"` // How far back point-in-time recovery can reach

	Lag    time.Duration `json:"lag_seconds"`           // How long this node has had changes that are not in the bucket
	Upload time.Time     `json:"upload,omitzero"`       // The upload time of the newest object
	Base   time.Time     `json:"base,omitzero"`         // When the newest base backup was taken
	Spans  []BucketSpan  `json:"spans" wire:"max=1024"` // The newest spans, oldest first. There is a gap between any two

	Stranded bool   `json:"stranded"`         // The newest events cannot be restored until a base backup finishes
	Trouble  string `json:"trouble,omitzero"` // Why the backup is not advancing or cannot be restored
	Advice   string `json:"advice,omitzero"`  // Advice about bucket settings that harm backups

	Archive *ArchiveStatus `json:"archive,omitzero" wire:"optional"` // nil: there is none, and the node is not told to make one

	Checked  time.Time `json:"checked,omitzero" wire:"11.0"`          // When the leader last read the bucket. It is not set if it never has
	Unopened uint64    `json:"unopened_objects,omitzero" wire:"11.1"` // Objects that the leader has listed but not yet opened

	// The last objects that were found missing or unreadable. This is still reported after they are repaired
	Loss      string    `json:"loss,omitzero" wire:"11.2"`
	LossFound time.Time `json:"loss_found,omitzero" wire:"11.3"`

	Claim firn.ID `json:"-" wire:"11.4"` // the leader's, while it has proof that the history is its cluster's own
}

// BucketSpan is a part of the history in which every point can be restored.
type BucketSpan struct {
	From     firn.Position `json:"from"`
	To       firn.Position `json:"to"`
	FromTime time.Time     `json:"from_time,omitzero" wire:"1"` // The time of that event, if it is known
	ToTime   time.Time     `json:"to_time,omitzero"`
}
