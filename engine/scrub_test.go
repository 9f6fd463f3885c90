//go:build integration

package engine_test

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/enginetest"
)

var errInterrupted = errors.New("interrupted")

// scrubOnePiece continues a scrub up to its next position.
func scrubOnePiece(t *testing.T, e *engine.Engine, at *engine.ScrubPosition) (report engine.Report, ended bool) {
	t.Helper()
	from := *at
	report, err := engine.NewScrubber(e, "n1").Continue(t.Context(), "scrub", nil, engine.ScrubCourse{From: from, Reached: func(p engine.ScrubPosition) error {
		if *at = p; p.Step != from.Step || p.Done > from.Done+1 || p.Step != "tables" && p != from {
			return errInterrupted
		}
		return nil
	}})
	if err != nil && !errors.Is(err, errInterrupted) {
		t.Fatalf("from %+v: %v", from, err)
	}
	return report, err == nil
}

// withLives returns a store in which every step of a scrub has several items.
func withLives(t *testing.T) *enginetest.Store {
	t.Helper()
	s := filled(t, 100)
	for i := range 3 {
		if _, err := s.Change(t.Context(), fmt.Sprintf("s-%d", i), firn.Any, firn.Delete{}); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

func TestScrubEndsThoughTheStoreChangesAtEachPosition(t *testing.T) {
	t.Parallel()
	s := withLives(t)
	var at engine.ScrubPosition
	var steps []string
	for run := 0; ; run++ {
		report, ended := scrubOnePiece(t, s.Engine(), &at)
		if len(report.Faults) > 0 || run > 500 {
			t.Fatalf("run %d, at %+v: %v", run, at, report.Faults)
		}
		if ended {
			break
		}
		steps = append(steps, at.Step)
		if _, err := s.Append(t.Context(), firn.To(fmt.Sprintf("a-%d", run%3), firn.Any, firn.Draft{Type: "T"})); err != nil {
			t.Fatal(err)
		}
		if err := s.Engine().DB().Compact(t.Context(), []byte("a"), []byte("z")); err != nil {
			t.Fatal(err)
		}
	}
	want := []string{"tables", "layers", "streams", "lives", "replacements", "definitions", "groups", "snapshots", "schedules", "tags"}
	if steps = slices.Compact(steps); !slices.Equal(steps, want) {
		t.Errorf("the steps were %q", steps)
	}
}

// The table is newer than the scrub, so only the check of the keys reads it.
func TestContinuedScrubFindsDamageInARewrittenTable(t *testing.T) {
	t.Parallel()
	s := filled(t, 100)
	var at engine.ScrubPosition
	scrubOnePiece(t, s.Engine(), &at)
	for range 40 {
		if _, err := s.Append(t.Context(), firn.To("s-1", firn.Any, firn.Draft{Type: "T"})); err != nil {
			t.Fatal(err)
		}
	}
	if _, _, err := s.Engine().Flush(); err != nil {
		t.Fatal(err)
	}
	fs := s.FS().CrashClone(vfs.CrashCloneCfg{})
	e, err := engine.Open("engine", engine.Options{FS: fs})
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	if err := e.DB().Compact(t.Context(), []byte("a"), []byte("z")); err != nil {
		t.Fatal(err)
	}
	flipInTable(t, e, fs, "engine/data", 20)
	for range 2 { // the position never passes a fault
		var report engine.Report
		for ended := false; !ended && len(report.Faults) == 0; {
			report, ended = scrubOnePiece(t, e, &at)
		}
		if len(report.Faults) == 0 {
			t.Fatalf("the scrub ended at %+v without a fault", at)
		}
	}
}

// Some checks take a read that fails for a key that is missing.
func TestInterruptedScrubReportsNoFault(t *testing.T) {
	t.Parallel()
	s := withLives(t)
	for allowed, err := 0, errInterrupted; err != nil; allowed++ {
		var report engine.Report
		var reads atomic.Int64
		report, err = s.Engine().Scrub(t.Context(), "scrub", func(int) error {
			if reads.Add(1) > int64(allowed) {
				return errInterrupted
			}
			return nil
		})
		if len(report.Faults) > 0 || err != nil && !errors.Is(err, errInterrupted) {
			t.Fatalf("after %d reads: %v, %v", allowed, err, report.Faults)
		}
	}
}

func TestScrubRecordIsOnlyForItsOwnFiles(t *testing.T) {
	t.Parallel()
	const path = "engine/data/SCRUB"
	s, other := filled(t, 20), enginetest.Open(t, enginetest.Options{})
	want := engine.ScrubRecord{UnderWay: true, Position: engine.ScrubPosition{Step: "layers", Done: 1}}
	if err := engine.NewScrubber(s.Engine(), "n1").Save(want); err != nil {
		t.Fatal(err)
	}
	s.Crash(0)
	if got, ok := engine.NewScrubber(s.Engine(), "n1").Load(); !ok || got != want {
		t.Fatalf("after a crash: %+v, %v", got, ok)
	}
	if _, ok := engine.NewScrubber(s.Engine(), "n2").Load(); ok {
		t.Error("another node has taken the record")
	}
	text := readFile(t, s.FS(), path)
	writeFile(t, other.FS(), path, text)
	if _, ok := engine.NewScrubber(other.Engine(), "n1").Load(); ok {
		t.Error("another store has taken the record")
	}
	for i := range text {
		flipped := slices.Clone(text)
		flipped[i] ^= 2
		for _, damaged := range [][]byte{flipped, text[:i]} {
			writeFile(t, s.FS(), path, damaged)
			if got, ok := engine.NewScrubber(s.Engine(), "n1").Load(); ok {
				t.Fatalf("%q is read as %+v", damaged, got)
			}
		}
	}
}

func TestImageRemovesTheScrubRecord(t *testing.T) {
	t.Parallel()
	s := filled(t, 20)
	if err := engine.NewScrubber(s.Engine(), "n1").Save(engine.ScrubRecord{UnderWay: true}); err != nil {
		t.Fatal(err)
	}
	image, _ := imageOf(t, s)
	if _, err := engine.ReceiveImage(s.FS(), "engine", bytes.NewReader(image)); err != nil {
		t.Fatal(err)
	}
	s.Restart()
	if got, ok := engine.NewScrubber(s.Engine(), "n1").Load(); ok {
		t.Errorf("the new files have the record %+v", got)
	}
}
