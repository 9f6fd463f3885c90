//go:build integration

package engine_test

import (
	"log/slog"
	"math/rand/v2"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/engine/storetest"
	"github.com/firndb/firn/internal/testing/strictfs"
	"github.com/firndb/firn/internal/testing/testenv"
)

func openSmallLayers(t *testing.T, fs vfs.FS, layerEvents int, readOnly bool) *engine.Engine {
	t.Helper()
	e, err := engine.Open("e", engine.Options{
		FS: strictfs.Wrap(fs), ReadOnly: readOnly, CacheBytes: 1 << 20, Logger: slog.New(slog.DiscardHandler), Settings: engine.Settings{LayerEvents: layerEvents},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { e.Close() })
	return e
}

func applyAndVerify(t *testing.T, e *engine.Engine, entries []engine.Entry) {
	t.Helper()
	if _, err := e.Apply(entries); err != nil {
		t.Fatal(err)
	}
	if report, err := e.Verify(t.Context(), nil); err != nil || len(report.Faults) > 0 {
		t.Fatalf("verify: %v, %v", err, report.Faults)
	}
}

// The power fails before each sync, while layers are saved and Pebble flushes by itself.
func TestCrashWhileEventsAreSaved(t *testing.T) {
	t.Parallel()
	var mu sync.Mutex
	var crashes []*vfs.MemFS
	disk, random, opened := vfs.NewCrashableMem(), rand.New(rand.NewPCG(1, 2)), false
	e := openSmallLayers(t, errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		mu.Lock()
		defer mu.Unlock()
		if opened && (op.Kind == errorfs.OpFileSync || op.Kind == errorfs.OpFileSyncData) {
			crashes = append(crashes, disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 50 * random.IntN(3), RNG: random}))
		}
		return nil
	})), 16, false)
	mu.Lock()
	opened = true
	mu.Unlock()
	entries := entriesOf(1, 30)
	for i := range entries {
		_, err := e.Apply(entries[i : i+1])
		if err == nil && i%7 == 6 {
			err = e.FlushPebble()
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if stats, _ := e.Stats(); stats.Layers < 2 {
		t.Fatalf("only %d layers were sealed", stats.Layers)
	}
	if err := e.Close(); err != nil {
		t.Fatal(err)
	}
	for _, fs := range crashes {
		stopped := openSmallLayers(t, fs, 16, true)
		applyAndVerify(t, stopped, nil)
		stopped.Close()
		started := openSmallLayers(t, fs, 16, false)
		applyAndVerify(t, started, nil)
		applyAndVerify(t, started, entriesOf(2, 32)) // another log, as after a recovery
		started.Close()
	}
}

func TestApplyDoesNotDependOnWhatIsSaved(t *testing.T) {
	t.Parallel()
	saved, unsaved := openSmallLayers(t, vfs.NewMem(), 16, false), openSmallLayers(t, vfs.NewMem(), 16, false)
	unsaved.HoldSaving(t)
	for _, entry := range entriesOf(3, 150) {
		saved.DB()
		saved.ForgetStates()
		unsaved.ForgetStates()
		want, err := saved.Apply([]engine.Entry{entry})
		if err != nil {
			t.Fatal(err)
		}
		if got, err := unsaved.Apply([]engine.Entry{entry}); err != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("entry %d: %v, %v; want %v", entry.Index, got, err, want)
		}
	}
}

// Scrub checks a checkpoint. Like Verify and like earlier releases, it accepts no event
// after the head.
func TestCopiesDuringApplyAreExact(t *testing.T) {
	t.Parallel()
	operations := make(chan struct{}, 1)
	e := openSmallLayers(t, errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		select {
		case operations <- struct{}{}:
			runtime.Gosched()
		default:
		}
		return nil
	})), 24, false)
	var done atomic.Bool
	go func() {
		defer done.Store(true)
		for _, entry := range entriesOf(4, 400) {
			<-operations // an entry for each operation of the disk
			if _, err := e.Apply([]engine.Entry{entry}); err != nil {
				t.Error(err)
			}
		}
	}()
	for !done.Load() {
		if report, err := e.Scrub(t.Context(), "copy", nil); err != nil || len(report.Faults) > 0 {
			t.Errorf("scrub: %v, %v", err, report.Faults)
		}
		if report, err := e.Verify(t.Context(), nil); err != nil || len(report.Faults) > 0 {
			t.Errorf("verify: %v, %v", err, report.Faults)
		}
	}
}

