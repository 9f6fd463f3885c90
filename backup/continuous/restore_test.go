//go:build integration

package continuous_test

import (
	"bytes"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/backup/bucket/buckettest"
	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
)

var end firn.Point

// rounds appends several times, each time into objects of their own.
func (c *cluster) rounds(n int) (last []firn.Appended) {
	for range n {
		last = append(last, c.append(15, "x"))
		c.awaitBackup()
	}
	return last
}

// nextBase lets a day pass, and waits for the base that is then due.
func (c *cluster) nextBase() {
	c.t.Helper()
	var before []continuous.Base
	for due := false; !due; { // a base after a purge may have got the event, and leave nothing for the daily one
		last := c.append(1, "before the base")
		before = c.awaitBackup().Bases
		due = must(c.store().Manifest(c.t.Context(), slices.MaxFunc(before, byIndex))).Position < last.Position
	}
	time.Sleep(time.Second) // the leader records its progress in an entry, which must not follow the base
	c.pass(25 * time.Hour)
	testenv.Await(c.t, "a base", func() bool {
		return !slices.Contains(before, slices.MaxFunc(must(c.store().Bases(c.t.Context())), byIndex))
	})
}

func byIndex(a, b continuous.Base) int { return int(a.Index) - int(b.Index) }

func TestRestoreToAnyPoint(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		early := c.rounds(2)
		inside := c.append(1, "within an object")
		c.append(3, "after it")
		c.nextBase()
		late := c.rounds(2)

		c.wantRestored(end, "", late[1].Position)
		for _, point := range []firn.Appended{early[0], inside, late[0]} {
			c.wantRestored(firn.PositionPoint(point.Position), "", point.Position)
		}
		c.wantRestored(firn.MomentPoint(inside.Time), "", inside.Position)

		_, _, err := restoreAt(t, c.bucket, "", firn.PositionPoint(late[1].Position+1), "")
		c.wantError(err, firn.ErrNotFound, fmt.Sprint("ends at position ", late[1].Position))
		_, _, err = restoreAt(t, c.bucket, "", firn.MomentPoint(c.now()), "")
		c.wantError(err, firn.ErrNotFound, "without --at")
	})
}

var advisedPoint = regexp.MustCompile(`with --at (\d+)`)

// wantDamage restores the end, which must fail, and then the point that the error names.
func (c *cluster) wantDamage(atLeast firn.Position, words ...string) {
	c.t.Helper()
	_, _, err := restoreAt(c.t, c.bucket, "", end, "")
	c.wantError(err, firn.ErrDamaged, words...)
	advice := advisedPoint.FindStringSubmatch(fmt.Sprint(err))
	if advice == nil {
		c.t.Fatalf("no point is named in: %v", err)
	}
	last := firn.Position(must(strconv.ParseUint(advice[1], 10, 64)))
	if last < atLeast {
		c.t.Errorf("the error names position %d, and %d can be restored", last, atLeast)
	}
	c.wantRestored(firn.PositionPoint(last), "", last)
}

func TestDamagedLogIsNamed(t *testing.T) {
	testenv.AllowRepairs(t, testenv.RepairBucket)
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		whole := c.rounds(2)[1].Position
		before := c.names("/log/")
		c.append(15, "original")
		c.awaitBackup()
		names := c.names("/log/")
		victim := names[len(names)-1]
		if slices.Contains(before, victim) {
			t.Fatal("nothing was uploaded")
		}
		c.rounds(1)
		saved := c.content(victim)

		c.bucket.Damage(victim)
		c.wantDamage(whole, victim, "corrupt")

		check(c.bucket.Delete(t.Context(), victim))
		c.wantDamage(whole, strings.Split(victim, "-")[4], "missing")

		// Another entry, with checksums that fit: only the hash chain can tell.
		plain := must(must(zstd.NewReader(nil)).DecodeAll(saved, nil))
		plain[len("FIRNLOG")+1+16] ^= 1
		forged := must(zstd.NewWriter(nil)).EncodeAll(plain, nil)
		check(c.bucket.Put(t.Context(), victim, bytes.NewReader(forged), int64(len(forged))))
		c.wantDamage(whole, victim, "hash chain")
	})
}

