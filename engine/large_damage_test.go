//go:build integration

package engine_test

import (
	"crypto/rand"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// beforePebble is in the error for a damaged block that Pebble never got to see.
const beforePebble = "checksum mismatch in block"

// A damaged event of 4 MiB is reported without the search for the flipped bit, which
// costs Pebble minutes, by a read and by scrubbing.
func TestLargeDamagedEvent(t *testing.T) {
	s := filled(t, 0)
	large := []byte(`"` + strings.Repeat("x", 4<<20-100) + `"`)
	for i := range large[1 : len(large)-1] { // so that compressing it does not help
		large[1+i] = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ+-"[uint32(i*i+i/7)*2654435761>>26]
	}
	if _, err := s.Append(t.Context(), firn.To("large", firn.None, firn.Draft{Type: "T", Data: large})); err != nil {
		t.Fatal(err)
	}
	for range 15 { // the layer is full
		if _, err := s.Append(t.Context(), firn.To("small", firn.Any, firn.Draft{Type: "T"})); err != nil {
			t.Fatal(err)
		}
	}
	if _, _, err := s.Engine().Flush(); err != nil {
		t.Fatal(err)
	}
	fs := s.FS().CrashClone(vfs.CrashCloneCfg{})
	flipInTable(t, s.Engine(), fs, "engine/data", 2<<20)
	e, err := engine.Open("engine", engine.Options{FS: fs})
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	for _, err := range e.Read(t.Context(), firn.Query{Stream: "large"}, time.Now()) {
		if !errors.Is(err, firn.ErrDamaged) || !strings.Contains(err.Error(), beforePebble) {
			t.Errorf("reading it: %v", err)
		}
	}
	report, err := e.Scrub(t.Context(), "scrub", nil)
	if err != nil || len(report.Faults) == 0 {
		t.Errorf("scrubbing: %v, %+v", err, report)
	}
}

// A client that retries a read of a damaged block does not cause that search each time.
func TestDamagedBlockIsSearchedOnce(t *testing.T) {
	s := filled(t, 0)
	for range 16 { // one layer, in one block of a few KiB
		var text string
		for range 10 {
			text += rand.Text()
		}
		if _, err := s.Append(t.Context(), firn.To("s", firn.Any, firn.Draft{Type: "T", Data: []byte(`"` + text + `"`)})); err != nil {
			t.Fatal(err)
		}
	}
	if _, _, err := s.Engine().Flush(); err != nil {
		t.Fatal(err)
	}
	fs := s.FS().CrashClone(vfs.CrashCloneCfg{})
	flipInTable(t, s.Engine(), fs, "engine/data", 2000)
	e := reopened(t, fs)
	for try := range 3 {
		for _, err := range e.Read(t.Context(), firn.Query{Stream: "s"}, time.Now()) {
			if !errors.Is(err, firn.ErrDamaged) || try > 0 && !strings.Contains(err.Error(), beforePebble) {
				t.Errorf("read %d: %v", try, err)
			}
		}
	}
}
