//go:build integration

package engine_test

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// A damaged table does not travel: neither does it leave, nor is it taken where
// it was sent all the same, with the hash of its damaged bytes.
func TestDamageIsNotHandedOn(t *testing.T) {
	s := filled(t, 40)
	info, err := s.Engine().Checkpoint("copy")
	if err != nil {
		t.Fatal(err)
	}
	table := flipInTable(t, s.Engine(), s.FS(), "copy", 20)
	var image bytes.Buffer
	if err := engine.WriteImage(s.FS(), "copy", info, engine.ImageOptions{}, &image); !errors.Is(err, firn.ErrDamaged) || !strings.Contains(err.Error(), table) {
		t.Errorf("sending it: %v", err)
	}
	image.Reset()
	if err := engine.WriteUnchecked(s.FS(), "copy", info, &image); err != nil {
		t.Fatal(err)
	}
	if _, err := engine.ReceiveImage(vfs.NewMem(), "other", &image); !errors.Is(err, firn.ErrDamaged) || !strings.Contains(err.Error(), table) {
		t.Errorf("receiving it: %v", err)
	}
}

// Scrubbing reads all of a store past its caches, at the pace that it is told,
// and names the file and the events that damage concerns. Nothing is left behind.
func TestScrub(t *testing.T) {
	s := filled(t, 100)
	if _, _, err := s.Engine().Flush(); err != nil {
		t.Fatal(err)
	}
	fs := s.FS().CrashClone(vfs.CrashCloneCfg{})
	var reported []error
	e, err := engine.Open("engine", engine.Options{FS: fs, OnDamage: func(err error) { reported = append(reported, err) }})
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	paced := 0
	report, err := e.Scrub(t.Context(), "scrub", func(bytes int) error { paced += bytes; return nil })
	if err != nil || len(report.Faults) > 0 || report.Events == 0 {
		t.Fatalf("scrubbing a whole store: %v, %+v", err, report)
	}
	if stats, err := e.Stats(); err != nil || uint64(paced) < stats.DiskBytes {
		t.Errorf("%d bytes were read of a store of %d (%v)", paced, stats.DiskBytes, err)
	}
	// Else a compaction may remove the table meanwhile, and the damage with it.
	if err := e.DB().Compact(t.Context(), []byte("a"), []byte("z")); err != nil {
		t.Fatal(err)
	}
	table := flipInTable(t, e, fs, "engine/data", 20)
	report, err = e.Scrub(t.Context(), "scrub", nil)
	named := slices.ContainsFunc(report.Faults, func(f engine.Fault) bool { return strings.Contains(f.Text, "engine/data/"+table) })
	placed := slices.ContainsFunc(report.Faults, func(f engine.Fault) bool { return f.Position > 0 && strings.Contains(f.Text, "positions ") })
	if err != nil || !named || !placed {
		t.Errorf("scrubbing a damaged store: %v, %+v", err, report.Faults)
	}
	if len(reported) > 0 {
		t.Errorf("readers of the store came upon %v", reported)
	}
	if names, err := fs.List(""); err != nil || slices.Contains(names, "scrub") {
		t.Errorf("left behind: %q, %v", names, err)
	}
	stop := errors.New("stop")
	if _, err := e.Scrub(t.Context(), "scrub", func(int) error { return stop }); !errors.Is(err, stop) {
		t.Errorf("a pace that ends the reading: %v", err)
	}
}

// Verifying a store in use finds damage on the disk also where reading does not come
// upon it, here because the cache has what was there.
func TestVerifyReadsFiles(t *testing.T) {
	s := filled(t, 100)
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
	if report, err := e.Verify(t.Context(), nil); err != nil || len(report.Faults) > 0 {
		t.Fatalf("verifying a whole store: %v, %+v", err, report.Faults)
	}
	table := flipInTable(t, e, fs, "engine/data", 20)
	report, err := e.Verify(t.Context(), nil)
	if err != nil || len(report.Faults) != 1 || !strings.Contains(report.Faults[0].Text, table) {
		t.Errorf("a bit of %s has flipped: %v, %+v", table, err, report.Faults)
	}
}

// Pebble tries some of its work again for as long as the store is open, where damage
// is in the way, and does nothing else.
func TestDamageIsNotMetAllTheTime(t *testing.T) {
	t.Parallel()
	t.Run("statistics", func(t *testing.T) {
		s := filled(t, 96) // sealed layers only, so that opening reads none
		if _, _, err := s.Engine().Flush(); err != nil {
			t.Fatal(err)
		}
		fs := s.FS().CrashClone(vfs.CrashCloneCfg{})
		flipInTable(t, s.Engine(), fs, "engine/data", -1)
		metRarely(t, fs, "engine", func(*engine.Engine) {})
	})
	t.Run("compaction", func(t *testing.T) {
		fs := vfs.NewMem()
		metRarely(t, fs, "e", func(e *engine.Engine) {
			step := stepper{t: t, e: e}
			for i := range 960 {
				d := firn.Draft{ID: firn.NewID(), Type: "T", Data: []byte("{}")}
				write := command.Write{Stream: fmt.Append(nil, "s-", i%5), Expect: firn.Any, Records: [][]byte{record.AppendDraft(nil, &d)}}
				step.apply(1, command.AppendItem(nil, &command.Append{Writes: []command.Write{write}}))
				if i%96 == 95 { // all layers are sealed
					if _, _, err := e.Flush(); err != nil {
						t.Fatal(err)
					}
				}
				if i == 95 {
					flipInTableOf(t, e, 'i', fs, "e/data", 20) // tables of events are not compacted
				}
			}
		})
	})
}

// metRarely opens a store, uses it, and fails where damage is told of more often than
// by one attempt, or never.
func metRarely(t *testing.T, fs vfs.FS, dir string, use func(*engine.Engine)) {
	var reported atomic.Int64
	e, err := engine.Open(dir, engine.Options{FS: fs, Settings: engine.Settings{LayerEvents: 16}, OnDamage: func(error) { reported.Add(1) }})
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	use(e)
	for reported.Load() == 0 {
		time.Sleep(10 * time.Millisecond)
	}
	time.Sleep(500 * time.Millisecond)
	if n := reported.Load(); n > 3 {
		t.Errorf("damage was told of %d times", n)
	}
}

// flipInTable flips a bit of a table of events, which a store has and which lies in
// a directory: in the byte at, counted from the end where it is negative.
func flipInTable(t *testing.T, e *engine.Engine, fs vfs.FS, dir string, at int) (name string) {
	t.Helper()
	return flipInTableOf(t, e, 'e', fs, dir, at)
}

// flipInTableOf is flipInTable for a table that begins with a prefix.
func flipInTableOf(t *testing.T, e *engine.Engine, prefix byte, fs vfs.FS, dir string, at int) (name string) {
	t.Helper()
	tables, err := e.DB().Tables(pebbledb.TableQuery{})
	if err != nil {
		t.Fatal(err)
	}
	for _, table := range tables {
		if table.Smallest[0] == prefix {
			name = table.File
		}
	}
	if name == "" {
		t.Fatalf("the store has no table that begins with %q", prefix)
	}
	path := fs.PathJoin(dir, name)
	b := readFile(t, fs, path)
	b[(at+len(b))%len(b)] ^= 4
	writeFile(t, fs, path, b)
	return name
}
