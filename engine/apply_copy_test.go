//go:build integration

package engine_test

import (
	"context"
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

// A store with gaps can be cut anywhere but between the steps of a change.
func TestCutGaps(t *testing.T) {
	t.Parallel()
	o := engine.Options{FS: vfs.NewMem(), Settings: engine.Settings{LayerEvents: 6}}
	with := func(use func(*stepper)) {
		e, err := engine.Open("e", o)
		if err != nil {
			t.Fatal(err)
		}
		defer e.Close()
		use(&stepper{t: t, e: e})
		if report, err := e.Verify(t.Context(), nil); err != nil || len(report.Faults) > 0 {
			t.Fatal(err, report.Faults)
		}
	}
	with(func(s *stepper) {
		for _, item := range []command.Item{
			&command.Version{To: command.Version3},
			storyCopy("0s a max-count-9 metadata-1\n0s b 0 1\n0s b 1 2\n0s b 2 3\n0s b 3 4\n0s a 500 1\n0s a 900 2"),
			&command.Scavenge{ID: firn.NewID()},
			storyCopy("0s c 1 1\n0s d 7 1"),
		} {
			if r := s.apply(1, command.AppendItem(nil, item)); r.Err != nil {
				t.Fatal(r.Err)
			}
		}
		if swept, err := s.e.Sweep(t.Context(), func(context.Context, engine.Swept, uint64) error { return nil }); err != nil || swept.Events != 3 {
			t.Fatalf("removed %d events, want 3 (%v)", swept.Events, err)
		}
	})
	for _, to := range []firn.Position{18, 17, 13, 6} {
		if err := checkedCut(t, "e", o, to, nil); err != nil {
			t.Fatalf("cut at %d: %v", to, err)
		}
		with(func(*stepper) {})
	}
	if err := checkedCut(t, "e", o, 1, nil); !errors.Is(err, firn.ErrInvalid) {
		t.Fatalf("a cut between two steps: %v", err)
	}
}

// What a node of an earlier release would refuse, or could not read, waits for version 3.
func TestCopyNeedsVersion3(t *testing.T) {
	t.Parallel()
	e, err := engine.Open("e", engine.Options{FS: vfs.NewMem()})
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	s := &stepper{t: t, e: e}
	for _, version := range []uint64{2, command.Version3} {
		s.apply(1, command.AppendItem(nil, &command.Version{To: version}))
		for i, item := range []command.Item{
			storyCopy("0s a 0 1"), appendOf("b", firn.TypeLink),
			&command.Append{Writes: []command.Write{{Stream: []byte("c"), Lenient: true}}},
			&command.ChangeAll{Stream: []byte("d"), Steps: storySteps([]string{"truncate-1"})},
		} {
			if r := s.apply(1, command.AppendItem(nil, item)); (r.Err == nil) != (version == command.Version3) {
				t.Errorf("version %d, item %d: %+v", version, i, r)
			}
		}
	}
}
