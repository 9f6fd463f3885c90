//go:build integration

package continuous_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/bucket/buckettest"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
)

func (w *world) contents() map[string][]byte {
	all := map[string][]byte{}
	for _, name := range w.names("") {
		all[name] = w.content(name)
	}
	return all
}

// replaceContents is like mounting another share. In virtual time, no node sees it half done.
func (w *world) replaceContents(with map[string][]byte) {
	testenv.AllowRepairs(w.t, testenv.RepairBucket)
	check(w.bucket.Delete(w.t.Context(), w.names("")...))
	for name, content := range with {
		w.overwrite(name, content)
	}
}

func (c *cluster) confirm() { must(c.db.ConfirmBucket(c.t.Context(), false, nil)) }

// awaitEverywhere waits until each node has a text among its warnings, and in the status of its bucket.
func (c *cluster) awaitEverywhere(text string) {
	c.t.Helper()
	for _, config := range c.configs {
		testenv.Await(c.t, config.ID+" to warn of "+text, func() bool {
			s, err := c.db.Status(c.t.Context(), config.Listen.Client)
			return err == nil && strings.Contains(strings.Join(s.Warnings, "\n"), text) && strings.Contains(s.Bucket.Trouble+s.Bucket.Advice, text)
		})
	}
}

func (c *cluster) runAll() {
	for i := range c.nodes {
		c.run(i)
	}
}

// settled gives the nodes the time for all their comparisons, and returns the warnings.
func (c *cluster) settled() string {
	time.Sleep(5 * time.Second)
	return c.warnings()
}

func TestASetbackIsReportedUntilItIsConfirmed(t *testing.T) {
	t.Parallel()
	for how, replace := range map[string]func(*cluster, map[string][]byte){
		"while idle": func(c *cluster, with map[string][]byte) { c.replaceContents(with) },
		"while busy": func(c *cluster, with map[string][]byte) {
			c.append(5, "x")
			c.replaceContents(with)
			c.append(200, "x")
		},
		"between starts": func(c *cluster, with map[string][]byte) {
			c.stopAll()
			c.replaceContents(with)
			c.runAll()
		},
	} {
		for _, finding := range []string{"found empty", "found in an older state"} {
			t.Run(finding+" "+how, func(t *testing.T) {
				inVirtualTime(t, func(t *testing.T) {
					c := newWorld(t).start(3)
					c.rounds(1)
					time.Sleep(time.Second)
					older := c.contents()
					if finding == "found empty" {
						older = nil
					}
					c.rounds(1)
					time.Sleep(time.Second)
					replace(c, older)
					c.awaitEverywhere(finding)
					c.wantRestored(end, "", c.backedUp().position)

					must(c.db.ConfirmBucket(t.Context(), true, nil))
					c.stopAll()
					c.runAll()
					c.awaitEverywhere(finding)
					c.confirm()
					if warnings := c.settled(); warnings != "" {
						t.Errorf("after the confirmation: %s", warnings)
					}
				})
			})
		}
	}
}

func TestACrashedNodeKnowsWhatItHadUploaded(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		c.rounds(1)
		older := c.contents()
		c.rounds(1)
		time.Sleep(time.Second)
		crashed := c.copyDisk()
		c.stop(0)
		c.replaceContents(older)
		crashed.runCopy()
		crashed.awaitWarning("older state")
	})
}

func TestAShareThatIsMountedAgainIsRepaired(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		first := c.rounds(1)[0].Position
		c.stop(0)
		share := c.contents()
		c.replaceContents(nil)
		c.run(0)
		c.awaitWarning("found empty")
		c.rounds(1)
		purged := must(c.db.PurgeAndDropBackups(t.Context(), firn.ID{}, nil)).Bucket
		if purged.Dropped || purged.Until.Year() != 9999 {
			t.Errorf("the share still has the backups, and a purge says %+v", purged)
		}

		c.replaceContents(share)
		last := c.append(30, "under the lease").Position
		if warnings := c.settled(); !strings.Contains(warnings, "found empty") || strings.Contains(warnings, "has an error") {
			t.Errorf("with the share: %s", warnings)
		}
		c.wantRestored(end, "", last)
		c.wantRestored(firn.PositionPoint(first), "", first)
		c.confirm()
		c.wantWhole()
	})
}

func TestNoLayerIsArchivedInAnEmptiedLocation(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newArchivingWorld(t).start(1)
		c.rounds(1)
		c.replaceContents(nil)
		c.appendLayers(2)
		c.awaitWarning("found empty")
		if c.settled(); c.archiveStatus().Layers > 0 {
			t.Error("a layer is archived")
		}
		c.confirm()
		c.awaitArchived(1)
	})
}

func TestAnUpgradedClusterNoticesAnEmptyLocation(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		c.rounds(1)
		c.stop(0)
		e := must(engine.Open(c.configs[0].Dir+"/engine", engine.Options{FS: c.disks[0], ReadOnly: true, CacheBytes: 1 << 20}))
		_, term := e.Applied()
		stored := e.BucketRecord()
		check(e.Close())
		var fields map[string]json.RawMessage
		check(json.Unmarshal([]byte(stored.Data), &fields))
		delete(fields, "locations") // which Firn 0.5 does not write
		servertest.AppendToLog(t, c.disks[0], c.configs[0].Dir, &command.SetBucketRecord{Term: term, Replaces: stored.Index, Data: must(json.Marshal(fields))})
		c.replaceContents(nil)
		c.run(0)
		c.awaitWarning("found empty")
	})
}

// elsewhere is a bucket with another URL.
type elsewhere struct{ bucket.Bucket }

func (elsewhere) String() string { return "memory://elsewhere" }

func TestANewLocationIsNoSetback(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		c.rounds(1)
		for _, b := range []bucket.Bucket{elsewhere{buckettest.NewMemory(c.now)}, c.bucket} {
			c.stop(0)
			c.buckets[0] = b
			c.run(0)
			c.append(5, "x")
			if warnings := c.settled(); strings.Contains(warnings, setback) {
				t.Errorf("in %v: %s", b, warnings)
			}
		}
	})
}

func TestARestoredStoreNoticesThatItsLocationIsEmpty(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		c.rounds(2)
		c.settled()
		c.rounds(1)
		dir, _, err := restoreAt(t, c.bucket, "", end, "")
		check(err)
		restored := newWorld(t).start(1, dir)
		restored.awaitEverywhere("was found empty")
		restored.confirm()
		if warnings := restored.settled(); warnings != "" {
			t.Errorf("after the confirmation: %s", warnings)
		}
	})
}
