//go:build integration

package server

import (
	"errors"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/replication"
	"github.com/firndb/firn/replication/raftlog"
)

// The power is lost before each operation that replaces a damaged Raft log. The
// next start finds the damaged log, or all of the new one: never one that has
// forgotten its vote.
func TestNewLogAndPowerLoss(t *testing.T) {
	members := raft.EncodeConfiguration(raft.Configuration{Servers: []raft.Server{{ID: "n1", Address: "n1:7410"}, {ID: "n2", Address: "n2:7410", Suffrage: raft.Nonvoter}}})
	resigned := &replication.Resigned{Term: 7, Leader: "n1:7410", Members: members}
	held := engine.ImageInfo{Index: 100, Term: 6}
	old, renewed := 0, 0
	for cut := 0; ; cut++ {
		mem := vfs.NewCrashableMem()
		damagedLog(t, mem)
		var left *vfs.MemFS
		var mu sync.Mutex
		operations := 0
		disk := errorfs.Wrap(mem, errorfs.InjectorFunc(func(op errorfs.Op) error {
			if op.Kind.ReadOrWrite() == errorfs.OpIsWrite {
				mu.Lock()
				defer mu.Unlock()
				if operations == cut {
					left = mem.CrashClone(vfs.CrashCloneCfg{})
				}
				operations++
			}
			return nil
		}))
		if err := (&dataDir{fs: disk, path: rotNode}).newLog(resigned, held, raftlog.Options{SegmentBytes: 64 << 10}); err != nil {
			t.Fatal(err)
		}
		last := left == nil
		if last {
			left = mem.CrashClone(vfs.CrashCloneCfg{})
		}
		d := &dataDir{fs: left, path: rotNode}
		if err := d.placeLog(); err != nil {
			t.Fatalf("operation %d: %v", cut, err)
		}
		log, err := raftlog.Open(d.sub(raftDir), raftlog.Options{FS: left, OnFatal: func(error) {}})
		if errors.Is(err, firn.ErrDamaged) {
			old++
			continue
		}
		if err != nil {
			t.Fatalf("operation %d: %v", cut, err)
		}
		renewed++
		vote, err := log.Get([]byte("LastVoteCand"))
		term, termErr := log.GetUint64([]byte("CurrentTerm"))
		snapshot, _ := log.Snapshot()
		if err != nil || termErr != nil || string(vote) != resigned.Leader || term != 7 || snapshot.Index != held.Index {
			t.Errorf("operation %d: the new log has term %d, a vote for %q and begins behind %d: %v, %v", cut, term, vote, snapshot.Index, err, termErr)
		}
		if err := log.Close(); err != nil {
			t.Error(err)
		}
		if last {
			break
		}
	}
	if t.Logf("%d times the old log, %d times the new one", old, renewed); old == 0 || renewed < 2 {
		t.Error("the power was not lost on both sides of the change")
	}
}

// damagedLog leaves a Raft log with a flipped bit in a node's directory.
func damagedLog(t *testing.T, fs vfs.FS) {
	t.Helper()
	if err := diskfs.MakeDir(fs, rotNode); err != nil {
		t.Fatal(err)
	}
	dir := fs.PathJoin(rotNode, raftDir)
	log, err := raftlog.Open(dir, raftlog.Options{FS: fs, OnFatal: func(error) {}, SegmentBytes: 64 << 10})
	if err == nil {
		err = errors.Join(log.StoreLog(&raft.Log{Index: 1, Term: 1, Data: make([]byte, 1000)}), log.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
	for name, b := range snapshotOf(t, fs, dir) {
		if kindOf(name) == "raft/ tail" {
			continue
		}
		if len(b) > 0 {
			b[len(b)/2] ^= 1
			b[min(len(b)-1, 20)] ^= 1
			overwrite(t, fs, name, b, 0)
		}
	}
	d := &dataDir{fs: fs, path: rotNode}
	if err := errors.Join(syncAll(fs, dir), d.sync()); err != nil {
		t.Fatal(err)
	}
}

func syncAll(fs vfs.FS, dir string) error {
	names, err := fs.List(dir)
	for _, name := range names {
		f, openErr := fs.OpenReadWrite(fs.PathJoin(dir, name), vfs.WriteCategoryUnspecified)
		if openErr == nil {
			openErr = errors.Join(f.Sync(), f.Close())
		}
		err = errors.Join(err, openErr)
	}
	return err
}
