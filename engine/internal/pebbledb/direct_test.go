//go:build integration

package pebbledb

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/engine/internal/keys"
)

type directStore struct {
	*directTables
	db     DB
	t      *testing.T
	random *rand.Rand
}

func openDirect(t *testing.T) *directStore {
	s := &directStore{t: t, random: rand.New(rand.NewPCG(1, 2))}
	db, err := Open(vfs.NewMem(), "d", 1<<20, false, silentFailure(), Hooks{})
	s.must(err)
	s.db, s.directTables = db, db.Direct().(*directTables)
	t.Cleanup(func() { s.must(s.db.Close()) })
	return s
}

func (s *directStore) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func directKey(layer uint32, stream, revision int) []byte {
	return keys.AppendEventKey(nil, layer, fmt.Sprintf("s-%03d", stream), uint64(revision))
}

func layerBounds(layer uint32) (lower, upper []byte) {
	return keys.AppendLayerKey(nil, keys.PrefixEvent, layer), keys.AppendLayerKey(nil, keys.PrefixEvent, layer+1)
}

// ingest adds streams from 1 on. Some values cannot be compressed, and a few exceed a span.
func (s *directStore) ingest(layer uint32, streams int, sizes BlockSizes) {
	file, err := s.fs.Create("new.sst", vfs.WriteCategoryUnspecified)
	s.must(err)
	w := s.db.NewTableWriter(file, sizes)
	for stream := 1; stream <= streams; stream++ {
		for revision := range 2 + s.random.IntN(20) {
			value := make([]byte, 1+s.random.IntN(400))
			if s.random.IntN(500) == 0 {
				value = make([]byte, 2*spanBytes)
			}
			for i := 0; i < len(value); i += 1 + stream%2*30 {
				value[i] = byte(s.random.Uint32())
			}
			s.must(w.Set(directKey(layer, stream, revision), value))
		}
	}
	s.must(w.Close())
	_, err = s.db.Ingest(s.t.Context(), []string{"new.sst"})
	s.must(err)
}

// both returns the keys and values of a range, as r and as Pebble read them.
func (s *directStore) both(r DirectReader, first, last []byte) (got, want []string) {
	r.Each(first, last, func(key, value []byte) bool {
		got = append(got, string(key), string(value))
		return true
	})
	s.must(Each(s.db, first, append(last, 0), func(key, value []byte) error {
		want = append(want, string(key), string(value))
		return nil
	}))
	return got, want
}

// expect checks whether a layer is read directly, and that it then has what Pebble has.
func (s *directStore) expect(when string, layer uint32, direct bool) {
	s.t.Helper()
	r := s.NewReader().(*directReader)
	defer r.Close()
	if r.Use(layer) != direct {
		s.t.Fatalf("%s: layer %d is read directly: %v", when, layer, !direct)
	}
	if !direct {
		return
	}
	lower, upper := layerBounds(layer)
	if got, want := s.both(r, lower, upper); !slices.Equal(got, want) {
		s.t.Fatalf("%s: %d keys, which are not Pebble's %d", when, len(got)/2, len(want)/2)
	}
}

func TestDirectReadsWhatPebbleReads(t *testing.T) {
	t.Parallel()
	s := openDirect(t)
	const streams, manyIndexes = 100, 2
	for layer, sizes := range []BlockSizes{LargeBlocks, SmallBlocks, manyIndexes: {Data: 512, Index: 512}} {
		s.ingest(uint32(layer), streams, sizes)
		s.expect("ingested", uint32(layer), true)
	}
	r := s.NewReader().(*directReader)
	defer r.Close()
	for range 3000 {
		layer, stream, revision := s.random.Uint32N(3), s.random.IntN(streams+2), s.random.IntN(24)
		first, last := directKey(layer, stream, revision), directKey(layer, stream+s.random.IntN(2), revision+s.random.IntN(5))
		r.Use(layer)
		if got, want := s.both(r, first, last); !slices.Equal(got, want) {
			t.Fatalf("from %q to %q: %d keys, which are not Pebble's %d", first, last, len(got)/2, len(want)/2)
		}
		it, err := LayerIter(s.db, keys.PrefixEvent, layer)
		s.must(err)
		var wantKey, wantValue []byte
		if it.SeekLT(first) {
			wantKey, wantValue = it.Key(), it.Value()
		}
		key, value := r.Before(first)
		gaveUp := key == nil && layer == manyIndexes
		same := bytes.Equal(key, wantKey) && bytes.Equal(value, wantValue)
		if !same && !gaveUp {
			t.Errorf("before %q comes %q, want %q", first, key, wantKey)
		}
		s.must(it.Close())
	}
}

