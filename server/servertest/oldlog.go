package servertest

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/replication/raftlog"
)

// AppendToLog adds an entry to the Raft log of a stopped node, which applies it if it is the only
// member. It is for commands that only an earlier release proposes. The entry has the time of the
// previous one.
func AppendToLog(t testing.TB, fs vfs.FS, dir string, items ...command.Item) {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	log, err := raftlog.Open(fs.PathJoin(dir, "raft"), raftlog.Options{FS: fs, OnFatal: func(err error) { t.Error(err) }, SegmentBytes: 256 << 10})
	check(err)
	index, err := log.LastIndex()
	check(err)
	last, err := log.Entry(index)
	check(err)
	var encoded [][]byte
	for _, item := range items {
		encoded = append(encoded, command.AppendItem(nil, item))
	}
	data := command.AppendEntry(nil, 1, encoded...) // apply never lets time go back
	check(log.StoreLog(&raft.Log{Index: index + 1, Term: last.Term, Type: raft.LogCommand, Data: data}))
	check(log.Close())
}
