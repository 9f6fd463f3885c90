package jsonapi

import "github.com/firndb/firn"

// SnapshotList answers GET /v1/snapshots.
type SnapshotList struct {
	Snapshots []Snapshot `json:"snapshots"`
}

// Snapshot describes a stored snapshot.
type Snapshot struct {
	Fold     string        `json:"fold"`
	Version  string        `json:"version"`
	Revision firn.Revision `json:"revision"`
	Bytes    uint64        `json:"bytes"`
	Needed   bool          `json:"needed"`
	Partial  bool          `json:"partial"`
	Whole    bool          `json:"whole"` // a corrupt one is neither
}
