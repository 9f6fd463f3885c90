//go:build integration

package engine_test

import (
	"context"
	"errors"
	"sync"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

// Sweeps, purges and repairs change the same layers at once, while events are erased and truncated.
func TestConcurrentRewrites(t *testing.T) {
	t.Parallel()
	s := openScheduling(t)
	s.accept(nameRule(t)...)
	events := s.people(128)
	e := s.Engine()
	rewrites := []func() error{
		func() error {
			_, err := e.Sweep(t.Context(), func(context.Context, engine.Swept, uint64) error { return nil })
			return err
		},
		func() error { return e.Purge(t.Context()) },
		func() error {
			_, err := e.IndexTags(t.Context())
			return err
		},
		func() error {
			err := e.Mend(t.Context(), 1, "repaired.sst", e.Layer)
			if errors.Is(err, firn.ErrBusy) || errors.Is(err, firn.ErrInvalid) { // the layer has changed meanwhile
				return nil
			}
			return err
		},
	}
	for first := 0; first < 96; first += 8 {
		s.accept(s.eraseStep(withoutData(events[first+3]), withoutData(events[first+8])))
		s.accept(&command.Change{ID: firn.NewID(), Stream: []byte("person-1"), Life: firn.Truncate{Before: firn.Revision(first + 8)}})
		s.accept(&command.Scavenge{ID: firn.NewID()})
		var running sync.WaitGroup
		for _, rewrite := range rewrites {
			running.Go(func() {
				if err := rewrite(); err != nil {
					t.Error(err)
				}
			})
		}
		running.Wait()
		if report, err := e.Verify(t.Context(), nil); err != nil || len(report.Faults) > 0 {
			t.Fatalf("from revision %d: %v, %v", first, report.Faults, err)
		}
		tagged := readAll(t, e, firn.Query{Match: firn.Match{{Tags: []string{"mail:ann"}}}})
		if want := len(events) - first - 9; len(tagged) != want {
			t.Fatalf("from revision %d: %d events have the tag, want %d", first, len(tagged), want)
		}
	}
}
