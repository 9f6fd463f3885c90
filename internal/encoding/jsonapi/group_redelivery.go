package jsonapi

import "github.com/firndb/firn"

// Redelivery is the body of POST /v1/groups/{name}/redeliver; see [firn.Redelivery].
type Redelivery struct {
	IDs     []firn.ID     `json:"ids,omitzero"`
	Streams []string      `json:"streams,omitzero"`
	Types   []string      `json:"types,omitzero"`
	From    string        `json:"from,omitzero"`
	To      string        `json:"to,omitzero"`
	Where   string        `json:"where,omitzero"`
	Through firn.Position `json:"through,omitzero"`
	DryRun  bool          `json:"dry_run,omitzero"`
}

// Redelivered is [firn.Redelivered].
type Redelivered struct {
	Count    uint64        `json:"count"`
	Handled  uint64        `json:"handled"`
	Parked   uint64        `json:"parked"`
	Retrying uint64        `json:"retrying"`
	Waiting  uint64        `json:"waiting"`
	Pending  uint64        `json:"pending"`
	Through  firn.Position `json:"through"`

	Estimated bool `json:"estimated,omitempty"`
}

// RedeliveredOf converts the result of a redelivery.
func RedeliveredOf(r *firn.Redelivered) Redelivered {
	return Redelivered{r.Count(), r.Handled, r.Parked, r.Retrying, r.Waiting, r.Pending, r.Through, r.Estimated}
}
