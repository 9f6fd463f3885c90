//go:build integration

package engine_test

import (
	"errors"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/internal/testing/testenv"
)

// held reports whether a file of the engine holds a text. Tables are also searched
// decompressed, because compression can break up even eight random bytes.
func held(t *testing.T, fs vfs.FS, text string) bool {
	t.Helper()
	dir := engine.DataDir(fs, enginetest.Dir)
	names, err := fs.List(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		f, err := fs.Open(fs.PathJoin(dir, name))
		if errors.Is(err, os.ErrNotExist) {
			return held(t, fs, text) // a compaction may have moved the text to a new file
		}
		if err != nil {
			t.Fatal(err)
		}
		b, err := io.ReadAll(f)
		if err := errors.Join(err, f.Close()); err != nil {
			t.Fatal(err)
		}
		if testenv.HasRemnant(b, text) || strings.HasSuffix(name, ".sst") && tableHolds(t, b, text) {
			return true
		}
	}
	return false
}

// tableHolds reports whether a key or a value of a table holds a text.
func tableHolds(t *testing.T, table []byte, text string) (found bool) {
	t.Helper()
	r, err := sstable.NewMemReader(table, pebbledb.ReaderOptions())
	if err != nil {
		return false // it is still being written, and has no footer
	}
	it, err := r.NewIter(sstable.NoTransforms, nil, nil, sstable.AssertNoBlobHandles)
	if err != nil {
		t.Fatal(err)
	}
	for kv := it.First(); kv != nil && !found; kv = it.Next() {
		value, _, err := kv.Value(nil)
		if err != nil {
			t.Fatal(err)
		}
		found = testenv.HasRemnant(kv.K.UserKey, text) || testenv.HasRemnant(value, text)
	}
	if err := errors.Join(it.Close(), r.Close()); err != nil {
		t.Fatal(err)
	}
	return found
}
