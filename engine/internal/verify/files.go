package verify

import (
	"context"
	"errors"
	"os"

	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/store"
	"github.com/firndb/firn/internal/scrub"
)

// Files checks what is on disk, past all caches.
type Files struct {
	Store *store.Local
	Dir   string     // the store's own, or that of a copy
	Pace  scrub.Pace // EachDamaged and Tables also take nil
}

// Tables returns a fault for each damaged table among some files.
func (f Files) Tables(ctx context.Context, names []string) (faults []Fault, err error) {
	err = f.EachDamaged(ctx, names, func(_ int, damage error) error {
		faults = append(faults, Fault{Invariant: 10, Text: damage.Error()})
		return nil
	})
	return faults, err
}

// EachDamaged reads every block of every table among some files from the disk,
// and calls visit with the index of each damaged one. It stops if visit returns
// an error.
func (f Files) EachDamaged(ctx context.Context, names []string, visit func(i int, damage error) error) error {
	if f.Pace == nil {
		f.Pace = func(int) error { return nil }
	}
	for i, name := range names {
		if err := f.Store.Interrupted(ctx); err != nil {
			return err
		}
		err := pebbledb.CheckTable(f.Store.FS, f.Dir, name, f.Pace)
		if err == nil || errors.Is(err, os.ErrNotExist) { // a compaction has replaced it, and has read all of it for that
			continue
		}
		if pebbledb.IsCorruption(err) {
			err = visit(i, pebbledb.DamagedTable(f.Store.FS.PathJoin(f.Dir, name), err))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Keys checks every invariant of a copy.
func (f Files) Keys(ctx context.Context) (report Report, err error) {
	db, err := pebbledb.OpenCopy(scrub.FS(f.Store.FS, f.Pace), f.Dir)
	if err != nil {
		return Report{}, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	snapshot := db.NewSnapshot()
	defer snapshot.Close()
	return Store(ctx, snapshot, f.Store.ReadOnly, f.Store.Interrupted, nil)
}
