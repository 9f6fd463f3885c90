//go:build integration

package continuous_test

import (
	"bytes"
	"context"
	"iter"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/bucket/buckettest"
	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/wire"
)

// observed returns the bucket's status at the first node.
func (c *cluster) observed() *wire.BucketStatus {
	return must(c.db.Status(c.t.Context(), c.configs[0].Listen.Client)).Bucket
}

// nextCheck lets a minute pass, and gives the leader the time for its check and its repairs.
func (c *cluster) nextCheck() *wire.BucketStatus {
	c.pass(time.Minute)
	time.Sleep(time.Second)
	return c.observed()
}

func (w *world) overwrite(name string, content []byte) {
	check(w.bucket.Put(w.t.Context(), name, bytes.NewReader(content), int64(len(content))))
}

var harms = map[string]func(w *world, name string){
	"missing": func(w *world, name string) { check(w.bucket.Delete(w.t.Context(), name)) },
	"cut":     func(w *world, name string) { w.overwrite(name, w.content(name)[:len(w.content(name))/2]) },
	"zeroed":  func(w *world, name string) { w.overwrite(name, make([]byte, len(w.content(name)))) },
}

func TestAnIdleStoreNoticesAndRepairsLosses(t *testing.T) {
	t.Parallel()
	testenv.AllowRepairs(t, testenv.RepairBucket)
	for how, harm := range harms {
		t.Run(how, func(t *testing.T) {
			inVirtualTime(t, func(t *testing.T) {
				c := newWorld(t).start(1)
				c.rounds(1)
				c.write("gone", firn.Draft{Type: "T"})
				c.erase(firn.EraseRequest{Stream: "gone"})
				for _, folder := range []string{"/log/", "/files/", "/bases/", "/erasures/", "histories/"} {
					last := c.rounds(1)[0].Position
					before := c.nextCheck()
					victim := slices.Max(c.names(folder))
					if folder == "/files/" {
						victim = c.largestFileOfNewestBase()
					}
					harm(c.world, victim)
					s := c.nextCheck()
					if !s.LossFound.After(before.Checked) || !strings.Contains(s.Loss, folder) || s.Trouble != "" || s.Stranded {
						t.Fatalf("after the loss of %s the status is %+v", victim, s)
					}
					if _, done, err := restoreAt(t, c.bucket, "", end, ""); err != nil || done.Position < last || len(c.names("/erasures/")) != 1 {
						t.Fatalf("after the loss of %s, restored to %d of %d: %v", victim, done.Position, last, err)
					}
				}
				found, newest := c.observed().LossFound, slices.Max(c.names("/bases/"))
				c.nextBase()
				c.pass(100 * time.Hour)
				if s := c.nextCheck(); c.names("/bases/")[0] <= newest || !s.LossFound.Equal(found) || s.Trouble != "" {
					t.Errorf("after the expiry the bases are %v, and the status is %+v", c.names("/bases/"), s)
				}
			})
		})
	}
}

func (c *cluster) largestFileOfNewestBase() (name string) {
	bases, size := c.awaitBackup().Bases, int64(0)
	for _, f := range must(c.store().Manifest(c.t.Context(), bases[len(bases)-1])).Files {
		if f.Bytes > size && strings.HasSuffix(f.Name, ".sst") {
			name, size = c.names(f.Sum.String())[0], f.Bytes
		}
	}
	return name
}

func TestALossIsReportedWhileItsRepairHangs(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		last := c.rounds(1)[0].Position
		c.nextCheck()
		release := make(chan struct{})
		c.bucket.SetFault(func(call, name string) error {
			if call == "put" && strings.Contains(name, "/files/") {
				<-release
			}
			return nil
		})
		check(c.bucket.Delete(t.Context(), c.names("")...))
		first, second := c.nextCheck(), c.nextCheck()
		if !second.Checked.After(first.Checked) || len(second.Spans) > 0 || !strings.Contains(second.Trouble, "found empty") || c.warnings() == "" {
			t.Errorf("the status of an emptied bucket is %+v", second)
		}
		close(release)
		c.confirm()
		c.awaitBackup()
		testenv.Await(t, "the repair", func() bool { return c.warnings() == "" })
		c.wantRestored(end, "", last)
	})
}

func TestACheckThatHangsOrFailsIsTrouble(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		c.rounds(1)
		checked, release := c.nextCheck().Checked, make(chan struct{})
		c.bucket.SetFault(func(call, name string) error {
			if call == "list" && strings.Contains(name, "/files/") {
				<-release
				return errAway
			}
			return nil
		})
		c.pass(3 * time.Minute)
		if s := c.nextCheck(); !strings.Contains(s.Trouble, "overdue") {
			t.Errorf("while the check hangs: %+v", s)
		}
		close(release)
		if s := c.nextCheck(); !strings.Contains(s.Trouble, errAway.Error()) || !s.Checked.Equal(checked) {
			t.Errorf("while the check fails: %+v", s)
		}
	})
}

