package jsonapi

import "github.com/firndb/firn"

// EraseRequest is the body of POST /v1/erase. An empty prefix is refused, because a variable that is
// not set must not widen an erasure.
//
// Give one of `stream`, `subject` and `stream_prefixes`.
type EraseRequest struct {
	ID firn.ID `json:"id,omitzero"` // A request with a known id returns that erasure
	// The stream to erase. It is tombstoned, its events lose their content, and its schedules are cancelled
	Stream string `json:"stream,omitzero"`
	// A tag, like `customer:78`. Its events lose the fields that upcasters declare as personal
	Subject string `json:"subject,omitzero"`
	// Erase the subject only in streams whose names begin with this
	Prefix string `json:"prefix,omitzero" empty:"refused" openapi:"minLength: 1"`
	DryRun bool   `json:"dry_run,omitzero"` // Only report what would change
	Purge  bool   `json:"purge,omitzero"`   // Remove the data from the nodes' files immediately, and wait until that is done
	// Also delete snapshots that cannot be recomputed because they cover hidden events. With `stream_prefixes`, accept a prefix
	// that matches nothing, is a whole category, or ends in a letter or digit
	Force bool `json:"force,omitzero"`
	// Erase every stream that begins with one of these, with its metadata and schedules
	StreamPrefixes *[]string `json:"stream_prefixes,omitzero" openapi:"minItems: 1, maxItems: 256"`
}

// Erasure is an erasure, and whether every node has cleaned its files.
type Erasure struct {
	firn.Erasure
	Purged bool `json:"purged"` // Every node has confirmed that none of its files holds the values
}

// ErasureOf converts an erasure.
func ErasureOf(e *firn.Erasure) Erasure { return Erasure{*e, e.Purged()} }

// ErasurePage answers GET /v1/erasures.
type ErasurePage struct {
	Erasures []Erasure `json:"erasures"`
	Next     firn.ID   `json:"next,omitzero"` // Send it as `after` for the next page
	More     bool      `json:"more"`
}
