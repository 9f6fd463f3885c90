//go:build integration

package engine_test

import (
	"errors"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/testing/testenv"
)

// A bit flips in the store's manifest, each in turn. Either the store is refused,
// or it opens with all that was flushed: never as it was before. (Pebble takes a
// damaged record for the manifest's end.)
func TestDamagedManifest(t *testing.T) {
	const entries = 6
	fs, path, whole := storeWithManifest(t, entries-2, 2)
	refused, older := 0, 0
	for at := range whole {
		flip(t, fs, path, whole, at)
		e, err := engine.Open("store", engine.Options{FS: fs, ReadOnly: true})
		if err != nil {
			if !errors.Is(err, firn.ErrDamaged) {
				t.Errorf("byte %d: %v", at, err)
			}
			refused++
			if strings.Contains(err.Error(), "was flushed") {
				older++
			}
			continue
		}
		if index, _ := e.Applied(); index != entries {
			t.Errorf("byte %d of %d: the store opens with %d entries of %d", at, len(whole), index, entries)
		}
		if err := e.Close(); err != nil {
			t.Error(err)
		}
	}
	t.Logf("of %d flips %d were refused, %d of them since the store was an older one", len(whole), refused, older)
	if older == 0 {
		t.Error("Pebble has refused them all; the note is not needed any more")
	}
}

// The same, and a power cut has left nothing of the note that says how far the store
// was flushed. It may open as it was before, whole in itself: what is missing is in the
// Raft log, and comes again. Or it is refused.
func TestDamagedManifestWithoutNote(t *testing.T) {
	from, stride := testenv.Sample(t, 4)
	for _, openings := range [][]int{{1, 1}, {2, 1}, {1, 6}, {4, 2}} {
		fs, path, whole := storeWithManifest(t, openings...)
		refused, opened := 0, 0
		for at := from; at < len(whole); at += stride {
			fs := fs.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 100, RNG: rand.New(rand.NewPCG(1, 1))})
			flip(t, fs, path, whole, at)
			if err := fs.Remove(fs.PathJoin(engine.DataDir(fs, "store"), "flushed")); err != nil {
				t.Fatal(err)
			}
			e, err := engine.Open("store", engine.Options{FS: fs})
			if errors.Is(err, firn.ErrDamaged) {
				refused++
				continue
			}
			if err != nil {
				t.Fatalf("%v: byte %d: %v", openings, at, err)
			}
			opened++
			index, _ := e.Applied()
			for ; index < uint64(openings[0]+openings[1]); index++ {
				applyFound(t, e, index+1)
				if now, _ := e.Applied(); now != index+1 {
					t.Fatalf("%v: byte %d of %d: after entry %d the store holds %d", openings, at, len(whole), index+1, now)
				}
			}
			if report, err := e.Verify(t.Context(), nil); err != nil || len(report.Faults) > 0 {
				t.Errorf("%v: byte %d of %d: %v, %v", openings, at, len(whole), report, err)
			}
			if err := e.Close(); err != nil {
				t.Error(err)
			}
		}
		t.Logf("%v: of %d flips %d were refused, after %d the store was whole", openings, refused+opened, refused, opened)
	}
}

// storeWithManifest makes a store that is opened some times, and each time flushed after
// so many entries, one by one. It returns its newest manifest.
func storeWithManifest(t *testing.T, openings ...int) (fs *vfs.MemFS, path string, manifest []byte) {
	t.Helper()
	fs = vfs.NewCrashableMem()
	index := uint64(0)
	for _, entries := range openings {
		e, err := engine.Open("store", engine.Options{FS: fs})
		if err != nil {
			t.Fatal(err)
		}
		for range entries {
			index++
			applyFound(t, e, index)
			if _, _, err := e.Flush(); err != nil {
				t.Fatal(err)
			}
		}
		if err := e.Close(); err != nil {
			t.Fatal(err)
		}
	}
	data := engine.DataDir(fs, "store")
	names, err := fs.List(data)
	if err != nil {
		t.Fatal(err)
	}
	newest := ""
	for _, name := range names {
		if strings.HasPrefix(name, "MANIFEST-") && name > newest {
			newest = name
		}
	}
	path = fs.PathJoin(data, newest)
	return fs, path, readFile(t, fs, path)
}

func applyFound(t *testing.T, e *engine.Engine, index uint64) {
	t.Helper()
	found := command.AppendItem(nil, &command.SetIdentity{Cluster: [16]byte{1}})
	if _, err := e.Apply([]engine.Entry{{Index: index, Term: 1, Data: command.AppendEntry(nil, 1, found)}}); err != nil {
		t.Fatal(err)
	}
}

// flip writes a file with a bit flipped in one of its bytes.
func flip(t *testing.T, fs vfs.FS, path string, whole []byte, at int) {
	t.Helper()
	flipped := slices.Clone(whole)
	flipped[at] ^= 1 << (at % 8)
	writeFile(t, fs, path, flipped)
}

func readFile(t *testing.T, fs vfs.FS, path string) []byte {
	t.Helper()
	f, err := fs.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	b, err := io.ReadAll(f)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func writeFile(t *testing.T, fs vfs.FS, path string, b []byte) {
	t.Helper()
	f, err := fs.Create(path, vfs.WriteCategoryUnspecified)
	if err == nil {
		_, err = f.Write(b)
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
}
