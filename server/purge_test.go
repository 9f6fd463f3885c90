//go:build integration

package server

import (
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/firndb/firn/internal/testing/testenv"
)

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
