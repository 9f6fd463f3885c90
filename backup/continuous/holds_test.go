//go:build integration

package continuous_test

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/internal/restore"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
)

// restoreHeld restores a point of a cluster, and leaves its layers archived.
func (c *cluster) restoreHeld(at firn.Point, base string) (dir string, done server.Restored) {
	c.t.Helper()
	dir, done, err := restoreWith(c.t, restore.Source{Bucket: c.bucket, History: c.history().String()}, restore.Options{At: at, Backup: base})
	if err != nil {
		c.t.Fatal(err)
	}
	return dir, done
}

// refuseLayersOf keeps a history from writing objects.
func (w *world) refuseLayersOf(history firn.ID) {
	w.bucket.SetFault(func(call, name string) error {
		if call == "put" && strings.HasPrefix(name, history.String()+"/layers/") {
			return errAway
		}
		return nil
	})
}

func TestARestoredClusterBesideItsParent(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w, ctx := newArchivingWorld(t), t.Context()
		parent, first := w.withArchive(1)
		dir, done := parent.restoreHeld(end, "")
		if done.ArchivedLayers != 2 {
			t.Fatalf("%d layers are left in the archive", done.ArchivedLayers)
		}
		inherited := parent.retire("s-0")
		purged := must(parent.db.PurgeAndDropBackups(ctx, firn.ID{}, nil)).Bucket
		w.wantObjects(inherited, "a restored store needs it")
		if !strings.Contains(purged.NotDropped, done.History.String()) || !slices.Equal(purged.Others, []firn.ID{done.History}) {
			t.Errorf("the purge says %+v", purged)
		}
		w.wantError(removeHistory(ctx, parent.store()), firn.ErrConflict, done.History.String())
		parent.wantState(parent.backedUp(), "")

		w.refuseLayersOf(done.History) // until it has a base that lists its parent's objects
		child := w.start(1, dir)
		early, base := child.backedUp(), child.awaitBackup().Bases[0].Name
		w.setAway(false)
		testenv.Await(t, "the copies", func() bool { return len(child.objects()) >= 2 && child.archiveStatus().Copying == 0 })
		child.nextDay()
		child.nextDay() // so the work of the day before has ended
		if w.names("/holds/") == nil {
			w.endanger("the hold is lifted, although the base %s lists %v", base, inherited)
		}
		child.wantState(early, base)

		_, grandchild := child.restoreHeld(end, base)
		testenv.Await(t, "the child to lift its hold", func() bool {
			child.append(1, "x")
			w.pass(time.Hour)
			return w.names("/holds/"+done.History.String()) == nil
		})
		w.wantError(removeHistory(ctx, parent.store()), firn.ErrConflict, grandchild.History.String())
		w.wantObjects(inherited, "a store that was restored from the child needs it")
		check(continuous.LiftHolds(ctx, w.bucket, grandchild.History, must(continuous.HeldBy(ctx, w.bucket, grandchild.History))))
		w.pass(time.Minute)
		w.awaitDeleted(inherited[0])

		removed := parent.store()
		parent.stopAll()
		check(removeHistory(ctx, removed))
		child.wantState(first, "")
	})
}

func TestAHoldThatComesTooLateFails(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c, _ := newArchivingWorld(t).withArchive(1)
		drop := sync.OnceFunc(func() {
			c.retire("s-0")
			must(c.db.PurgeAndDropBackups(t.Context(), firn.ID{}, nil))
		})
		dropInLastStage := func(stage string) func(_, _ uint64) {
			return func(_, _ uint64) {
				if stage == "verify" {
					drop()
				}
			}
		}
		first := c.names("/layers/")[0]
		done, err := restore.Run(t.Context(), restore.Source{Bucket: c.bucket}, restore.Options{To: t.TempDir(), Progress: dropInLastStage})
		c.wantError(done.LostLayers, firn.ErrDamaged, first)
		if err == nil {
			c.endanger("a store is restored whose objects were deleted before its hold")
		}
		if c.wantError(err, firn.ErrConflict, "restore again"); c.names("/holds/") != nil {
			t.Errorf("%v is left", c.names("/holds/"))
		}
	})
}

