//go:build integration

package replication_test

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/replication"
)

// quietCluster returns three nodes that can lose their power, and whose leader has
// nothing of its own left to propose.
func quietCluster(t *testing.T) (c *cluster, leader, near, far *seat) {
	c = newCluster(t)
	c.newFS = vfs.NewCrashableMem
	for _, name := range []string{"n1", "n2", "n3"} {
		c.add(name)
	}
	leader = c.start().write("before")
	time.Sleep(2 * time.Second)
	t.Cleanup(leader.syncs.open)
	rest := without(c.names, leader.id)
	return c, leader, c.seats[rest[0]], c.seats[rest[1]]
}

// proposeUnsynced proposes a text while the leader's sync hangs, and checks that a
// follower gets it meanwhile.
func proposeUnsynced(leader, follower *seat) <-chan error {
	last := follower.node.Raft().LastIndex()
	leader.syncs.shut()
	answer := make(chan error, 1)
	go func() { answer <- leader.propose("unsynced", 10) }()
	time.Sleep(200 * time.Millisecond)
	if follower.node.Raft().LastIndex() != last+1 {
		leader.c.t.Fatal("the entry is not sent while the leader syncs it")
	}
	return answer
}

// losePower restarts a node without what it has not synced. Afterwards it and one
// other node are cut off from the rest.
func (s *seat) losePower(with *seat) {
	s.c.sim.Crash(s.id)
	left := s.fs.CrashClone(vfs.CrashCloneCfg{})
	_ = s.node.CloseHard() // reports the hanging disk
	s.syncs.open()
	s.stop(true)
	s.fs = left
	rest := without(without(s.c.names, s.id), with.id)
	s.c.sim.Crash(with.id) // drops what a cut has held back
	with.stop(true)
	s.c.sim.Heal()
	for _, each := range []*seat{s, with} {
		s.c.sim.Part(each.id, rest...)
		each.start(nil)
	}
}

// Raft counts an entry as committed that only one follower has synced. The other
// two nodes then continue without it, so nobody may have seen it.
func TestLeaderLosesUnsyncedEntry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, leader, near, far := quietCluster(t)
		c.sim.Part(far.id, leader.id, near.id)
		commit := leader.node.Status().Commit
		answer := proposeUnsynced(leader, near)
		if early, shown := leader.node.Raft().CommitIndex(), leader.node.Status().Commit; early != commit+1 || shown != commit {
			t.Errorf("Raft's commit index is %d and the status shows %d, want %d and %d", early, shown, commit+1, commit)
		}
		if err := near.node.ReadIndex(t.Context()); err != nil {
			t.Errorf("a read during the sync: %v", err)
		}
		seen := slices.Concat(leader.machine.Texts(), near.machine.Texts())
		leader.losePower(far)
		c.write("after", leader.id, far.id)
		if err := <-answer; !errors.Is(err, firn.ErrUnknown) || slices.Contains(seen, "unsynced") {
			t.Fatalf("lost: an entry that was answered with %v; leader and follower had applied %q", err, seen)
		}
		c.sim.Heal()
		c.agree([]string{"before", "after"})
	})
}

// A leader of three gives two more nodes a vote, and loses its power. If it could
// forget both changes, two of the old three and three of the new five would each
// elect a leader.
func TestLeaderLosesUnsyncedMembers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, leader, near, far := quietCluster(t)
		added := []string{"n4", "n5"}
		for _, name := range added {
			s := c.add(name)
			s.adjust = func(o *replication.Options) { o.Self.Replica = true }
			s.start(nil)
			if err := leader.node.AddNonvoter(t.Context(), s.id, s.peer); err != nil {
				t.Fatal(err)
			}
		}
		c.write("joined")
		c.agree([]string{"before", "joined"})
		time.Sleep(2 * time.Second)
		c.sim.Part(far.id, without(c.names, far.id)...)
		last := near.node.Raft().LastIndex()
		leader.syncs.shut()
		for _, name := range added {
			ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
			err := leader.node.Promote(ctx, name, replication.VoterChange{})
			cancel()
			if err == nil || near.node.Raft().LastIndex() != last {
				t.Errorf("the promotion of %s has left the leader before it was synced", name)
			}
			if err != nil {
				break
			}
		}
		leader.losePower(far)
		winner := c.write("after", leader.id, far.id)
		time.Sleep(2 * time.Second)
		for _, name := range append(added, near.id) {
			if c.seats[name].propose("elsewhere", 10) == nil {
				t.Errorf("lost: %s and %s both lead, and have acknowledged different entries", winner.id, name)
			}
		}
	})
}

// A deposed leader does not enter the next term before its own entries are synced.
func TestDeposedDuringSync(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, leader, near, far := quietCluster(t)
		answer := proposeUnsynced(leader, near)
		c.sim.Part(leader.id, near.id, far.id)
		c.write("after", near.id, far.id)
		c.sim.Heal()
		time.Sleep(200 * time.Millisecond)
		if r := leader.node.Raft(); r.State() == raft.Leader || r.CurrentTerm() >= near.node.Raft().CurrentTerm() {
			t.Errorf("the old leader is %v in term %d", r.State(), r.CurrentTerm())
		}
		leader.syncs.open()
		if err := <-answer; err != nil {
			t.Errorf("the append ended with: %v", err)
		}
		c.agree([]string{"before", "unsynced", "after"})
	})
}

// Raft does not wait for the leader's sync, but one that hangs or fails stops the node.
func TestLeaderSyncNeverEnds(t *testing.T) {
	for _, fault := range []string{"hangs", "fails"} {
		t.Run(fault, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, leader, near, far := quietCluster(t)
				answer := proposeUnsynced(leader, near)
				if fault == "fails" {
					leader.broken.Store(true)
					leader.syncs.open()
				}
				c.await("the leader stops", 5*time.Second, func() bool { return leader.failure() != nil })
				if err := <-answer; !errors.Is(err, firn.ErrUnknown) {
					t.Errorf("the append ended with: %v", err)
				}
				c.write("after", near.id, far.id)
				c.agree([]string{"before", "unsynced", "after"}, near.id, far.id)
				c.agree([]string{"before"}, leader.id)
			})
		})
	}
}
