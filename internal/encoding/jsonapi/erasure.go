package jsonapi

import "github.com/firndb/firn"

// Erasure is an erasure, and whether every node has cleaned its files.
type Erasure struct {
	firn.Erasure
	Purged bool `json:"purged"` // Every node has confirmed that none of its files holds the values

	Incomplete bool `json:"incomplete,omitempty"` // The findings show that personal data remains, and nobody has accepted them
}

// ErasureOf converts an erasure.
func ErasureOf(e *firn.Erasure) Erasure { return Erasure{*e, e.Purged(), e.Incomplete()} }

// ErasurePage answers GET /v1/erasures.
type ErasurePage struct {
	Erasures []Erasure `json:"erasures"`
	Next     firn.ID   `json:"next,omitzero"` // Send it as `after` for the next page
	More     bool      `json:"more"`
}
