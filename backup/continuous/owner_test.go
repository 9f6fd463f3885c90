//go:build integration

package continuous_test

import (
	"context"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/replication/peer/peertest"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

// copyDisk returns a stopped cluster with the same flags, on a snapshot of the disk of a single node.
func (c *cluster) copyDisk() *cluster {
	disk := c.disks[0].(*vfs.MemFS).CrashClone(vfs.CrashCloneCfg{})
	copied := &cluster{world: c.world, network: peertest.NewSim(), configs: slices.Clone(c.configs), disks: []vfs.FS{disk}, buckets: []bucket.Bucket{c.bucket}, nodes: make([]*server.Node, 1)}
	c.t.Cleanup(copied.stopAll)
	return copied
}

func (c *cluster) runCopy() {
	c.run(0)
	c.dial("n1:7400")
}

func (c *cluster) awaitBucketTrouble(text string) {
	c.t.Helper()
	testenv.Await(c.t, "the trouble "+text, func() bool { return strings.Contains(must(c.db.Status(c.t.Context(), "")).Bucket.Trouble, text) })
}

// wantWhole checks that the cluster has no warning, and that the bucket restores it to its end.
func (c *cluster) wantWhole() {
	c.t.Helper()
	last := c.backedUp().position
	testenv.Await(c.t, "the warnings to end", func() bool { c.pass(time.Second); return c.warnings() == "" })
	c.wantRestored(end, "", last)
}

// watched counts the changes of one cluster in the folders of histories.
type watched struct {
	bucket.Bucket
	changes atomic.Int64
}

func (w *watched) Put(ctx context.Context, name string, body io.ReaderAt, size int64) error {
	if !strings.Contains(name, "/objection.") {
		w.changes.Add(1)
	}
	return w.Bucket.Put(ctx, name, body, size)
}

func (w *watched) Delete(ctx context.Context, names ...string) error {
	w.changes.Add(1)
	return w.Bucket.Delete(ctx, names...)
}

// forgetClaims stops a single node, and leaves it as a release would that has neither claims nor a
// record of its bucket.
func (c *cluster) forgetClaims() {
	c.stop(0)
	e := must(engine.Open(c.configs[0].Dir+"/engine", engine.Options{FS: c.disks[0], ReadOnly: true, CacheBytes: 1 << 20}))
	_, term := e.Applied()
	forget := &command.SetBucketRecord{Term: term, Replaces: e.BucketRecord().Index, Data: []byte("{}")}
	check(e.Close())
	servertest.AppendToLog(c.t, c.disks[0], c.configs[0].Dir, forget)
	check(c.bucket.Delete(c.t.Context(), c.names("/claim.")...))
}

func TestCopyStaysRefusedWithoutItsRaftLog(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newArchivingWorld(t)
		production, _ := w.withArchive(1)
		copied, seen := production.copyDisk(), &watched{Bucket: w.bucket}
		production.appendLayers(1)
		production.awaitArchived(3)
		production.backedUp()

		copied.buckets[0] = seen
		copied.runCopy()
		copied.append(150, "of the copy")
		if must(copied.db.PurgeAndDropBackups(t.Context(), firn.ID{}, nil)).Bucket.Dropped {
			t.Error("the copy has dropped the backups")
		}
		copied.stop(0)
		copied.run(0)
		copied.awaitBucketTrouble("firn bucket claim")
		w.pass(200 * time.Hour)
		time.Sleep(2 * time.Second)
		if n := seen.changes.Load(); n > 0 {
			t.Errorf("the copy has changed the bucket %d times", n)
		}
		production.wantRestored(end, "", production.backedUp().position)
	})
}

// Only the end of the claim's term tells these two apart: they have the same claims and events.
func TestCopyIsRefusedAfterEntriesWithoutEvents(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		production := newWorld(t).start(1)
		production.rounds(1)
		copied := production.copyDisk()
		check(production.db.PauseSchedules(t.Context()))
		production.stop(0)

		production.setAway(true)
		copied.runCopy()
		copied.append(5, "of the copy")
		must(copied.db.Purge(t.Context(), firn.ID{}, nil))
		production.setAway(false)
		copied.awaitBucketTrouble("has entries")
		copied.wantError(copied.store().CheckClaim(t.Context(), must(copied.db.Status(t.Context(), "")).Bucket.Claim), firn.ErrConflict, "one-off backups")
	})
}