func TestDamagedBaseIsPassedOver(t *testing.T) {
	testenv.AllowRepairs(t, testenv.RepairBucket)
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		c.rounds(3)
		before, first := c.names("/files/"), c.awaitBackup().Bases[0].Name
		c.nextBase()
		last := c.rounds(1)[0].Position
		files := slices.DeleteFunc(c.names("/files/"), func(name string) bool { return slices.Contains(before, name) })
		victim := slices.MaxFunc(files, func(a, b string) int { return len(c.content(a)) - len(c.content(b)) })

		c.bucket.Damage(victim)
		_, _, err := restoreAt(t, c.bucket, "", end, "")
		c.wantError(err, firn.ErrDamaged, victim, "--backup "+first+" --at end")
		c.wantRestored(firn.EndPoint(), first, last)

		check(c.bucket.Delete(t.Context(), victim))
		if plan := must(c.store().Plan(t.Context(), end, "")); len(plan.Faults) != 1 || !strings.Contains(plan.Faults[0], victim) {
			t.Errorf("the plan names %q", plan.Faults)
		}
		c.wantRestored(end, "", last)
	})
}

func TestRestoredClusterHasItsOwnHistory(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t)
		parent := w.start(1)
		last := parent.rounds(1)[0].Position
		dir, _, err := restoreAt(t, w.bucket, "", end, "")
		check(err)
		time.Sleep(time.Second) // for the parent to record its progress
		objects := w.names(parent.history().String() + "/")

		child := w.start(1, dir)
		own := child.rounds(1)[0].Position
		if now := w.names(parent.history().String() + "/"); !slices.Equal(now, objects) {
			t.Errorf("the parent had the objects %v, and has %v", objects, now)
		}
		_, _, err = restoreAt(t, w.bucket, "", end, "")
		w.wantError(err, firn.ErrInvalid, "--history", parent.history().String(), child.history().String())
		parent.wantRestored(end, "", last)
		child.wantRestored(end, "", own)

		if purged := must(parent.db.Purge(t.Context(), firn.ID{}, nil)); !slices.Equal(purged.Bucket.Others, []firn.ID{child.history()}) {
			t.Errorf("a purge of the parent names the other histories %v", purged.Bucket.Others)
		}
		removed := parent.store()
		parent.stopAll()
		check(removeHistory(t.Context(), removed))
		if left := w.names(removed.ID.String()); left != nil {
			t.Errorf("of the removed history, %v are left", left)
		}
		child.wantRestored(end, "", own)
	})
}

func TestSingleBackupsShareFiles(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		other := buckettest.NewMemory(c.now)
		var taking *backup.Taking
		var last firn.Position
		for range 3 {
			last = c.append(50, "x").Position
			status := must(c.db.Status(t.Context(), ""))
			c.pass(time.Second)
			check(c.db.Backup(t.Context(), "", client.BackupOptions{}, func(node client.Node, _ uint64, image io.Reader) error {
				store := must(continuous.Create(t.Context(), other, status.Cluster, status.History))
				taking = must(store.Take(t.Context()))
				_, err := taking.Receive(t.Context(), image, backup.Source{Node: node.ID, Taken: c.now()}, func(int64) {})
				return err
			}))
		}
		if taking.Shared == 0 {
			t.Error("the third backup shares nothing")
		}
		if gone := must(taking.Keep(1)); len(gone) != 2 {
			t.Errorf("removed %v", gone)
		}
		if _, done, err := restoreAt(t, other, "", end, ""); err != nil || done.Position != last {
			t.Errorf("restored to %d of %d: %v", done.Position, last, err)
		}
	})
}

// One object of the log has appends that were stored, and others that were refused.
func TestDryRunInsideAnUpload(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		c.rounds(1)
		c.setAway(true)
		var stored []firn.Appended
		for range 60 {
			stored = append(stored, c.append(1, "x"))
			_, err := c.db.Append(t.Context(), firn.To("s-0", firn.At(9999), firn.Draft{Type: "T"}))
			c.wantError(err, firn.ErrConflict)
		}
		c.setAway(false)
		c.awaitBackup()
		c.wantRestored(firn.MomentPoint(stored[50].Time), "", stored[50].Position)
		c.wantRestored(firn.PositionPoint(stored[7].Position), "", stored[7].Position)
	})
}
