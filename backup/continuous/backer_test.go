//go:build integration

package continuous_test

import (
	"crypto/rand"
	"fmt"
	mathrand "math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/bucket/buckettest"
	"github.com/firndb/firn/internal/restore"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/wire"
)

func (c *cluster) awaitWarning(text string) {
	c.t.Helper()
	testenv.Await(c.t, "the warning "+text, func() bool { return strings.Contains(c.warnings(), text) })
}

// appendMuch appends more than the Raft log usually keeps, and than one object holds.
func (c *cluster) appendMuch() firn.Appended { return c.append(12, strings.Repeat("x", 900_000)) }

func TestAnIdleStoreSendsOnlySignsOfLife(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		c.rounds(1)
		c.nextBase()
		last := c.awaitBackup().Spans[0].To.Position
		c.pass(100 * time.Hour)
		testenv.Await(t, "the first base to expire", func() bool { return len(c.names("/bases/")) == 1 && c.names("/log/") == nil })
		var writes atomic.Int64
		c.bucket.SetFault(func(call, _ string) error {
			if call == "put" || call == "delete" {
				writes.Add(1)
			}
			return nil
		})
		time.Sleep(time.Second)
		c.bucket.SetFault(func(call, name string) error {
			if isWrite := call == "put" || call == "delete"; isWrite && !strings.Contains(name, "/alive/") {
				t.Errorf("an idle store calls %s for %s", call, name)
			}
			return nil
		})
		c.pass(100 * time.Hour)
		time.Sleep(2 * time.Second)
		c.wantRestored(end, "", last)
	})
}

func TestExpiryKeepsTheWholeSpan(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		var days []firn.Appended
		for range 6 {
			days = append(days, c.rounds(1)[0])
			c.nextBase()
		}
		testenv.Await(t, "old bases to expire", func() bool { return len(c.names("/bases/")) == 4 })
		testenv.Await(t, "their log to go", func() bool { return len(c.awaitBackup().Spans) == 1 })
		if from := c.awaitBackup().Spans[0].From; from.Position <= days[2].Position || from.Position >= days[3].Position {
			t.Errorf("the span begins at %v; three days ago is between %d and %d", from, days[2].Position, days[3].Position)
		}
		for _, day := range []firn.Appended{days[0], days[3]} { // the first by cutting a base back
			c.wantRestored(firn.MomentPoint(day.Time), "", day.Position)
		}
		needed := map[string]bool{}
		for _, b := range c.awaitBackup().Bases {
			for _, f := range must(c.store().Manifest(t.Context(), b)).Files {
				needed[f.Sum.String()] = true
			}
		}
		testenv.Await(t, "unused files to go", func() bool { return len(c.names("/files/")) == len(needed) })
	})
}

func TestTheLogWaitsForTheBucket(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		c.rounds(1)
		c.setAway(true)
		c.appendMuch()
		c.awaitWarning("firn bucket status")
		c.stop(0) // it forgets where objects can end
		c.run(0)
		last := c.append(5, "x")
		time.Sleep(600 * time.Millisecond) // in which the log would be shortened
		c.setAway(false)
		if found := c.awaitBackup(); len(found.Spans) != 1 || len(found.Bases) != 1 {
			t.Errorf("after catching up: %+v", found)
		}
		testenv.Await(t, "the warning to end", func() bool { return c.warnings() == "" })
		c.wantRestored(end, "", last.Position)
	})
}

func TestAGapIsReportedAndGetsABase(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		before := c.rounds(1)[0]
		c.setAway(true)
		lost := c.append(1, "in the gap")
		if purged := must(c.db.Purge(t.Context(), firn.ID{}, nil)); purged.Members[0].Left != "" { // it waits for no bucket
			t.Fatal(purged.Members[0].Left)
		}
		c.bucket.SetFault(func(call, name string) error {
			if call == "put" && strings.Contains(name, "/bases/") {
				return errAway
			}
			return nil
		})
		testenv.Await(t, "log without a base", func() bool { c.append(1, "x"); return must(c.store().Survey(t.Context())).Stranded })
		c.awaitWarning("cannot be restored")
		c.wantDamage(before.Position, "gap")

		c.setAway(false)
		last := c.append(1, "x")
		if found := c.awaitBackup(); len(found.Spans) != 2 || found.Spans[0].To.Position != before.Position {
			t.Errorf("the spans are %v", found.Spans)
		}
		c.wantRestored(end, "", last.Position)
		c.wantRestored(firn.PositionPoint(lost.Position), "", lost.Position)
	})
}

// Leaders change while the bucket refuses calls, loses answers, and takes uploads late.
func TestFaultsAndLeaderChanges(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(3)
		seed := testenv.Seed(t)
		random, faults := mathrand.New(mathrand.NewPCG(seed, 0)), mathrand.New(mathrand.NewPCG(seed, 1))
		c.rounds(1)
		var mu sync.Mutex
		c.bucket.SetFault(func(call, _ string) error {
			mu.Lock()
			dice := faults.IntN(24)
			mu.Unlock()
			switch {
			case dice == 0:
				return errAway
			case dice < 4 && call == "put":
				return buckettest.ErrAnswerLost
			case dice == 4:
				time.Sleep(150 * time.Millisecond)
			}
			return nil
		})
		var points []firn.Appended
		for round := range 8 {
			points = append(points, c.append(20, strings.Repeat("x", 2000)))
			if node := random.IntN(3); round%4 == 3 {
				c.stop(node)
				c.append(5, "without a node")
				c.run(node)
			} else {
				_ = c.db.Transfer(t.Context(), fmt.Sprint("n", node+1)) // it may lead already, or lag
			}
			time.Sleep(time.Duration(random.IntN(100)) * time.Millisecond)
		}
		c.setAway(false)
		last := c.append(1, "last")
		if found := c.awaitBackup(); len(found.Spans) != 1 {
			t.Errorf("the backup has gaps: %v", found.Spans)
		}
		c.wantRestored(end, "", last.Position)
		point := points[random.IntN(len(points))].Position
		c.wantRestored(firn.PositionPoint(point), "", point)
	})
}