func TestHonestClusterGoesOnAfterLongOutage(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t)
		c := w.start(3)
		c.rounds(1)
		w.setAway(true)
		must(c.db.Change(t.Context(), "s-4", firn.Any, firn.Delete{})) // with the last event that the bucket has
		must(c.db.Purge(t.Context(), firn.ID{}, nil))
		for i := range c.nodes {
			c.stop(i)
			c.append(3, "x")
			c.run(i)
		}
		w.setAway(false)
		c.wantWhole()
		testenv.Await(t, "one claim", func() bool { return len(w.names("/claim.")) == 1 })
	})
}

func TestWithoutClaimsTheLogDecides(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		production := newWorld(t).start(1)
		production.rounds(1)
		production.forgetClaims()
		copied := production.copyDisk()
		production.run(0)
		production.rounds(1)
		production.forgetClaims()

		copied.runCopy()
		copied.awaitBucketTrouble("has entries")
		copied.stop(0)
		check(production.bucket.Delete(t.Context(), production.names("/objection.")...))
		production.run(0)
		production.wantWhole()
		testenv.Await(t, "one claim", func() bool { return len(production.names("/claim.")) == 1 })
	})
}

func TestTwoWritersStopUntilOneIsClaimed(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		production, ctx := newWorld(t).start(1), t.Context()
		before := production.rounds(2)[1].Position
		time.Sleep(time.Second)
		copied, release := production.copyDisk(), make(chan struct{})
		var isHeld atomic.Bool
		production.bucket.SetFault(func(call, name string) error { // production's next look is slow
			if call == "list" && strings.HasPrefix(name, "writers/") && !isHeld.Swap(true) {
				<-release
			}
			return nil
		})
		testenv.Await(t, "production to look", isHeld.Load)
		copied.runCopy()
		copied.erase(firn.EraseRequest{Stream: "s-1"})
		copied.awaitBackup()
		close(release)
		production.append(3, "of production")
		production.awaitBucketTrouble("two clusters")
		copied.awaitBucketTrouble("two clusters")
		_, _, err := restoreAt(t, production.bucket, "", end, "")
		production.wantError(err, firn.ErrDamaged, "firn bucket claim")

		objects := production.names("")
		planned := strings.Join(must(production.db.ClaimBucket(ctx, true, nil)).Effects, "\n")
		if !strings.Contains(planned, `"s-1"`) || !slices.Equal(objects, production.names("")) {
			t.Errorf("the dry run has changed the bucket, or lacks the erasure: %s", planned)
		}
		production.bucket.SetFault(func(call, name string) error {
			if call == "delete" && strings.Contains(name, "/erasures/") {
				return firn.Errorf(firn.ErrForbidden, "denied")
			}
			return nil
		})
		_, err = production.db.ClaimBucket(ctx, false, nil)
		production.wantError(err, firn.ErrForbidden)
		production.awaitBucketTrouble("firn bucket claim")
		production.setAway(false)
		must(production.db.ClaimBucket(ctx, false, nil))
		if left := production.names("/receipts/"); len(left) > 0 {
			t.Errorf("a restore would miss the copy's erasures %v", left)
		}

		copied.stop(0)
		copied.run(0)
		copied.awaitBucketTrouble("to another cluster")
		production.wantWhole()
		production.wantRestored(firn.PositionPoint(before), "", before)
	})
}

func TestCopyOfIdleClusterCannotDropItsBackups(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		production, _ := newArchivingWorld(t).withArchive(1)
		production.restartWith(0, func(b *server.Bucket) { b.Every = time.Second })
		production.backedUp()
		bases, copied := production.names("/bases/"), production.copyDisk()
		copied.configs[0].Bucket.Every = 10 * time.Millisecond
		copied.runCopy()
		if must(copied.db.PurgeAndDropBackups(t.Context(), firn.ID{}, nil)).Bucket.Dropped {
			t.Error("the copy has dropped the backups")
		}
		production.wantObjects(bases, "production runs")
	})
}

