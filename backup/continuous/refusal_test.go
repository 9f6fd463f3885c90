//go:build integration

package continuous_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/bucket/buckettest"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
)

func (c *cluster) claim() { must(c.db.ClaimBucket(c.t.Context(), false, nil)) }

func TestOldNodesRefuseChangesAfterAClaim(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		old := newWorld(t).start(3)
		old.rounds(1)
		restored := old.startSuccessor()
		restored.rounds(1)
		old.settled()
		last := old.append(1, "a drill stops nothing").Position

		effects := must(restored.db.ClaimBucket(t.Context(), true, nil)).Effects
		if !strings.Contains(strings.Join(effects, "\n"), old.history().String()+" refuse changes") {
			t.Errorf("the dry run says %q", effects)
		}
		restored.claim()
		old.wantRefusal(restored.history().String(), "firn bucket claim")
		old.wantRestored(end, "", last)
		old.confirm()
		old.stopAll()
		old.setAway(true)
		old.runAll()
		old.wantRefusal("firn bucket claim")
		restored.append(1, "an unreachable bucket stops nothing")
		old.setAway(false)
		restored.settled() // it has lost the bucket too, and notices a claim only after its next retry

		old.claim() // the first one was a mistake
		old.append(1, "production again")
		restored.wantRefusal(old.history().String())
		if warnings := old.settled(); strings.Contains(warnings, "refuses changes") {
			t.Errorf("after its own claim: %s", warnings)
		}
	})
}

func TestOldNodesThatStartAfterAClaimAcceptNothing(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		old := newWorld(t).start(1)
		old.rounds(1)
		backups, restored := old.store(), old.startSuccessor()
		old.stopAll()
		restored.claim()
		restored.rounds(1)
		check(removeHistory(t.Context(), backups))
		old.runAll()
		old.wantRefusal("firn bucket claim")
		if names := old.names(backups.ID.String() + "/"); len(names) != 1 {
			t.Errorf("the deleted history has %v; want only the marker of its replacement", names)
		}

		next := restored.startSuccessor()
		next.append(1, "no claim concerns a later restore")
	})
}

func TestACopyRefusesChangesAfterAClaim(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		production := newWorld(t).start(1)
		production.rounds(1)
		copied := production.copyDisk()
		production.rounds(1)
		copied.runCopy()
		copied.append(1, "nobody has decided")
		production.claim()
		copied.settled()
		copied.wantRefusal("copies of the same disks")
		production.wantWhole()

		copied.restartWith(0, withoutBucket)
		copied.wantRefusal("copies of the same disks")
		copied.confirm()
		copied.append(1, "as a cluster without backups")
	})
}

// wipe stops the nodes, and gives them empty disks.
func (c *cluster) wipe() {
	check(c.db.Close())
	c.stopAll()
	for i := range c.disks {
		c.disks[i] = vfs.NewCrashableMem()
	}
}

func TestNoClusterIsFoundedBesideItsBucket(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(3)
		c.rounds(1)
		c.wipe()
		objects := c.names("")
		c.runAll()
		testenv.Await(t, "a node to stop", func() bool {
			return slices.ContainsFunc(c.nodes, func(n *server.Node) bool { return n.Err() != nil })
		})
		time.Sleep(10 * time.Second)
		for _, n := range c.nodes {
			if err := n.Err(); err != nil {
				c.wantError(err, firn.ErrInvalid, "starts no new cluster", "firn restore")
			}
			if id := n.ClusterID(); !id.IsZero() {
				t.Errorf("the cluster %v was founded", id)
			}
		}
		if after := c.names(""); !slices.Equal(after, objects) {
			t.Errorf("the bucket had %v, and has %v", objects, after)
		}
	})
}

func TestAFirstMemberMayStartAfterTheBackupHasBegun(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(3)
		c.wipe()
		check(c.bucket.Delete(t.Context(), c.names("")...))
		c.run(0)
		c.run(1)
		c.dial("n1:7400", "n2:7400", "n3:7400")
		c.rounds(1)
		c.run(2)
		testenv.AwaitSuccess(t, "n3 to be ready", func() error { return c.nodes[2].Ready(t.Context()) })
		time.Sleep(3 * time.Second)
		c.stop(0)
		c.wantRestored(end, "", c.backedUp().position)
	})
}

