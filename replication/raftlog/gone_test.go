package raftlog

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
)

// The log itself replaces, renames and reuses files. Only a real disk tells them apart.
func TestOwnChangesOfFilesAreNoLoss(t *testing.T) {
	dir, index := t.TempDir(), uint64(0)
	for start := range 4 {
		l, err := Open(dir, Options{FS: vfs.Default, SegmentBytes: 256 << 10, OnFatal: func(error) {}})
		if err != nil {
			t.Fatal(err)
		}
		must := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatalf("start %d, entry %d: %v", start, index, err)
			}
		}
		must(l.CheckFiles())
		if start == 2 {
			_, err := l.Purge()
			must(err)
		}
		// The next start shrinks a file that was made in advance, and is less than half full.
		for segments := 0; segments < 2; {
			index++
			before := l.segments[len(l.segments)-1]
			must(l.StoreLog(&raft.Log{Index: index, Term: 1, Data: make([]byte, 8<<10)}))
			must(l.CheckFiles())
			if l.segments[len(l.segments)-1] != before {
				segments++
			}
		}
		if start == 1 {
			must(l.DeleteRange(1, index))
			index = 0
		}
		must(l.Close())
	}
}
