//go:build integration

package continuous_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket/buckettest"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
)

func TestRetiredObjectsExpireWithTheirBackups(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c, first := newArchivingWorld(t).withArchive(1)
		c.restart(0, func(a *server.Archive) { a.AboveBytes = 0 }) // which does not end rewriting
		replaced := c.retire("s-0")
		for range 2 {
			c.nextDay()
			c.wantObjects(replaced, "the log after the oldest base leads to it")
		}
		c.wantState(first, "")
		c.nextDay()
		c.nextDay()
		c.awaitDeleted(replaced...)
		c.wantState(c.backedUp(), "")
	})
}

func TestSwitchingOffKeepsWhatABaseLists(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c, _ := newArchivingWorld(t).withArchive(1)
		objects := c.objects()
		var asked atomic.Bool
		c.bucket.SetFault(func(call, name string) error {
			if call == "get" && name == objects[0] {
				asked.Store(true)
				return errAway
			}
			return nil
		})
		c.stop(0)
		check(c.disks[0].RemoveAll(filepath.Join(c.configs[0].Dir, "engine", "archive-cache"))) // it may have the layer
		c.restart(0, func(a *server.Archive) { a.AboveBytes, a.Off = 0, true })
		testenv.Await(t, "the first layer to be asked for", asked.Load)
		c.nextBase() // a base after the objects were retired, which still needs one
		c.setAway(false)
		testenv.Await(t, "the layers to be back", func() bool { return c.dropped() == 0 })
		local, base := c.backedUp(), c.awaitBackup().Bases[1].Name
		for range 3 {
			c.nextDay()
		}
		testenv.Await(t, "the first base to expire", func() bool { return c.awaitBackup().Bases[0].Name == base })
		c.awaitDeleted(objects[1])
		c.wantObjects(objects[:1], "a base lists it")
		c.wantState(local, base)
		c.nextDay()
		c.awaitDeleted(objects...)
		c.wantState(local, "")
	})
}

func TestSweepsSpareWhatMayBeAccepted(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c, _ := newArchivingWorld(t).withArchive(1)
		before, checked, release := c.objects(), make(chan struct{}), make(chan struct{})
		var uploaded, waited atomic.Bool
		c.bucket.SetFault(func(call, name string) error {
			if call == "put" && strings.Contains(name, "/layers/0000000002") {
				uploaded.Store(true)
			}
			if call == "get" && name == before[1] && uploaded.Load() && !waited.Swap(true) { // the last call before the proposal
				close(checked)
				select {
				case <-release:
				case <-t.Context().Done():
				}
			}
			return nil
		})
		c.append(40, "x")
		<-checked
		uploads := append(c.objects(), c.stray(1000))
		c.nextDay()
		c.wantObjects(uploads, "this leader or a later one may propose it")
		close(release)
		c.awaitArchived(3)
		c.wantState(c.backedUp(), "")
	})
}

func TestALostObjectIsReported(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c, _ := newArchivingWorld(t).withArchive(1)
		lost := c.objects()[0]
		content := c.content(lost)
		check(c.bucket.Delete(t.Context(), lost))
		c.nextDay()
		c.awaitArchiveTrouble(lost, func() []string { return nil })
		check(c.bucket.Put(t.Context(), lost, strings.NewReader(string(content)), int64(len(content))))
		testenv.Await(t, "the warning to end", func() bool { c.pass(time.Second); return c.archiveStatus().Trouble == "" })
	})
}

func TestDroppingBackupsLeavesNoErasedValueInTheArchive(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c, ctx, secret := newArchivingWorld(t).start(1), t.Context(), rand.Text()
		c.write("person-1", firn.Draft{Type: "T", Data: fmt.Appendf(nil, "%q", secret)})
		var lost atomic.Bool
		c.bucket.SetFault(func(call, name string) error { // an upload that is neither accepted nor deleted
			switch isLayer := strings.Contains(name, "/layers/"); {
			case isLayer && call == "put" && !lost.Swap(true):
				return buckettest.ErrAnswerLost
			case isLayer && call == "delete":
				return errAway
			}
			return nil
		})
		c.appendLayers(2)
		c.awaitArchived(2)
		holding := slices.DeleteFunc(c.holding(secret), func(name string) bool { return !strings.Contains(name, "/layers/") })
		if len(holding) != 2 {
			t.Fatalf("before the erasure the text is in %v", holding)
		}
		c.erase(firn.EraseRequest{Stream: "person-1"})
		c.setAway(false)
		if purged := must(c.db.PurgeAndDropBackups(ctx, firn.ID{}, nil)); !purged.Bucket.Dropped {
			t.Fatal(purged.Bucket.NotDropped)
		}
		if names := c.holding(secret); names != nil {
			t.Errorf("the text is still in %v", names)
		}
		c.wantState(c.backedUp(), "")
	})
}

func TestNothingIsCollectedBesideABase(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c, _ := newArchivingWorld(t).withArchive(1)
		uploading, finish := context.WithCancel(t.Context())
		defer finish()
		var hangs atomic.Bool
		c.bucket.SetFault(func(call, name string) error {
			if call == "put" && strings.Contains(name, "/bases/") {
				hangs.Store(true)
				<-uploading.Done()
			}
			return nil
		})
		c.pass(25 * time.Hour)
		testenv.Await(t, "a base", hangs.Load)
		stray := c.stray(1)
		c.pass(25 * time.Hour)
		time.Sleep(time.Second)
		c.wantObjects([]string{stray}, "a base is being taken")
		finish()
		c.awaitDeleted(stray)
	})
}
