//go:build integration

package continuous_test

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/internal/dump"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
)

const personalRules = `
upcaster: order-personal
category: order
tags: [{type: Placed, key: customer, value: /customer}]
personal: [{type: Placed, subject: customer, replace: {/name: ""}}]
`

func placed(customer int, name string) firn.Draft {
	return firn.Draft{Type: "Placed", Data: fmt.Appendf(nil, `{"customer":%d,"name":%q}`, customer, name)}
}

func (c *cluster) write(stream string, d firn.Draft) firn.Position {
	return must(c.db.Append(c.t.Context(), firn.To(stream, firn.Any, d))).Position
}

func (c *cluster) erase(r firn.EraseRequest) firn.Erasure { return must(c.db.Erase(c.t.Context(), r)) }

// holds reports whether a file or a decoded key of a restored directory has a secret.
func holds(t *testing.T, dir, secret string) (found bool) {
	check(filepath.WalkDir(dir, func(path string, entry os.DirEntry, err error) error {
		found = found || err == nil && !entry.IsDir() && testenv.HasRemnant(must(os.ReadFile(path)), secret)
		return err
	}))
	check(must(server.Embed(dir, server.EmbedOptions{CacheBytes: 8 << 20})).Close()) // a dump needs a node's directory
	check(server.DumpDir(t.Context(), dir, server.DumpOptions{Engine: true, PayloadMax: 1 << 20}, func(l *dump.Line) error {
		found = found || bytes.Contains(l.AppendText(nil), []byte(secret))
		return nil
	}))
	return found
}

func TestRestoreErasesAgain(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c, ctx := newWorld(t).start(1), t.Context()
		erased, kept := rand.Text(), rand.Text()
		c.write("order-0", placed(79, kept))
		points := []firn.Position{c.write("order-1", placed(78, erased))} // before the rules
		c.write("order-2", placed(78, erased))
		must(c.db.Change(ctx, "order-2", firn.Any, firn.Tombstone{}))
		must(c.db.Scavenge(ctx, firn.ID{}, nil)) // which a replay does not sweep
		for range 4 {                            // a restore to the first point cuts these layers off
			c.append(40, "")
			c.write("person-7", firn.Draft{Type: "Registered", Data: fmt.Appendf(nil, "%q", erased)})
		}
		c.nextBase()
		must(c.db.Define(ctx, firn.UpcasterDefinition, "order-personal", []byte(personalRules), firn.None))
		later := firn.ScheduleIn("order-3/later", 1000*time.Hour, firn.To("order-3", firn.Any, placed(78, erased)))
		points = append(points, must(c.db.Append(ctx, firn.To("order-3", firn.Any, placed(78, erased)), later)).Position)
		c.awaitBackup()
		if dir, done, err := restoreAt(t, c.bucket, "", end, ""); err != nil || done.ErasedAgain > 0 || !holds(t, dir, erased) {
			t.Fatalf("a restore before any erasure lacks the values: %+v, %v", done, err)
		}

		c.erase(firn.EraseRequest{Stream: "person-7"})
		subject := c.erase(firn.EraseRequest{Subject: "customer:78"})
		if len(c.names("/erasures/")) != 2 {
			t.Fatalf("after two erasures the bucket has %q", c.names("/erasures/"))
		}
		unpurged := c.append(1, "").Position
		before := c.awaitBackup().Bases
		wantNobody := func(at firn.Position, base string, again uint64) {
			t.Helper()
			dir, done, err := restoreAt(t, c.bucket, "", firn.PositionPoint(at), base)
			if err != nil || done.ErasedAgain != again || done.Position < at || done.Position > at+1 {
				t.Fatalf("as of %d from %q: %+v, %v; want %d erasures again", at, base, done, err, again)
			}
			if hasErased, hasKept := holds(t, dir, erased), holds(t, dir, kept); hasErased || !hasKept {
				t.Errorf("as of %d from %q: has the erased values: %v; has the others: %v", at, base, hasErased, hasKept)
			}
		}
		wantNobody(points[0], "", 2)
		wantNobody(points[1], "", 2)
		wantNobody(subject.Through, "", 0) // in the middle of the second erasure
		wantNobody(unpurged, "", 0)

		// After the purge, a base without the values is taken, and all else expires by the promised time.
		purged := c.erase(firn.EraseRequest{ID: subject.ID, Subject: subject.Subject, Purge: true})
		var newest continuous.Base
		testenv.Await(t, "a base", func() bool {
			newest = slices.MaxFunc(must(c.store().Bases(ctx)), byIndex)
			return !slices.Contains(before, newest)
		})
		wantNobody(points[1], newest.Name, 2)
		if !c.bucketHolds(erased) {
			t.Error("the search finds nothing in the older backups")
		}
		c.pass(purged.BackupsUntil.Sub(c.now()))
		testenv.Await(t, "the values to expire", func() bool { return !c.bucketHolds(erased) })
		if len(c.names("/erasures/")) != 2 {
			t.Errorf("the erasures have expired too: %q", c.names(""))
		}
	})
}

func TestRestoreLeavesNothingOfWhatItCutsOff(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c, secret := newWorld(t).start(1), rand.Text()
		point := c.append(3, "").Position
		for range 4 {
			c.append(40, "")
			c.write("person-7", firn.Draft{Type: "Registered", Data: fmt.Appendf(nil, "%q", secret)})
		}
		c.nextBase()
		c.erase(firn.EraseRequest{Stream: "person-7"})
		base := slices.MaxFunc(must(c.store().Bases(t.Context())), byIndex)
		dir, done, err := restoreAt(t, c.bucket, "", firn.PositionPoint(point), base.Name)
		if err != nil || done.ErasedAgain != 1 || holds(t, dir, secret) {
			t.Errorf("the restore has not erased everything: %+v, %v", done, err)
		}
	})
}