func TestALostLayerIsTroubleUntilItIsPutBack(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c, _ := newArchivingWorld(t).withArchive(1)
		c.nextBase()
		c.nextCheck()
		victim, bases := c.objects()[0], c.names("/bases/")
		saved := c.content(victim)
		for how, harm := range harms {
			harm(c.world, victim)
			if s := c.nextCheck(); !strings.Contains(s.Trouble, victim) || !strings.Contains(s.Archive.Trouble, victim) {
				t.Errorf("with a %s layer: %+v", how, s)
			}
			c.overwrite(victim, saved)
			if s := c.nextCheck(); s.Trouble+s.Archive.Trouble != "" || !slices.Equal(c.names("/bases/"), bases) {
				t.Errorf("after a %s layer is put back: %+v, with the bases %v", how, s, c.names("/bases/"))
			}
		}
	})
}

// No listing shows this corruption.
func TestANewBaseSharesNoCorruptFile(t *testing.T) {
	testenv.AllowRepairs(t, testenv.RepairBucket)
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		c.rounds(4)
		c.nextBase()
		c.nextCheck()
		c.bucket.Damage(c.largestFileOfNewestBase())
		c.nextBase()
		c.wantRestored(end, "", c.rounds(1)[0].Position)
	})
}

func TestNothingIsWrittenToAPrefixThatAnotherClusterHasTaken(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		c.rounds(1)
		c.nextCheck()
		check(c.bucket.Delete(t.Context(), c.names("")...))
		must(continuous.Create(t.Context(), c.bucket, firn.NewID(), firn.NewID()))
		c.nextCheck()
		c.append(1, "x")
		s, written := c.nextCheck(), slices.Concat(c.names("/log/"), c.names("/files/"))
		if len(s.Spans) > 0 || !strings.Contains(s.Trouble, "a separate prefix") || len(written) > 0 {
			t.Errorf("the status is %+v, and the cluster has written %v", s, written)
		}
	})
}

func TestANewBucketNeedsNoRetiredObjects(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c, first := newArchivingWorld(t).withArchive(1)
		archiving := c.configs[0].Archive
		c.stop(0)
		c.configs[0].Archive = server.Archive{Off: true}
		c.run(0)
		testenv.Await(t, "the layers to come back", func() bool { return c.archiveStatus().Layers == 0 && c.dropped() == 0 })
		c.stop(0)
		c.bucket = buckettest.NewMemory(c.now)
		c.buckets[0], c.configs[0].Archive = c.bucket, archiving
		c.run(0)
		c.awaitWarning("found empty")
		c.confirm()
		c.awaitArchived(2)
		if s := c.nextCheck(); c.warnings() != "" || s.Archive.Retired != 2 {
			t.Errorf("in the new bucket: %+v, %+v", s, s.Archive)
		}
		c.wantState(first, "")
	})
}

// freezer lists one object as frozen.
type freezer struct {
	bucket.Bucket
	name string
}

func (b freezer) List(ctx context.Context, prefix, after string) iter.Seq2[bucket.Object, error] {
	return func(yield func(bucket.Object, error) bool) {
		for o, err := range b.Bucket.List(ctx, prefix, after) {
			o.Frozen = o.Name == b.name
			if !yield(o, err) {
				return
			}
		}
	}
}

func TestANewLeaderFindsObjectsThatItCannotOpen(t *testing.T) {
	testenv.AllowRepairs(t, testenv.RepairBucket)
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		c.rounds(2)
		own, other := c.store(), firn.NewID()
		must(continuous.Create(t.Context(), c.bucket, own.Cluster, other))
		c.stop(0)
		c.buckets[0] = must(bucket.WithKey(freezer{c.bucket, slices.Max(c.names("/log/"))}, ""))
		c.run(0)
		c.append(1, "x")
		if s := c.nextCheck(); !strings.Contains(s.Loss, "frozen") || len(s.Spans) != 2 || s.Trouble != "" {
			t.Errorf("with a frozen object: %+v", s)
		}
		c.rounds(1)
		encrypted := must(bucket.WithKey(c.bucket, buckettest.KeyFile(t)))
		for _, name := range []string{slices.Max(c.names("/log/")), other.String() + "/erasures/" + firn.NewID().String()} {
			check(encrypted.Put(t.Context(), name, strings.NewReader("x"), 1))
			if s := c.nextCheck(); !strings.Contains(s.Trouble, name) || s.Stranded {
				t.Errorf("with %s for another key: %+v", name, s)
			}
			check(c.bucket.Delete(t.Context(), name))
			if s := c.nextCheck(); s.Trouble != "" {
				t.Errorf("without %s: %+v", name, s)
			}
		}
	})
}

func TestADamagedOldBaseIsTroubleOnlyIfItDelaysTheExpiry(t *testing.T) {
	t.Parallel()
	testenv.AllowRepairs(t, testenv.RepairBucket)
	for name, hasEarlier := range map[string]bool{"the oldest": false, "a later one": true} {
		t.Run(name, func(t *testing.T) {
			inVirtualTime(t, func(t *testing.T) {
				c := newWorld(t).start(1)
				c.rounds(1)
				c.awaitBackup()
				if hasEarlier {
					c.nextBase()
				}
				before := c.names("/files/")
				c.pass(12 * time.Hour)
				c.nextBase()
				check(c.bucket.Delete(t.Context(), before...))
				c.nextCheck()
				c.pass(40 * time.Hour)
				if s := c.nextCheck(); hasEarlier != (s.Trouble != "") || hasEarlier != strings.Contains(s.Trouble, "--drop-backups") {
					t.Errorf("with earlier bases (%v) the trouble is %q", hasEarlier, s.Trouble)
				}
			})
		})
	}
}
