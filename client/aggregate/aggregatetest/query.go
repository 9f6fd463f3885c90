package aggregatetest

import (
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/aggregate"
)

// QueryPast is the state of a query after the past events.
type QueryPast[S any] struct {
	t     testing.TB
	state S
}

// GivenQuery is [Given] for a query. Only the events that match it are applied, as in a store,
// so a test notices a tag that is missing.
func GivenQuery[S any](t testing.TB, query aggregate.Query[S], happened ...firn.Draft) QueryPast[S] {
	t.Helper()
	store := firn.Memory()
	for _, d := range happened {
		if _, err := store.Append(t.Context(), firn.To("given-1", firn.Any, d)); err != nil {
			t.Fatalf("%s cannot be given: %v", d.Type, err)
		}
	}
	state, _, err := query.Load(t.Context(), store)
	if err != nil {
		t.Fatalf("given %s: %v", list(happened), err)
	}
	return QueryPast[S]{t, state}
}

// State returns the state after the past events.
func (p QueryPast[S]) State() S { return p.state }

// When calls a decision. The outcome has the drafts of all its writes.
func (p QueryPast[S]) When(decide aggregate.QueryDecision[S]) Outcome {
	writes, err := decide(p.state)
	o := Outcome{t: p.t, err: err}
	for _, w := range writes {
		o.drafts = append(o.drafts, w.Drafts...)
	}
	return o
}
