package jsonapi

import "github.com/firndb/firn"

// EraseRequest is the body of POST /v1/erase.
type EraseRequest struct {
	ID      firn.ID `json:"id,omitzero"`
	Stream  string  `json:"stream,omitzero"`
	Subject string  `json:"subject,omitzero"`
	Prefix  string  `json:"prefix,omitzero" empty:"refused"` // a variable that is not set must not widen it
	DryRun  bool    `json:"dry_run,omitzero"`
	Purge   bool    `json:"purge,omitzero"`
	Force   bool    `json:"force,omitzero"`

	StreamPrefixes *[]string `json:"stream_prefixes,omitzero"`
}

// Erasure is an erasure, and whether every node has cleaned its files.
type Erasure struct {
	firn.Erasure
	Purged bool `json:"purged"`
}

// ErasureOf converts an erasure.
func ErasureOf(e *firn.Erasure) Erasure { return Erasure{*e, e.Purged()} }

// ErasurePage answers GET /v1/erasures.
type ErasurePage struct {
	Erasures []Erasure `json:"erasures"`
	Next     firn.ID   `json:"next,omitzero"`
	More     bool      `json:"more"`
}