func TestSealedLayerReplacesItsParts(t *testing.T) {
	t.Parallel()
	e := openSmallLayers(t, vfs.NewMem(), 16, false)
	for _, entry := range entriesOf(1, 30) {
		applyAndVerify(t, e, []engine.Entry{entry}) // which saves the open layer
	}
	stats, _ := e.Stats()
	sealed := pebbledb.KeyRange{Start: []byte{keys.PrefixEvent}, End: keys.AppendLayerKey(nil, keys.PrefixEvent, uint32(stats.Layers))}
	tables, err := e.DB().Tables(pebbledb.TableQuery{Overlapping: sealed})
	const lowestLevel = 6
	isHigher := func(table pebbledb.Table) bool { return table.Level != lowestLevel }
	if err != nil || len(tables) != int(stats.Layers) || slices.ContainsFunc(tables, isHigher) {
		t.Errorf("%d layers are in these tables, want one each in the lowest level: %v, %v", stats.Layers, tables, err)
	}
}

func TestReadsOfUnsavedLayers(t *testing.T) {
	t.Parallel()
	storetest.Random(t, func(t *testing.T) firn.Store {
		s := enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 16}, Subscription: often})
		s.Engine().HoldSaving(t)
		return newest(s)
	}, testenv.Rounds(300, 1000))
}

func TestDamagedPartOfTheOpenLayerIsReplaced(t *testing.T) {
	t.Parallel()
	fs := vfs.NewMem()
	e := openSmallLayers(t, fs, 100, false)
	step := stepper{t: t, e: e}
	noise := make([]byte, 20_000) // a block for each event
	rand.NewChaCha8([32]byte{}).Read(noise)
	for i, stream := range []string{"a", "c", "e", "c"} {
		if i == 3 { // to choose a level for the next table, Pebble reads the block of c
			flipInTable(t, e, fs, "e/data", 30_000)
		}
		draft := record.AppendDraft(nil, &firn.Draft{ID: firn.NewID(), Type: "T", Data: noise})
		step.apply(1, command.AppendItem(nil, &command.Append{Writes: []command.Write{{Stream: []byte(stream), Expect: firn.Any, Records: [][]byte{draft}}}}))
	}
	applyAndVerify(t, e, nil)
}

func TestSlowCheckpointDoesNotBlockSaving(t *testing.T) {
	t.Parallel()
	var e *engine.Engine
	applied := false
	e = openSmallLayers(t, errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpCreate && strings.HasPrefix(op.Path, "copy/") && !applied {
			applied = true
			if _, err := e.Apply(entriesOf(1, 30)); err != nil {
				return err
			}
			return e.FlushPebble()
		}
		return nil
	})), 16, false)
	if info, err := e.Checkpoint("copy"); err != nil || !applied || info.Index != 0 {
		t.Errorf("the checkpoint is at index %d: %v; entries were applied meanwhile: %t", info.Index, err, applied)
	}
}

func TestProgressCoversWhatApplyWaitsFor(t *testing.T) {
	t.Parallel()
	e := openSmallLayers(t, vfs.NewMem(), 1000, false)
	for i, step := range []func() error{
		func() error { _, err := e.Apply(entriesOf(1, 10)); return err },
		func() error { e.DB(); return nil }, // saves the events
		e.FlushPebble,
	} {
		before := e.Progress()
		if err := step(); err != nil || e.Progress() == before {
			t.Errorf("step %d shows no progress: %v", i, err)
		}
	}
}
