package raftlog

import (
	"math/rand/v2"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/hashicorp/raft"
)

func TestPendingEntriesCanBeRead(t *testing.T) {
	l := open(t, vfs.NewMem())
	release := make(chan struct{})
	must(t, l.StoreInBackground(entries(1, 3, 1), func() { <-release }, func(error) {}))
	if e, err := l.Entry(2); err != nil || string(e.Data) != "2@1" || bounds(t, l) != [2]uint64{1, 3} || l.LimitToSynced(2) != 0 {
		t.Errorf("entry 2 is %v (%v), the bounds are %v, synced is %d", e, err, bounds(t, l), l.LimitToSynced(2))
	}
	close(release)
	must(t, l.WaitSynced(t.Context(), 3))
	if got := l.LimitToSynced(3); got != 3 {
		t.Errorf("synced is %d, want 3", got)
	}
}

// The power fails while writes in the background follow each other closely. A later
// frame must not survive an earlier one, and a term not the entries before it.
func TestCrashDuringBackgroundWrites(t *testing.T) {
	const last = 4
	disk, rng := vfs.NewCrashableMem(), rand.New(rand.NewPCG(seeds(t)[0], 5))
	var crashes []*vfs.MemFS
	l := open(t, errorfs.Wrap(disk, onSync{func(string) {
		for range 16 {
			crashes = append(crashes, disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 50, RNG: rng}))
		}
	}}))
	crashes = nil
	for index := uint64(1); index <= last; index++ {
		must(t, l.StoreInBackground([]*raft.Log{{Index: index, Term: 1, Data: noise(3000, index)}}, func() {}, func(error) {}))
	}
	must(t, l.SetUint64([]byte(nameCurrentTerm), 2))
	for _, left := range crashes {
		l := open(t, left)
		if term, _ := l.GetUint64([]byte(nameCurrentTerm)); term == 2 && bounds(t, l)[1] != last {
			t.Fatalf("the log holds term 2 and the entries %v", bounds(t, l))
		}
	}
}