func TestOthersOnTheSamePrefixAreRefused(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t)
		w.realDisks = true
		first := w.start(1)
		first.rounds(1)
		first.stop(0)
		copied := filepath.Join(t.TempDir(), "copy")
		check(os.CopyFS(copied, os.DirFS(first.configs[0].Dir)))
		first.run(0)
		last := first.rounds(1)[0].Position
		first.stop(0)
		objects := w.names("")

		stranger := first.configs[0]
		stranger.Dir = t.TempDir()
		_, err := server.StartIn(stranger, server.Surroundings{Bucket: w.bucket})
		w.wantError(err, firn.ErrInvalid, "starts no new cluster", "firn restore")
		_, err = restore.Run(t.Context(), restore.Source{Bucket: w.bucket}, restore.Options{To: stranger.Dir})
		check(err)

		w.setAway(true) // until the copy has as many entries as the original
		first.configs[0].Dir, copied = copied, first.configs[0].Dir
		first.run(0)
		first.append(40, "of a copy")
		calls := w.bucket.Calls()
		w.setAway(false)
		testenv.Await(t, "several attempts", func() bool { return w.bucket.Calls() > calls+12 })
		first.awaitWarning("has an error")
		first.stop(0)
		if now := w.names(""); !slices.Equal(now, objects) {
			t.Errorf("the bucket had %v, and has %v", objects, now)
		}

		first.configs[0].Dir = copied
		first.run(0)
		first.wantRestored(end, "", last)
	})
}

func TestRulesOfTheBucketAreChecked(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t)
		w.bucket.SetRules(bucket.Rules{Expiry: "after 7 days"})
		c := w.start(1)
		c.awaitWarning("a setting of the bucket")
		c.rounds(1)
	})
}

func TestALostBaseIsTakenAgain(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		c.rounds(1)
		check(c.bucket.Delete(t.Context(), c.names("")...))
		c.pass(2 * time.Hour)
		last := c.append(1, "x")
		c.awaitBackup()
		c.wantRestored(end, "", last.Position)
	})
}

// holding returns the objects with a text, also compressed.
func (w *world) holding(secret string) (names []string) {
	decoder := must(zstd.NewReader(nil))
	defer decoder.Close()
	for _, name := range w.names("") {
		content := w.content(name)
		if strings.Contains(name, "/log/") {
			content = must(decoder.DecodeAll(content, nil))
		}
		if testenv.HasRemnant(content, secret) {
			names = append(names, name)
		}
	}
	return names
}

func TestPurgedEventsExpire(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		secret := rand.Text()
		c.rounds(1)
		must(c.db.Append(t.Context(), firn.To("person-1", firn.None, firn.Draft{Type: "T", Data: fmt.Appendf(nil, "%q", secret)})))
		c.nextBase()
		must(c.db.Change(t.Context(), "person-1", firn.Any, firn.Tombstone{}))
		must(c.db.Purge(t.Context(), firn.ID{}, nil))
		if found := c.awaitBackup(); len(found.Spans) != 1 || c.holding(secret) == nil {
			t.Fatalf("after the purge the spans are %v, and the text is in %v", found.Spans, c.holding(secret))
		}
		c.pass(24 * time.Hour)
		testenv.Await(t, "a base after the purge", func() bool { return len(c.names("/bases/")) >= 3 })
		c.pass(73 * time.Hour)
		testenv.Await(t, "the expiry", func() bool { return len(c.names("/bases/")) == 1 && c.names("/log/") == nil })
		if names := c.holding(secret); names != nil {
			t.Errorf("the text is still in %v", names)
		}
	})
}

// Without a new base, the backups from before the purge would not expire in time.
func TestFailedDropIsReportedAndGetsABase(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		c.append(1, "x")
		c.awaitBackup()
		before := len(c.names("/bases/"))
		c.bucket.SetFault(func(call, name string) error {
			if call == "put" && strings.Contains(name, "/bases/") {
				return errAway
			}
			return nil
		})
		if must(c.db.PurgeAndDropBackups(t.Context(), firn.ID{}, nil)).Bucket.Dropped {
			t.Fatal("backups were dropped without a new base")
		}
		testenv.Await(t, "the status has the failure", func() bool {
			return slices.ContainsFunc(must(c.db.Status(t.Context(), "")).Tasks, func(s wire.TaskStatus) bool {
				return s.Name == "backup-maintain" && s.Failures > 0
			})
		})
		c.setAway(false)
		testenv.Await(t, "there is a new base", func() bool { return len(c.names("/bases/")) > before })
	})
}
