package jsonapi

import "time"

// Usage answers GET /v1/usage.
type Usage struct {
	Node        string     `json:"node"`         // The node that had the load
	SpanSeconds float64    `json:"span_seconds"` // About how far the counts reach back
	Users       []UserLoad `json:"users"`        // The users who hold a slot, the heaviest first
	Others      Load       `json:"others"`       // All other users together
}

// UserLoad is the load of the user who holds a slot.
type UserLoad struct {
	Slot  int       `json:"slot"`           // The `slot` label of this node's metrics
	User  string    `json:"user,omitempty"` // Missing without the `operate` permission
	Since time.Time `json:"since"`          // When the user got the slot
	Load  Load      `json:"load"`
}

// Load is what users have asked of a node.
type Load struct {
	Requests      uint64  `json:"requests"`
	ReceivedBytes uint64  `json:"received_bytes"`
	SentBytes     uint64  `json:"sent_bytes"`
	QuerySeconds  float64 `json:"query_seconds"`
}
