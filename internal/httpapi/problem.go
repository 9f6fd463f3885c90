package httpapi

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/eventjson"
)

// Problem is an error as a problem document (RFC 9457).
type Problem struct {
	Type   string `json:"type"`
	Title  string `json:"title"`
	Status int    `json:"status"`
	Detail string `json:"detail"`

	Kind      string          `json:"kind"`
	Retry     string          `json:"retry"`
	Stream    string          `json:"stream,omitempty"`
	Expected  *Expectation    `json:"expected,omitempty"`
	Actual    *Expectation    `json:"actual,omitempty"`
	Deleted   bool            `json:"deleted,omitempty"`
	Positions []firn.Position `json:"positions,omitempty"`
	IDs       []firn.ID       `json:"ids,omitempty"`

	Condition *eventjson.FailedCondition `json:"condition,omitempty"`
}

// Err returns the error that the document describes.
func (p *Problem) Err() *firn.Error {
	e := &firn.Error{Kind: kindNamed(p.Kind), Message: p.Detail, Stream: p.Stream, Positions: p.Positions, IDs: p.IDs}
	e.Condition = (*firn.ConditionError)(p.Condition)
	if p.Expected != nil && p.Actual != nil {
		e.Conflict = &firn.ConflictError{Stream: p.Stream, Expected: p.Expected.Expectation, Actual: p.Actual.Expectation, Deleted: p.Deleted}
	}
	return e
}

func kindNamed(name string) firn.Kind {
	for kind := range firn.Kind(255) {
		if kind.String() == name {
			return kind
		}
	}
	return firn.ErrInternal
}
