package upcaster

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/firndb/firn"
)

// Limits of a report.
const (
	CountsMax     = 10_000   // types and versions that are counted separately
	KeptDataBytes = 16 << 10 // larger events are kept without data and metadata, and are no samples
)

// Report says what a registry does to the events that are given to [Report.Add]. Its size is bounded.
type Report struct {
	FailuresMax int // to keep
	SamplesMax  int // to keep for each type and version

	Events  uint64 // all events
	Changed uint64 // events whose shape has changed
	Failed  uint64

	Counts    []Count   // sorted by type and version
	Uncounted uint64    // events of types and versions after the first CountsMax
	Failures  []Failure // the first ones
	Samples   []Sample  // sorted by type and version
}

// Count is the result for the events of one stored type and version.
type Count struct {
	Type                    string
	Schema                  uint32 // 1 if the events have none
	Events, Changed, Failed uint64
}

// Failure is an event that could not be upcast.
type Failure struct {
	Event firn.Event // as stored; without data and metadata where they are large
	Err   *Error
}

// Sample is an event before and after upcasting.
type Sample struct {
	Before, After firn.Event
}

// Add upcasts a copy of a stored event, and counts the result. An error says nothing about the event.
func (r *Report) Add(ctx context.Context, registry *Registry, stored *firn.Event) error {
	today := *stored
	changed, err := registry.Upcast(ctx, &today)
	if err != nil && !errors.Is(err, firn.ErrProgram) {
		return err
	}
	count, isLarge := r.countOf(stored), len(stored.Data)+len(stored.Metadata) > KeptDataBytes
	r.Events++
	count.Events++
	if err != nil {
		r.Failed++
		count.Failed++
		f := Failure{Event: *stored}
		errors.As(err, &f.Err)
		if isLarge {
			f.Event.Data, f.Event.Metadata = nil, nil
		}
		if len(r.Failures) < r.FailuresMax {
			r.Failures = append(r.Failures, f)
		}
		return nil
	}
	if today.Tags = registry.withDerivedTags(stored); !changed && len(today.Tags) == len(stored.Tags) {
		return nil
	}
	r.Changed++
	count.Changed++
	if isCounted := count.Type != ""; isCounted && !isLarge && len(today.Data) <= KeptDataBytes {
		r.addSample(Sample{Before: *stored, After: today})
	}
	return nil
}

func compareShape(typ string, schema uint32, e *firn.Event) int {
	return cmp.Or(strings.Compare(typ, e.Type), cmp.Compare(version(schema), version(e.Schema)))
}

// countOf returns the count of an event's type and version, or an empty one if there is no room for it.
func (r *Report) countOf(e *firn.Event) *Count {
	i, found := slices.BinarySearchFunc(r.Counts, e, func(c Count, e *firn.Event) int { return compareShape(c.Type, c.Schema, e) })
	if !found && len(r.Counts) == CountsMax {
		r.Uncounted++
		return new(Count)
	}
	if !found {
		r.Counts = slices.Insert(r.Counts, i, Count{Type: e.Type, Schema: version(e.Schema)})
	}
	return &r.Counts[i]
}

func (r *Report) addSample(s Sample) {
	compare := func(other Sample, e *firn.Event) int { return compareShape(other.Before.Type, other.Before.Schema, e) }
	first, _ := slices.BinarySearchFunc(r.Samples, &s.Before, compare)
	end := first
	for end < len(r.Samples) && compare(r.Samples[end], &s.Before) == 0 {
		end++
	}
	if end-first < r.SamplesMax {
		r.Samples = slices.Insert(r.Samples, end, s)
	}
}
