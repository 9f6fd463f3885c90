package aggregatetest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/aggregate"
)

// Past is an aggregate with its past events.
type Past[S any] struct {
	t         testing.TB
	aggregate aggregate.Aggregate[S]
}

// Given starts a test with the past events, the oldest first. Without events
// the aggregate does not exist yet. If Apply returns an error, the test fails.
func Given[S any](t testing.TB, kind aggregate.Type[S], happened ...firn.Draft) Past[S] {
	t.Helper()
	if kind.Fold != "" {
		t.Fatalf("the state of %s comes from the fold %s, which only a node runs; use GivenFold", kind.Category, kind.Fold)
	}
	p := Past[S]{t, aggregate.Aggregate[S]{ID: "1", Stream: kind.Stream("1"), State: kind.Start()}}
	for i, d := range happened {
		e := firn.Event{
			Stream: p.aggregate.Stream, Revision: firn.Revision(i), Position: firn.Position(i + 1), Time: time.Date(2026, 1, 1, 0, 0, i, 0, time.UTC),
			ID: d.ID, Type: d.Type, Schema: d.Schema, ContentType: d.ContentType, Data: d.Data, Metadata: d.Metadata,
			CorrelationID: d.CorrelationID, CausationID: d.CausationID, Occurred: d.Occurred, Tags: d.Tags, Count: 1,
		}
		state, err := kind.Apply(p.aggregate.State, e)
		if err != nil {
			t.Fatalf("given %s, %s cannot be applied: %v", list(happened[:i]), d.Type, err)
		}
		p.aggregate.State, p.aggregate.Exists, p.aggregate.Revision = state, true, e.Revision
	}
	return p
}

// Partial returns the past of a stream that has lost the events before the given ones.
func (p Past[S]) Partial() Past[S] {
	p.aggregate.Partial = true
	return p
}

// State returns the state after the past events.
func (p Past[S]) State() S { return p.aggregate.State }

// When calls a decision.
func (p Past[S]) When(decide aggregate.Decision[S]) Outcome {
	drafts, err := decide(p.aggregate)
	return Outcome{p.t, drafts, err}
}

// Outcome is the result of a decision.
type Outcome struct {
	t      testing.TB
	drafts []firn.Draft
	err    error
}

// Then expects these drafts in this order; without drafts it expects that
// nothing is appended. It compares types, schemas and data, and metadata and tags
// where the expected draft has any. JSON is compared by its meaning.
func (o Outcome) Then(want ...firn.Draft) {
	o.t.Helper()
	if o.err != nil {
		o.t.Fatalf("the decision is refused: %v; want %s", o.err, list(want))
	}
	same := len(want) == len(o.drafts)
	for i := 0; same && i < len(want); i++ {
		got, want := &o.drafts[i], &want[i]
		same = got.Type == want.Type && got.Schema == want.Schema && equal(got.Data, want.Data) &&
			(want.Metadata == nil || equal(got.Metadata, want.Metadata)) &&
			(len(want.Tags) == 0 || slices.Equal(tagSet(got), tagSet(want)))
	}
	if !same {
		o.t.Errorf("decided: %s\nwant:    %s", list(o.drafts), list(want))
	}
}

func tagSet(d *firn.Draft) []string { return slices.Compact(slices.Sorted(slices.Values(d.Tags))) }

// ThenError expects an error that matches target (see [errors.Is]).
func (o Outcome) ThenError(target error) {
	o.t.Helper()
	if !errors.Is(o.err, target) {
		o.t.Errorf("decided: %s, error %v; want the error %v", list(o.drafts), o.err, target)
	}
}

// equal compares JSON by its meaning and anything else byte by byte. Numbers
// are equal only if they are written in the same way.
func equal(a, b []byte) bool {
	x, errX := parse(a)
	y, errY := parse(b)
	if errX != nil || errY != nil {
		return bytes.Equal(a, b)
	}
	return bytes.Equal(x, y)
}

func parse(b []byte) ([]byte, error) {
	d := json.NewDecoder(bytes.NewReader(b))
	d.UseNumber()
	var v any
	if err := d.Decode(&v); err != nil {
		return nil, err
	}
	return json.Marshal(v) // sorts the keys
}

func list(drafts []firn.Draft) string {
	if len(drafts) == 0 {
		return "nothing"
	}
	var b strings.Builder
	for i := range drafts {
		if i > 0 {
			b.WriteString(", ")
		}
		fmt.Fprintf(&b, "%s %s", drafts[i].Type, drafts[i].Data)
		if len(drafts[i].Tags) > 0 {
			fmt.Fprintf(&b, " %q", drafts[i].Tags)
		}
	}
	return b.String()
}
