//go:build integration

package engine_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

// From version 3 the audit stream accepts appends and limits, and a scavenge removes its
// expired events. It still counts as a system stream, also for followers and after a cut.
func TestAuditStream(t *testing.T) {
	fs, settings := vfs.NewMem(), engine.Settings{LayerEvents: 2}
	open := func() *engine.Engine {
		e, err := engine.Open("e", engine.Options{FS: fs, Settings: settings})
		if err != nil {
			t.Fatal(err)
		}
		return e
	}
	s := &stepper{t: t, e: open()}
	defer func() { s.e.Close() }()
	apply := func(accepted bool, items ...command.Item) {
		t.Helper()
		for i, item := range items {
			if r := s.apply(1, command.AppendItem(nil, item)); (r.Err == nil) != accepted {
				t.Fatalf("item %d: %+v", i, r)
			}
		}
	}
	verify := func() {
		t.Helper()
		if report, err := s.e.Verify(t.Context(), nil); err != nil || len(report.Faults) > 0 {
			t.Fatal(err, report.Faults)
		}
	}
	event := func() command.Item { return appendOf(firn.AuditStream, "T") }
	change := func(life firn.Life) command.Item {
		return &command.Change{ID: firn.NewID(), Stream: []byte(firn.AuditStream), Expect: firn.Any, Life: life}
	}
	apply(true, &command.Version{To: 2}, appendOf("a", "T"), appendOf("a", "T"))
	apply(false, event(), change(firn.Limits{MaxCount: 1}))
	apply(true, &command.Version{To: command.Version3}, event(), event(), event(), event(), change(firn.Limits{MaxCount: 1}))
	apply(false, appendOf("$other", "T"), change(firn.Delete{}), change(firn.Tombstone{}), change(firn.Truncate{Before: 1}))

	f, err := s.e.Follow(firn.Query{From: firn.PositionPoint(3)})
	if err != nil {
		t.Fatal(err)
	}
	for f.Behind() {
		if b, err := f.Next(t.Context(), time.Now()); err != nil || len(b.Events) > 0 {
			t.Fatalf("a follower of ordinary streams got %d events (%v)", len(b.Events), err)
		}
	}
	f.Rest()

	apply(true, &command.Scavenge{ID: firn.NewID()})
	swept, err := s.e.Sweep(t.Context(), func(context.Context, engine.Swept, uint64) error { return nil })
	if err != nil || swept.Events != 3 {
		t.Fatalf("removed %d events, want 3 (%v)", swept.Events, err)
	}
	verify()
	if err := errors.Join(s.e.Close(), engine.Cut("e", engine.Options{FS: fs}, 2, nil)); err != nil {
		t.Fatal(err)
	}
	s.e = open()
	verify()
}
