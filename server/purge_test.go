//go:build integration

package server

import (
	"context"
	"math"
	"math/rand/v2"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/firndb/firn/internal/testing/testenv"
)

// A copy of the store that could not be removed holds up a purge, even if the disk then refuses to show it.
func TestPurgeWaitsForACopyThatItCannotSee(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var allowed atomic.Int64 // further looks into the outbox
		allowed.Store(math.MaxInt64)
		disk := vfs.NewMem()
		n, _ := scrubbing(t, errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
			if strings.Contains(op.Path, outboxDir) && allowed.Add(-1) < 0 {
				return os.ErrPermission
			}
			return nil
		})))
		defer shut(t, n)
		if err := disk.MkdirAll(disk.PathJoin(n.dir.sub(outboxDir), "1"), 0o700); err != nil {
			t.Fatal(err)
		}
		r, _ := n.current()
		for _, looks := range []int64{0, 1} {
			allowed.Store(looks)
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			if n.awaitCopies(ctx, r) == nil {
				t.Errorf("after %d looks, the copy was taken for removed", looks)
			}
			cancel()
		}
	})
}

// A member that does not handle the request, as while it starts, is not taken for purged.
func TestPurgeNamesAStartingMember(t *testing.T) {
	t.Parallel()
	synctest.Test(t, testPurgeNamesAStartingMember)
}

func testPurgeNamesAStartingMember(t *testing.T) {
	c := newRotCluster(t, rand.New(rand.NewPCG(testenv.Seed(t), 0)))
	leader := c.leader()
	var starting string
	for _, s := range c.seats {
		if s.node != leader {
			starting = s.id
			const callPurge = 6
			s.node.peer.Handle(callPurge, nil)
			break
		}
	}
	r, err := leader.current()
	if err != nil {
		t.Fatal(err)
	}
	members, err := askPurges(t.Context(), r.raft, 0, func(uint64, uint64) {})
	if err != nil || len(members) != 3 {
		t.Fatalf("%+v, %v", members, err)
	}
	for _, m := range members {
		if named := strings.Contains(m.Left, "it is starting"); named != (m.ID == starting) || !named && m.Left != "" {
			t.Errorf("%s: %q, and %s is starting", m.ID, m.Left, starting)
		}
	}
}

// Two purges at the same time both end: a member that works on the later one does
// not begin again each time that it is asked for the earlier one.
func TestPurgesDoNotInterruptEachOther(t *testing.T) {
	t.Parallel()
	synctest.Test(t, testPurgesDoNotInterruptEachOther)
}

func testPurgesDoNotInterruptEachOther(t *testing.T) {
	node := newRotCluster(t, rand.New(rand.NewPCG(testenv.Seed(t), 0))).leader()
	r, err := node.current()
	if err != nil {
		t.Fatal(err)
	}
	const never = 1 << 40 // no scavenge is there, so this purge waits
	node.purge(r, never)
	node.purge(r, 0)
	r.purging.mu.Lock()
	defer r.purging.mu.Unlock()
	if r.purging.through != never {
		t.Errorf("the node works on the purge up to %d, and was asked for %d first", r.purging.through, uint64(never))
	}
}
