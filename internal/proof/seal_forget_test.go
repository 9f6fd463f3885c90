//go:build integration

package proof

import (
	"bytes"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/firndb/firn"
)

func TestCorruptPointerKeepsNoErasedValue(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(1, 1, "order-1")
	a.seal()
	a.erase("customer:1")
	a.seal()
	withClerk := a.read(firn.EndPoint())[1]
	all, err := a.dir.readFile(saltsFile)
	a.ok(nil, err)
	slots(all).at(2)[slotBytes-1] ^= 1
	a.ok(nil, a.dir.writeFile(saltsFile, all))
	a.wantFailures(a.check(a.db), "unverifiable order-1 0..0")
	a.erase("clerk:1")
	if a.seal(); a.confirms(&withClerk) {
		t.Error("the directory confirms the erased clerk")
	}
}

func TestErasedEventThatIsTruncatedDuringTheSeal(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(1, 1, "order-1")
	a.append(1, 2, "other-1")
	a.seal()
	original := a.read(firn.EndPoint())[1]
	a.erase("customer:1")
	var once sync.Once
	a.ok(a.dir.Seal(t.Context(), changing(a.db, "$$order-1", 0, func(*firn.Event) {
		once.Do(func() { a.change("order-1", firn.Truncate{Before: 1}) })
	}), SealOptions{}))
	if a.confirms(&original) {
		t.Error("the erasure is sealed, and the directory confirms the event")
	}
}

func TestSaltsOfAnInterruptedSealAreDestroyed(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.seal()
	w, err := a.dir.openWriter()
	a.ok(nil, err)
	for range 100 {
		w.salts().appendSalt()
	}
	left := w.salts().appendSalt()
	a.ok(nil, w.salts().sync())
	w.Close()
	a.append(1, 1, "order-1")
	a.seal()
	if all, err := a.dir.readFile(saltsFile); err != nil || bytes.Contains(all, left[:]) {
		t.Errorf("the salt is still there: %v", err)
	}
}

// The mark of an unfinished search may go only when the search is durable.
func TestSaltsAreDestroyedBeforeTheMarkGoes(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(1, 1, "order-1")
	a.seal()
	original, fs := a.read(firn.EndPoint())[1], a.dir.FS.(*vfs.MemFS)
	a.change("order-1", firn.Tombstone{})
	var crashed vfs.FS
	a.dir.FS = errorfs.Wrap(fs, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpRemove && strings.HasSuffix(op.Path, "forgetting") {
			crashed = fs.CrashClone(vfs.CrashCloneCfg{})
		}
		return nil
	}))
	a.seal()
	if a.dir.FS = crashed; crashed == nil || a.confirms(&original) {
		t.Error("no mark was removed, or a loss of power then brings the salt back")
	}
}

func TestSearchForSaltsEndsEarly(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(1, 1, "old-1")
	a.append(2000, 1, "order-1")
	a.append(2, 1, "old-1", "new-1")
	a.seal()
	a.change("old-1", firn.Truncate{Before: 2})
	a.seal()
	a.append(1, 1, "unsealed-1")
	a.change("unsealed-1", firn.Tombstone{})
	a.change("new-1", firn.Tombstone{})
	a.change("old-1", firn.Truncate{Before: 3})
	var bundles atomic.Int64
	a.dir.FS = errorfs.Wrap(a.dir.FS, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpOpen && strings.Contains(op.Path, "entries") {
			bundles.Add(1)
		}
		return nil
	}))
	if a.seal(); bundles.Load() > 2 {
		t.Errorf("it has read %d bundles", bundles.Load())
	}
}

func TestEndlessConflictsEndTheSeal(t *testing.T) {
	t.Parallel()
	a := newAudit(t)
	a.append(1, 1, "order-1")
	a.append(1, 2, "other-1")
	a.seal()
	a.erase("customer:1")
	conflicting := forged{a.db, func(e firn.Event) ([]firn.Event, error) {
		if e.Stream == "order-1" {
			return nil, firn.Errorf(firn.ErrConflict, "read again")
		}
		return []firn.Event{e}, nil
	}}
	if _, err := a.dir.Seal(t.Context(), conflicting, SealOptions{}); !errors.Is(err, firn.ErrConflict) {
		t.Error(err)
	}
}
