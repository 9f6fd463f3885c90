package raftlog

import (
	"bytes"
	"io"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"github.com/firndb/firn/internal/testing/testenv"
)

// Entries that were removed are in files that are kept for reuse, behind what a
// file was written over with, and beside entries that are needed. After a purge they
// are in none, and what is needed is there.
func TestPurge(t *testing.T) {
	fs := vfs.NewMem()
	l, err := openStrict(dir, Options{FS: fs, SegmentBytes: 64 << 10, OnFatal: func(err error) { t.Errorf("the log failed: %v", err) }})
	must(t, err)
	t.Cleanup(func() { check(t, fs, l) })
	text, index := []byte("WILHELMINA"), uint64(0)
	add := func(n int) {
		for range n {
			index++
			must(t, l.StoreLog(&raft.Log{Index: index, Term: 1, Data: bytes.Repeat(text, 400)}))
		}
	}
	add(100)
	snapshotAt(t, l, index-20, 1)
	must(t, l.DeleteRange(1, index-20)) // which leaves files to be used again
	add(30)
	if !holds(t, fs, text) {
		t.Fatal("the text was never in a file")
	}

	last, err := l.Purge()
	must(t, err)
	if last != index {
		t.Fatalf("the last entry in the old files is %d, want %d", last, index)
	}
	if done, err := l.Purged(); done || err != nil {
		t.Fatalf("purged while the entries are in the log: %v, %v", done, err)
	}
	index++
	must(t, l.StoreLog(&raft.Log{Index: index, Term: 1, Data: []byte("later")}))
	snapshotAt(t, l, index, 1)
	must(t, l.DeleteRange(1, last))
	testenv.Await(t, "the old files are removed", func() bool {
		done, err := l.Purged()
		must(t, err)
		return done
	})
	if holds(t, fs, text) {
		t.Error("a file still holds the text")
	}
	if e, err := l.Entry(index); err != nil || string(e.Data) != "later" {
		t.Errorf("the entry after it: %+v, %v", e, err)
	}
}

// holds reports whether a file of the log holds a text.
func holds(t *testing.T, fs vfs.FS, text []byte) (found bool) {
	t.Helper()
	names, err := fs.List(dir)
	must(t, err)
	for _, name := range names {
		f, err := fs.Open(fs.PathJoin(dir, name))
		if err != nil {
			continue // just removed or renamed
		}
		b, err := io.ReadAll(f)
		must(t, err)
		f.Close()
		found = found || bytes.Contains(b, text)
	}
	return found
}
