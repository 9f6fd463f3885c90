//go:build integration

package continuous_test

import (
	"bytes"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/continuous"
	"github.com/firndb/firn/internal/restore"
)

// withErasure returns a cluster that has erased person-2, and the name of that erasure's object.
func (w *world) withErasure() (_ *cluster, _ firn.Erasure, name string) {
	c := w.start(1)
	c.write("person-2", firn.Draft{Type: "T"})
	c.write("person-3", firn.Draft{Type: "T"})
	c.awaitBackup()
	e := c.erase(firn.EraseRequest{Stream: "person-2"})
	c.awaitBackup()
	return c, e, c.names("/erasures/")[0]
}

// withoutChecksum returns an object as Firn 0.4 wrote it.
func withoutChecksum(object []byte) []byte {
	fields, _, _ := bytes.Cut(object, []byte(`,"sha256"`))
	return append(bytes.Clone(fields), "}\n"...)
}

func flipped(object []byte) []byte {
	return bytes.Replace(withoutChecksum(object), []byte("person-2"), []byte("person-3"), 1)
}

func TestALeaderAddsChecksumsOnce(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c, _, name := newWorld(t).withErasure()
		c.stop(0)
		intact := c.content(name)
		c.overwrite(name, bytes.Replace(withoutChecksum(intact), []byte(`"requested":"2`), []byte(`"requested":"3`), 1))
		var isLocked atomic.Bool
		var writes atomic.Int64
		isLocked.Store(true)
		c.bucket.SetFault(func(call, object string) error {
			if call != "put" || object != name {
				return nil
			}
			if writes.Add(1); isLocked.Load() {
				return firn.Errorf(firn.ErrForbidden, "locked")
			}
			return nil
		})
		c.run(0)
		c.rounds(1)
		c.nextCheck()
		if s := c.nextCheck(); s.Trouble+s.Loss != "" || writes.Load() != 1 {
			t.Errorf("after %d attempts in a locked bucket: %+v", writes.Load(), s)
		}
		isLocked.Store(false)
		for range 3 {
			c.pass(time.Hour)
			c.nextCheck()
		}
		if got := c.content(name); !bytes.Equal(got, intact) || writes.Load() != 2 {
			t.Errorf("after %d attempts the object is %s", writes.Load(), got)
		}
	})
}

func TestARestoreRefusesAnErasureThatTheStoreContradicts(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c, e, name := newWorld(t).withErasure()
		c.stop(0)
		c.overwrite(name, flipped(c.content(name)))
		from := restore.Source{Bucket: c.bucket}
		_, _, err := restoreWith(t, from, restore.Options{})
		c.wantError(err, firn.ErrDamaged, "person-2", "person-3", "--skip-erasure "+e.ID.String())
		c.wantError(must(restore.NewPlan(t.Context(), from, restore.Options{To: t.TempDir(), DryRun: true})).Refusal, firn.ErrDamaged)
		for _, o := range []restore.Options{{SkipErasures: []string{e.ID.String()}}, {Erasures: []firn.Erasure{e}}} {
			if _, done, err := restoreWith(t, from, o); err != nil || done.ErasedAgain > 0 {
				t.Errorf("with %+v, %d erasures are made again: %v", o, done.ErasedAgain, err)
			}
		}

		var notes string // this point is before the store's own record
		_, _, err = restoreWith(t, from, restore.Options{At: firn.PositionPoint(1), Notify: func(note string) { notes += note }})
		if err != nil || !strings.Contains(notes, "no checksum protects 1 erasure") {
			t.Errorf("an earlier point: %q, %v", notes, err)
		}
	})
}

func TestAnEarlierHistorysErasureIsCompared(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		old, _, name := newWorld(t).withErasure()
		parent, restored := old.store(), old.startSuccessor()
		old.stopAll()
		restored.rounds(1)
		old.overwrite(name, flipped(old.content(name)))
		if s := restored.nextCheck(); !strings.Contains(s.Trouble, name) {
			t.Errorf("the status is %+v", s)
		}
		for _, history := range []firn.ID{parent.ID, restored.history()} {
			_, _, err := restoreAt(t, old.bucket, history.String(), firn.PositionPoint(2), "")
			old.wantError(err, firn.ErrDamaged, name, "person-2", "person-3")
		}
		old.wantError(removeHistory(t.Context(), must(continuous.Open(t.Context(), old.bucket, parent.ID.String()))), firn.ErrDamaged, name)

		check(old.bucket.Delete(t.Context(), name))
		if s := restored.nextCheck(); s.Trouble != "" {
			t.Errorf("without the object: %+v", s)
		}
		restored.wantWhole()
	})
}

func TestAHandoverAddsNoChecksum(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c, e, name := newWorld(t).withErasure()
		removed := c.store()
		c.stop(0)
		c.overwrite(name, withoutChecksum(c.content(name)))
		heir := must(continuous.Create(t.Context(), c.bucket, removed.Cluster, firn.NewID()))
		check(removeHistory(t.Context(), must(continuous.Open(t.Context(), c.bucket, removed.ID.String()))))
		if got := c.content(heir.ID.String() + "/erasures/" + e.ID.String()); bytes.Contains(got, []byte("sha256")) {
			t.Errorf("the heir has %s", got)
		}
	})
}
