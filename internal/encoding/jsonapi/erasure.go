package jsonapi

import "github.com/firndb/firn"

// Erasure is an erasure, and whether every node has cleaned its files.
type Erasure struct {
	firn.Erasure
	Purged bool `json:"purged"` // Every node has confirmed that none of its files holds the values

	Incomplete bool `json:"incomplete,omitempty"` // The findings show that personal data remains, and nobody has accepted them

	Plan string `json:"plan,omitzero"` // Only in a dry run. Send it with the erasure
}

// EraseRequest says what to erase.
//
// Give one of `stream`, `subject` and `stream_prefixes`.
type EraseRequest struct {
	firn.EraseRequest
	Planned
}

// ErasureOf converts an erasure.
func ErasureOf(e *firn.Erasure) Erasure {
	return Erasure{Erasure: *e, Purged: e.Purged(), Incomplete: e.Incomplete()}
}

// ErasureError adds the plan to the error of a dry run, because the erasure can still be forced.
type ErasureError struct {
	Err  error
	Plan string
}

func (e *ErasureError) Error() string { return e.Err.Error() }
func (e *ErasureError) Unwrap() error { return e.Err }

// ErasurePage answers GET /v1/erasures.
type ErasurePage struct {
	Erasures []Erasure `json:"erasures"`
	Next     firn.ID   `json:"next,omitzero"` // Send it as `after` for the next page
	More     bool      `json:"more"`
}
