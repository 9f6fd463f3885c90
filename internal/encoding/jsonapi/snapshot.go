package jsonapi

import "github.com/firndb/firn"

// SnapshotList answers GET /v1/snapshots.
type SnapshotList struct {
	Snapshots []Snapshot `json:"snapshots"`
}

// Snapshot describes a stored snapshot.
type Snapshot struct {
	Fold     string        `json:"fold"`
	Version  string        `json:"version"`  // A hash of the fold and its upcasters
	Revision firn.Revision `json:"revision"` // The revision of the last event in the state
	Bytes    uint64        `json:"bytes"`
	Needed   bool          `json:"needed"`  // It covers truncated or expired events, so it cannot be recomputed
	Partial  bool          `json:"partial"` // It lacks events that were hidden when it was saved
	Whole    bool          `json:"whole"`   // It lacks no events. A corrupt snapshot is neither whole nor partial
}