func TestARecoveredClusterWritesItsHold(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newArchivingWorld(t)
		w.realDisks = true
		c, first := w.withArchive(3)
		parent := c.store()
		testenv.Await(t, "n1 to have all events", func() bool { return must(c.db.Stats(t.Context(), c.configs[0].Listen.Client)).Head >= first.position })
		c.stopAll()
		recovered := must(server.Recover(c.configs[0].Dir, "n1", c.configs[0].Logger))
		c.refuseLayersOf(recovered.History)
		c.run(0)
		c.dial(c.configs[0].Listen.Client)
		testenv.Await(t, "the hold", func() bool { return slices.Equal(must(parent.Holds(t.Context())), []firn.ID{recovered.History}) })
		c.backedUp()
		c.wantState(first, "")

		removed := c.store()
		c.stopAll()
		if check(removeHistory(t.Context(), removed)); c.names("/holds/") != nil {
			t.Errorf("the removed history has left %v", c.names("/holds/"))
		}
	})
}

func TestRestoreToAPointInTheArchive(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newArchivingWorld(t)
		c := w.start(1)
		point := c.appendLayers(1)
		want := eventsHash(t.Context(), c.db, point)
		c.appendLayers(2)
		c.awaitArchived(3)
		c.backedUp()
		must(c.db.PurgeAndDropBackups(t.Context(), firn.ID{}, nil)) // so a later base is cut back
		dir, done := c.restoreHeld(firn.PositionPoint(point), "")
		if done.Position != point || done.ArchivedLayers != 1 {
			t.Fatalf("restored to %d of %d, with %d archived layers", done.Position, point, done.ArchivedLayers)
		}
		c.wantState(state{point, want}, "")
		child := w.start(1, dir)
		child.appendLayers(1)
		testenv.Await(t, "objects of its own", func() bool { return len(child.objects()) == 2 && child.archiveStatus().Copying == 0 })
		if got := eventsHash(t.Context(), child.db, point); got != want {
			t.Errorf("the restored cluster has %s, want %s", got, want)
		}
	})
}

func TestRestoreErasesAgainInTheArchive(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w, ctx, secret := newArchivingWorld(t), t.Context(), rand.Text()
		c := w.start(1)
		must(c.db.Define(ctx, firn.UpcasterDefinition, "order-personal", []byte(personalRules), firn.None))
		c.write("order-1", placed(78, secret))
		c.write("person-7", firn.Draft{Type: "Registered", Data: fmt.Appendf(nil, "%q", secret)})
		c.appendLayers(2)
		c.awaitArchived(2)
		c.nextBase()
		base := c.awaitBackup().Bases[1].Name
		c.erase(firn.EraseRequest{Subject: "customer:78"})
		c.erase(firn.EraseRequest{Stream: "person-7"})
		c.backedUp()

		local, _, err := restoreAt(t, c.bucket, "", end, base)
		if check(err); holds(t, local, secret) {
			t.Error("the store with all layers holds the text")
		}
		dir, done := c.restoreHeld(end, base)
		if done.ErasedAgain != 2 || done.ArchivedLayers != 2 {
			t.Fatalf("restored %+v", done)
		}
		copied := filepath.Join(t.TempDir(), "copy")
		if check(os.CopyFS(copied, os.DirFS(dir))); holds(t, copied, secret) {
			t.Error("the store with archived layers holds the text")
		}
		w.refuseLayersOf(done.History)
		child := w.start(1, dir)
		for e, err := range child.db.Read(ctx, firn.Query{All: true, System: true, Raw: true}) {
			if check(err); strings.Contains(string(e.Data), secret) {
				t.Errorf("%s has the text", e.Stream)
			}
		}
		w.setAway(false)
		testenv.Await(t, "the copies", func() bool { return len(child.objects()) >= 2 && child.archiveStatus().Copying == 0 })
		if i := slices.IndexFunc(w.holding(secret), func(name string) bool { return strings.HasPrefix(name, done.History.String()) }); i >= 0 {
			t.Errorf("the text is in %s", w.holding(secret)[i])
		}
		testenv.Await(t, "the cache to lose the parent's pages", func() bool {
			pages := must(filepath.Glob(filepath.Join(dir, "engine", "archive-cache", "*")))
			return !slices.ContainsFunc(pages, func(page string) bool {
				content, _ := os.ReadFile(page) // it may be removed meanwhile
				return testenv.HasRemnant(content, secret)
			})
		})
	})
}
