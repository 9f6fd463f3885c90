package web

import (
	"encoding/json"
	"errors"
	"net/http"
	"strings"

	"github.com/firndb/firn/internal/encoding/jsonapi"
)

const typeProblem = "application/problem+json"

// wantsProblems reports whether the errors of a request are problem documents.
func wantsProblems(r *http.Request) bool {
	return strings.HasPrefix(r.URL.Path, "/v1/") || namesProblems(r.Header.Values("Accept"))
}

func namesProblems(accept []string) bool {
	preference := rankOf(accept, typeProblem)
	return preference.specific == 2 && preference.quality > 0
}

// problem returns an error as a problem document (RFC 9457).
func problem(err error, status int) []byte {
	e := asError(err)
	kind := e.Kind.String()
	p := jsonapi.Problem{
		Type: "https://github.com/firndb/firn/blob/main/docs/errors.md#" + kind, Title: strings.ReplaceAll(kind, "-", " "),
		Status: status, Detail: err.Error(), Kind: kind, Retry: e.Retry().String(), Final: e.Final,
		Stream: e.Stream, Positions: e.Positions, IDs: e.IDs,
		Condition: e.Condition, Constraint: e.Constraint,
	}
	if c := e.Conflict; c != nil {
		p.Expected, p.Actual, p.Deleted = &jsonapi.Expectation{Expectation: c.Expected}, &jsonapi.Expectation{Expectation: c.Actual}, c.Deleted
	}
	if e.Erasure != nil {
		p.Erasure = new(jsonapi.ErasureOf(e.Erasure))
		if refusal, ok := errors.AsType[*jsonapi.ErasureError](err); ok {
			p.Erasure.Plan = refusal.Plan
		}
	}
	if refusal, ok := errors.AsType[*refusalWithHistory](err); ok {
		p.History = refusal.history
	}
	if refusal, ok := errors.AsType[*jsonapi.UnacceptedError](err); ok {
		p.Unaccepted = refusal.Unaccepted
	}
	text, _ := json.Marshal(p) // strings and numbers
	return text
}