func TestOwnerObjectsWithinTheDelay(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		production, _ := newArchivingWorld(t).withArchive(1)
		production.stop(0)
		copied := production.copyDisk()
		copied.runCopy()
		needed := copied.retire("s-0")
		testenv.Await(t, "the notices", func() bool {
			copied.pass(6 * time.Hour)
			time.Sleep(time.Second)
			return len(copied.noticed(needed)) == len(needed)
		})
		production.moveDirectory() // so it objects only because of the notices
		production.run(0)
		production.awaitBucketTrouble("has entries")
		copied.pass(48 * time.Hour)
		copied.awaitWarning("firn bucket claim")
		testenv.Await(t, "the notices to go", func() bool { return copied.names("/deleting/") == nil })
		if must(copied.db.PurgeAndDropBackups(t.Context(), firn.ID{}, nil)).Bucket.Dropped {
			t.Error("the copy has dropped the backups in spite of an objection")
		}
		must(production.db.ClaimBucket(t.Context(), false, nil))
		production.nextDay()
		production.nextDay()
		production.wantObjects(needed, "production needs it")
		production.wantWhole()
	})
}

func TestArchivedObjectsAreGoneByTheReportedDate(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c, _ := newArchivingWorld(t).withArchive(1)
		replaced := c.retire("s-0")
		until := must(c.db.Purge(t.Context(), firn.ID{}, nil)).Bucket.Until
		var noticedAt time.Time
		for slices.Contains(c.names(""), replaced[0]) {
			if c.now().After(until) {
				t.Fatalf("%s is there after %v", replaced[0], until)
			}
			if noticedAt.IsZero() && len(c.noticed(replaced)) > 0 {
				noticedAt = c.now()
				c.pass(12 * time.Hour)
				c.stop(0) // which must not begin the delay again
				c.run(0)
			}
			c.pass(2 * time.Hour)
			time.Sleep(time.Second)
		}
		if delay := c.now().Sub(noticedAt); delay < 24*time.Hour || delay > 30*time.Hour {
			t.Errorf("the object was deleted %v after its notice", delay)
		}
	})
}

func (c *cluster) moveDirectory() {
	from := c.configs[0].Dir
	c.configs[0].Dir += "-moved"
	check(c.disks[0].Rename(from, c.configs[0].Dir))
}

func TestCopiedDirectoryDropsNothingUntilItIsClaimed(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		original, ctx := newWorld(t).start(1), t.Context()
		original.rounds(1)
		original.stop(0)
		first, second := original.copyDisk(), original.copyDisk()
		first.moveDirectory()
		first.runCopy()
		if b := must(first.db.PurgeAndDropBackups(ctx, firn.ID{}, nil)).Bucket; !strings.Contains(b.NotDropped, "moved or copied") {
			t.Errorf("the purge says %+v", b)
		}
		second.moveDirectory()
		second.runCopy()
		second.awaitBucketTrouble("has entries")
		if dispute := must(first.store().Dispute(ctx)); dispute != "" {
			t.Errorf("a copy has objected: %s", dispute)
		}
		original.run(0)
		first.awaitWarning("firn bucket claim")
		if must(first.store().Dispute(ctx)) == "" {
			t.Error("a restore would not hear of the original")
		}
		must(first.db.ClaimBucket(ctx, false, nil))
		if b := must(first.db.PurgeAndDropBackups(ctx, firn.ID{}, nil)).Bucket; !b.Dropped {
			t.Error(b.NotDropped)
		}
		first.wantWhole()
	})
}

func TestUpgradedCopyLeavesProductionRunning(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t)
		production := w.start(1)
		production.rounds(1)
		copied := production.copyDisk()
		w.version, copied.network = command.VersionNow+1, production.network
		copied.restartWith(0, func(b *server.Bucket) {
			*b, copied.configs[0].Listen = server.Bucket{}, server.Addresses{Client: "n1:7500", Peer: "n1:7510"}
			copied.configs[0].Bootstrap = []server.Member{{ID: "n1", Peer: "n1:7510"}}
		})
		time.Sleep(5 * time.Second)
		production.rounds(1)
	})
}