func TestRestoreCountsNoScheduleThatItCancels(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		for _, stream := range []string{"person-7", "person-8"} {
			must(c.db.Append(c.t.Context(), firn.ScheduleIn(stream, time.Hour, firn.To(stream, firn.Any, firn.Draft{Type: "Reminded"}))))
		}
		point := c.append(1, "").Position
		c.erase(firn.EraseRequest{Stream: "person-7"})
		c.awaitBackup()
		_, done, err := restoreAt(t, c.bucket, "", firn.PositionPoint(point), "")
		if err != nil || done.Paused == nil || done.Paused.Pending != 1 {
			t.Errorf("paused are %+v, want 1: %v", done.Paused, err)
		}
	})
}

func (w *world) bucketHolds(secret string) bool {
	decoder := must(zstd.NewReader(nil))
	defer decoder.Close()
	return slices.ContainsFunc(w.names(""), func(name string) bool {
		r, err := w.bucket.Get(w.t.Context(), name)
		if err != nil {
			return false // it has just expired
		}
		defer r.Close()
		var content bytes.Buffer
		must(content.ReadFrom(r))
		if strings.Contains(name, "/log/") {
			return testenv.HasRemnant(must(decoder.DecodeAll(content.Bytes(), nil)), secret)
		}
		return testenv.HasRemnant(content.Bytes(), secret)
	})
}

func TestErasuresReachTheBucketLater(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(3)
		c.append(5, "")
		c.awaitBackup()
		c.setAway(true)
		e := c.erase(firn.EraseRequest{Stream: "s-1"})
		c.awaitWarning("erasures may be missing from the bucket (1)")
		leader := must(c.db.Status(t.Context(), "")).Leader
		c.stop(slices.IndexFunc(c.configs, func(config server.Config) bool { return config.ID == leader }))
		c.setAway(false)
		testenv.Await(t, "the next leader's upload", func() bool { return c.names("/erasures/"+e.ID.String()) != nil })
		testenv.Await(t, "the warning to end", func() bool { return !strings.Contains(c.warnings(), "erasures") })
	})
}

func TestErasuresOutliveTheirHistory(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w, ctx, secret := newWorld(t), t.Context(), rand.Text()
		first := w.start(1)
		first.append(5, secret)
		first.erase(firn.EraseRequest{Stream: "s-0"})
		first.awaitBackup()
		old := first.history().String()
		first.stopAll()

		dir, _, err := restoreAt(t, w.bucket, old, firn.PositionPoint(5), "")
		check(err)
		second := w.start(1, dir)
		testenv.Await(t, "the restored cluster's list", func() bool { return len(w.names("/erasures/")) == 2 })
		testenv.Await(t, "its node to confirm", func() bool {
			for e, err := range second.db.Erasures(ctx, firn.Consistency{}) {
				return err == nil && e.Purged() && len(e.OtherHistories) == 1
			}
			return false
		})
		var last firn.Erasure
		for i := 1; i < 5; i++ {
			last = second.erase(firn.EraseRequest{Stream: fmt.Sprint("s-", i)})
		}
		second.awaitBackup()
		store := second.store()
		if _, until, err := must(continuous.Open(ctx, w.bucket, old)).KeptErasures(ctx, nil); err != nil || until.IsZero() || !until.Before(last.Requested) {
			t.Errorf("the old history's erasures are known until %v, and the new one erased at %v: %v", until, last.Finished, err)
		}
		second.stopAll()
		for range 2 {
			if dir, done, err := restoreAt(t, w.bucket, old, end, ""); err != nil || done.ErasedAgain != 4 || holds(t, dir, secret) {
				t.Fatalf("the old history is restored without the new one's erasures: %+v, %v", done, err)
			}
			check(removeHistory(ctx, store))
		}

		name := old + "/erasures/" + last.ID.String()
		check(w.bucket.Put(ctx, name, strings.NewReader("{"), 1))
		_, _, err = restoreAt(t, w.bucket, old, end, "")
		w.wantError(err, firn.ErrDamaged, name, "--erasures")
		isUnreadable := func(k backup.KeptErasure) bool { return k.Err != nil }
		if all, _, err := must(continuous.Open(ctx, w.bucket, old)).KeptErasures(ctx, []firn.Erasure{last}); err != nil || len(all) != 4 || slices.ContainsFunc(all, isUnreadable) {
			t.Errorf("with the damaged one given: %d erasures, %v", len(all), err)
		}
	})
}

func TestACorruptErasureErasesNobodyElse(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		c.write("person-1", firn.Draft{Type: "T"})
		c.erase(firn.EraseRequest{Stream: "person-1"})
		c.awaitBackup()
		c.stop(0)
		name := c.names("/erasures/")[0]
		intact := c.content(name)
		corrupt := bytes.Replace(intact, []byte("person-1"), []byte("person-3"), 1)
		c.overwrite(name, corrupt)
		_, _, err := restoreAt(t, c.bucket, "", end, "")
		c.wantError(err, firn.ErrDamaged, name)

		withoutSum, _, _ := bytes.Cut(corrupt, []byte(`,"sha256"`)) // as earlier releases wrote it
		c.overwrite(name, append(withoutSum, "}\n"...))
		c.run(0)
		testenv.Await(t, "the repair", func() bool { return bytes.Equal(c.content(name), intact) })
	})
}
