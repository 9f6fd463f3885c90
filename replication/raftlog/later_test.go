package raftlog_test

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"github.com/firndb/firn/replication/raftlog"
)

func TestLaterValuesAreDurableWithTheNextEntries(t *testing.T) {
	fs := vfs.NewCrashableMem()
	openOn := func(fs vfs.FS) *raftlog.Log {
		log, err := raftlog.Open("raft", raftlog.Options{FS: fs, OnFatal: func(err error) { t.Error(err) }, SegmentBytes: 256 << 10})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = log.Close() })
		return log
	}
	log, name := openOn(fs), []byte("FirnValue")
	wantAfterCrash := func(want string) {
		t.Helper()
		if got, _ := openOn(fs.CrashClone(vfs.CrashCloneCfg{})).Get(name); string(got) != want {
			t.Errorf("after a crash the value is %q, want %q", got, want)
		}
	}
	log.SetLater(name, []byte("replaced"))
	log.SetLater(name, []byte("with entries"))
	wantAfterCrash("")
	if err := log.StoreLog(&raft.Log{Index: 1, Term: 1, Data: []byte("entry")}); err != nil {
		t.Fatal(err)
	}
	wantAfterCrash("with entries")
	log.SetLater(name, []byte("alone"))
	if err := log.WriteLater(); err != nil {
		t.Fatal(err)
	}
	wantAfterCrash("alone")
}