func TestAClusterThatWasFoundedUncheckedRefusesChangesOnceItSeesItsPredecessor(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		c.rounds(1)
		c.wipe()
		c.setAway(true)
		c.runCopy()
		c.append(1, "an unreachable bucket stops nothing")
		time.Sleep(time.Second)
		c.stop(0)
		c.run(0)
		c.setAway(false)
		c.awaitWarning("was founded on empty directories")
		c.wantRefusal("firn restore", "firn bucket confirm")
		c.confirm()
		c.settled()
		c.append(1, "of a new cluster")
	})
}

func TestAShareThatIsMountedLateShowsThePredecessor(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		c.rounds(1)
		c.wipe()
		share := c.contents()
		c.replaceContents(nil)
		c.runCopy()
		time.Sleep(time.Second)
		c.replaceContents(share)
		c.pass(time.Minute)
		c.awaitWarning("was founded on empty directories")
		c.confirm()
		c.pass(time.Minute)
		c.settled()
		c.append(1, "of a new cluster")
	})
}

func TestANodeThatCannotOpenTheBucketLeadsLast(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(3)
		c.rounds(1)
		c.stop(0)
		c.buckets[0] = must(bucket.WithKey(c.bucket, buckettest.KeyFile(t)))
		c.run(0)
		c.settled()
		c.awaitWarning("cannot open the bucket")
		c.wantError(c.db.Transfer(t.Context(), "n1"), firn.ErrInvalid, "cannot open it")
		leader := c.leader()
		c.setAway(true)
		if c.settled(); c.leader() != leader {
			t.Errorf("an outage of the bucket has moved the leadership from %s to %s", leader, c.leader())
		}
	})
}

func TestAnotherClustersBucketStopsNoRunningCluster(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		other, c := newWorld(t).start(1), newWorld(t).start(1)
		other.rounds(1)
		c.stop(0)
		c.buckets[0] = elsewhere{other.bucket}
		c.run(0)
		c.awaitBucketTrouble("holds the backups of cluster")
		c.append(1, "x")
	})
}

func TestAnIdleClusterLeavesASignOfLife(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		c.rounds(1)
		c.settled()
		for range 3 {
			c.pass(time.Hour)
			time.Sleep(time.Second)
			if age := c.now().Sub(must(c.store().LastAlive(t.Context()))); age > time.Minute || len(c.names("/alive/")) != 1 {
				t.Errorf("the newest of %v is %v old", c.names("/alive/"), age)
			}
		}
	})
}

func TestAnErasureNamesTheHistoriesThatKeepItsValues(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		old := newWorld(t).start(1)
		old.write("person-1", firn.Draft{Type: "T"})
		old.rounds(1)
		backups, c := old.store(), old.startSuccessor()
		old.stopAll()
		c.rounds(1)
		listed := func() (ids []firn.ID) {
			for e, err := range c.db.Erasures(t.Context(), firn.Consistency{}) {
				check(err)
				ids = append(ids, e.OtherHistories...)
			}
			return ids
		}
		want := []firn.ID{backups.ID}
		if got := c.erase(firn.EraseRequest{Stream: "person-1"}).OtherHistories; !slices.Equal(got, want) {
			t.Errorf("before its purge, the erasure names %v; want %v", got, want)
		}
		c.erase(firn.EraseRequest{Stream: "person-1", Purge: true})
		c.pass(1000 * time.Hour)
		c.rounds(1)
		c.startSuccessor().rounds(1) // which has repeated the erasure
		if c.settled(); !slices.Equal(listed(), want) || len(must(backups.Bases(t.Context()))) == 0 {
			t.Errorf("long after its purge, the erasure names %v; want %v, with its backups", listed(), want)
		}
		check(removeHistory(t.Context(), backups))
		if c.settled(); listed() != nil {
			t.Errorf("after the history is deleted, the erasure names %v", listed())
		}
	})
}
