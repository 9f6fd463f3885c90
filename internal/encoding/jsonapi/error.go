package jsonapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// Error returns {"error":{…}}: the kind, the message, whether a retry is safe,
// and what else the error carries. An error that is no *firn.Error is of the
// kind "other". more stands at the end.
func Error(err error, more ...jsonline.Member) []byte {
	e := &firn.Error{Kind: firn.ErrInternal}
	kind, retry := "other", firn.RetryNo.String()
	if errors.As(err, &e) {
		kind, retry = e.Kind.String(), e.Retry().String()
	}
	var o jsonline.Object
	o.String("kind", kind)
	o.String("message", err.Error())
	o.String("retry", retry)
	if e.Final {
		o.Bool("final", true)
	}
	if e.Stream != "" {
		o.String("stream", e.Stream)
	}
	if e.Conflict != nil {
		o.JSON("expected", ExpectationJSON(e.Conflict.Expected))
		o.JSON("actual", ExpectationJSON(e.Conflict.Actual))
		if e.Conflict.Deleted {
			o.Bool("deleted", true)
		}
	}
	if e.Condition != nil {
		text, _ := json.Marshal(e.Condition) // strings and numbers
		o.JSON("condition", text)
	}
	if e.Constraint != nil {
		text, _ := json.Marshal(e.Constraint) // strings and numbers
		o.JSON("constraint", text)
	}
	if e.Erasure != nil {
		text, _ := json.Marshal(ErasureOf(e.Erasure)) // its rules are valid JSON
		o.JSON("erasure", text)
	}
	if e.Leader != "" {
		o.String("leader", e.Leader)
	}
	if len(e.Positions) > 0 {
		o.JSON("positions", []byte(strings.ReplaceAll(fmt.Sprint(e.Positions), " ", ",")))
	}
	if len(e.IDs) > 0 {
		o.Strings("ids", IDs(e.IDs))
	}
	for _, m := range more {
		o.JSON(m.Name, m.Value)
	}
	var whole jsonline.Object
	whole.JSON("error", o.Bytes())
	return whole.Bytes()
}

// ExpectationJSON returns a number for an exact revision, else a string.
func ExpectationJSON(e firn.Expectation) []byte {
	if _, exact := e.Exact(); exact {
		return []byte(e.String())
	}
	return jsonline.AppendString(nil, e.String())
}

// Problem is an error as a problem document (RFC 9457).
type Problem struct {
	Type   string `json:"type"`
	Title  string `json:"title"`
	Status int    `json:"status"`
	Detail string `json:"detail"` // What went wrong, the values involved, and what to do
	Kind   string `json:"kind" openapi:"$ref: Kind"`
	// Whether it is safe to retry the request
	Retry string `json:"retry" openapi:"enum: [safe, 'no', same-ids]"`
	// The same request would fail again, even though its kind and status normally allow a retry. `retry` is then `no`
	Final      bool                  `json:"final,omitempty"`
	Stream     string                `json:"stream,omitempty"`
	Expected   *Expectation          `json:"expected,omitempty"`
	Actual     *Expectation          `json:"actual,omitempty"`
	Deleted    bool                  `json:"deleted,omitempty"`
	Positions  []firn.Position       `json:"positions,omitempty"`
	IDs        []firn.ID             `json:"ids,omitempty"`
	Condition  *firn.ConditionError  `json:"condition,omitempty"`
	Constraint *firn.ConstraintError `json:"constraint,omitempty"`
	// The record of an erasure that has failed, or the plan of one that was refused
	Erasure *Erasure `json:"erasure,omitempty"`
	// The harmful findings and likely mistakes for which a change of a definition was refused
	Unaccepted []Unaccepted `json:"unaccepted,omitempty"`
	// The node's history id, if it refuses the credentials of a request that names its cluster
	History string `json:"history,omitempty"`
}

// Err returns the error that the document describes.
func (p *Problem) Err() *firn.Error {
	e := &firn.Error{Kind: kindNamed(p.Kind), Message: p.Detail, Stream: p.Stream, Positions: p.Positions, IDs: p.IDs, Final: p.Final}
	e.Condition, e.Constraint = p.Condition, p.Constraint
	if p.Erasure != nil {
		e.Erasure = &p.Erasure.Erasure
	}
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
