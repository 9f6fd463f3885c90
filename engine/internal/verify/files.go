package verify

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"os"
	"slices"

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

// All checks the tables of a copy, and then every invariant.
func (f Files) All(ctx context.Context, course Course) (Report, error) {
	faults, err := f.tablesLeft(ctx, course)
	if err != nil {
		return Report{Faults: faults}, err
	}
	if len(faults) > 0 {
		course.Reached = nil
	}
	report, err := f.keys(ctx, course)
	report.Faults = append(faults, report.Faults...)
	return report, err
}

// tablesLeft checks tables in the order of their numbers, which a store never uses again. It leaves
// out those that were written after the check began, so that it ends. Their sources were checked
// when they were read, and their keys are checked next.
func (f Files) tablesLeft(ctx context.Context, course Course) (faults []Fault, err error) {
	at := course.From
	if at.stepIndex() >= 0 {
		return nil, nil
	}
	names, err := f.Store.FS.List(f.Dir)
	if err != nil {
		return nil, err
	}
	tables := pebbledb.TablesByNumber(names)
	numbers := slices.Sorted(maps.Keys(tables))
	if at.Step != stepTables && len(numbers) > 0 {
		at = Position{Step: stepTables, LastTable: slices.Max(numbers)}
	}
	for _, number := range numbers {
		if number < at.Done || number > at.LastTable {
			continue
		}
		if at.Done = number; len(faults) == 0 {
			if err := course.reach(at); err != nil {
				return nil, err
			}
		}
		found, err := f.Tables(ctx, []string{tables[number]})
		if err := cmp.Or(ctx.Err(), err); err != nil {
			return faults, err
		}
		faults = append(faults, found...)
	}
	return faults, nil
}

// keys checks every invariant of a copy.
func (f Files) keys(ctx context.Context, course Course) (report Report, err error) {
	db, err := pebbledb.OpenCopy(scrub.FS(f.Store.FS, f.Pace), f.Dir)
	if err != nil {
		return Report{}, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	snapshot := db.NewSnapshot()
	defer snapshot.Close()
	v := &verifier{interrupted: f.Store.Interrupted, db: snapshot, crashed: f.Store.ReadOnly, course: course}
	return v.run(ctx)
}
