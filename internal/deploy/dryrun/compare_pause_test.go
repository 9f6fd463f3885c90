//go:build integration

package dryrun

import (
	"context"
	"iter"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
)

// stretched lists a million events for each that a stream has beyond its first.
type stretched struct{ Events }

func (s stretched) Streams(ctx context.Context, q firn.StreamQuery) iter.Seq2[firn.StreamInfo, error] {
	q.Bound = firn.Point{}
	return func(yield func(firn.StreamInfo, error) bool) {
		for info, err := range s.Events.Streams(ctx, q) {
			info.Events = 1 + uint64(info.Revision)*1_000_000
			if !yield(info, err) {
				return
			}
		}
	}
}

func (s stretched) Read(ctx context.Context, q firn.Query) iter.Seq2[firn.Event, error] {
	q.Bound = firn.Point{}
	return s.Events.Read(ctx, q)
}

func TestPlanStatesThePauseOfLongStreams(t *testing.T) {
	store := firn.Memory()
	for stream, events := range map[string]int{"account-short": 1, "account-long": 2, "account-longest": 3, "order-1": 9} {
		if _, err := store.Append(t.Context(), firn.To(stream, firn.Any, slices.Repeat([]firn.Draft{{Type: "Added"}}, events)...)); err != nil {
			t.Fatal(err)
		}
	}
	fold := func(keys string) []firn.Definition {
		source := "{fold: account, category: account, initial: {n: 0}, " + keys + "}"
		return []firn.Definition{{Class: firn.FoldDefinition, Name: "account", Source: []byte(source), Numbers: firn.DecimalNumbers}}
	}
	const want = "fold account: appends to 2 streams of 100000 events or more will pause while the leader folds each again; the longest (account-longest, 2000001 events) takes about 10s"
	for next, pauses := range map[string]bool{
		"on: {Added: .n += 2}, constraints: {a: .n > 0}": true,
		"on: {Added: .n += 1}, constraints: {b: .n > 0}": false,
		"on: {Added: .n += 2}":                           false,
	} {
		change := &Change{
			InForce: fold("on: {Added: .n += 1}, constraints: {a: .n > 0}"), Next: fold(next),
			Needed: func(context.Context) iter.Seq2[firn.Snapshot, error] { return func(func(firn.Snapshot, error) bool) {} },
			Load:   func(context.Context, firn.LoadQuery) (firn.Loaded, error) { return firn.Loaded{}, nil },
		}
		effects, err := Compare(t.Context(), stretched{store}, change, Options{Head: 11_000_004, Workers: 1, Failures: 1, Samples: 1, sampleLasts: time.Hour})
		if err != nil {
			t.Fatal(err)
		}
		if notes := strings.Join(effects.Notes, "\n"); strings.Contains(notes, want) != pauses || strings.Contains(notes, "pause") != pauses {
			t.Errorf("with %s, the notes are %q", next, notes)
		}
	}
}