func TestDirectLeavesChangedLayersToPebble(t *testing.T) {
	t.Parallel()
	s := openDirect(t)
	s.ingest(0, 10, SmallBlocks)
	s.ingest(1, 10, SmallBlocks)
	s.expect("at first", 0, true)
	s.expect("without a table", 2, false)

	committed := s.Suspend(0)
	s.must(s.Flush(func() error {
		s.must(s.db.Flush())
		defer committed()
		return s.db.Set(directKey(0, 1, 0), []byte("erased"))
	}))
	s.expect("changed during a flush", 0, false)
	s.must(s.Flush(func() error {
		defer s.Suspend(0)()
		return s.db.Delete(directKey(0, 2, 0))
	}))
	s.expect("changed again", 0, false)
	s.expect("unchanged", 1, true)
	s.must(s.Flush(s.db.Flush))

	lower, upper := layerBounds(0)
	s.must(s.db.Compact(t.Context(), lower, upper))
	s.expect("compacted", 0, true)

	s.ingest(3, 10, SmallBlocks)
	s.ingest(3, 10, SmallBlocks)
	s.expect("in two tables", 3, false)
}

func TestDirectClosesTables(t *testing.T) { synctest.Test(t, directClosesTables) }

func directClosesTables(t *testing.T) {
	s := openDirect(t)
	s.ingest(0, 10, SmallBlocks)
	s.ingest(1, 10, SmallBlocks)
	oldest, removed := s.acquire(0), s.acquire(1)
	lower, upper := layerBounds(1)
	s.must(s.db.Excise(t.Context(), KeyRange{Start: lower, End: upper}))
	synctest.Wait() // until Pebble has removed the file
	if removed.users.Load() != 1 {
		t.Error("the removed table is still listed")
	}
	for layer := range uint32(DirectLayers + 1) {
		s.acquire(2 + layer).release()
	}
	for name, table := range map[string]*directTable{"oldest": oldest, "removed": removed} {
		if table.reader == nil {
			t.Errorf("the %s table was closed while in use", name)
		}
		table.release()
		if table.reader != nil {
			t.Errorf("the %s table is still open", name)
		}
	}
}

func TestDirectStopsAtCorruption(t *testing.T) {
	t.Parallel()
	s := openDirect(t)
	s.ingest(0, 50, SmallBlocks)
	r := s.NewReader().(*directReader)
	defer r.Close()
	r.Use(0)
	lower, upper := layerBounds(0)
	s.both(r, lower, upper) // Pebble has all blocks in its cache from now on
	file, err := s.fs.OpenReadWrite("d/"+r.table.files[0], vfs.WriteCategoryUnspecified)
	s.must(err)
	defer file.Close()
	flip := func(at int64) {
		var b [1]byte
		_, err := file.ReadAt(b[:], at)
		s.must(err)
		_, err = file.WriteAt([]byte{b[0] ^ 4}, at)
		s.must(err)
	}
	for range 200 {
		at := s.random.Int64N(int64(r.table.indexes[0].Offset))
		flip(at)
		r.Use(1) // drops the decoded block
		r.Use(0)
		if got, want := s.both(r, lower, upper); len(got) >= len(want) || !slices.Equal(got, want[:len(got)]) {
			t.Fatalf("with a flipped bit at %d: %d keys, which are not the first of %d", at, len(got)/2, len(want)/2)
		}
		flip(at)
	}
}
