package engine

import (
	"context"
	"errors"
	"os"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/verify"
	"github.com/firndb/firn/internal/scrub"
)

// Scrub reads everything that the store has on disk, at the given pace and not
// from a cache, and checks it: first each block of each table, then every
// invariant, like [Engine.Verify]. It works on a copy made of hard links, in a
// directory that must not exist yet, and removes the copy at the end. Until
// then, files that the store has rewritten still take space. Damage is in the
// report. The error only says why Scrub could not finish.
func (e *Engine) Scrub(ctx context.Context, dir string, pace scrub.Pace) (report Report, err error) {
	defer func() { err = errors.Join(err, e.store.FS.RemoveAll(dir)) }()
	if err := e.store.FS.RemoveAll(dir); err != nil {
		return Report{}, err
	}
	var tables []Fault
	if err = e.checkpoint(dir); err == nil {
		tables, err = e.scrubCopy(ctx, dir, pace)
	}
	if err == nil {
		report, err = e.scrubKeys(ctx, dir, pace)
	}
	if errors.Is(err, firn.ErrDamaged) {
		tables, err = append(tables, Fault{Invariant: 10, Text: err.Error()}), nil
	}
	report.Faults = append(tables, report.Faults...)
	for i := range report.Faults { // the copy's files are the store's
		report.Faults[i].Text = strings.ReplaceAll(report.Faults[i].Text, dir, e.store.DataDir)
	}
	return report, err
}

// scrubCopy checks every block of every table of a copy.
func (e *Engine) scrubCopy(ctx context.Context, dir string, pace scrub.Pace) (faults []Fault, err error) {
	names, err := e.store.FS.List(dir)
	if err != nil {
		return nil, err
	}
	return e.scrubTables(ctx, dir, names, pace)
}

// scrubOwn checks every block of the tables in use.
func (e *Engine) scrubOwn(ctx context.Context, pace scrub.Pace) (faults []Fault, err error) {
	tables, err := e.store.DB.Tables(pebbledb.TableQuery{})
	if err != nil {
		return nil, err
	}
	return e.scrubTables(ctx, e.store.DataDir, pebbledb.FileNames(tables), pace)
}

func (e *Engine) scrubTables(ctx context.Context, dir string, names []string, pace scrub.Pace) (faults []Fault, err error) {
	err = e.eachDamaged(ctx, dir, names, pace, func(_ int, damage error) error {
		faults = append(faults, Fault{Invariant: 10, Text: damage.Error()})
		return nil
	})
	return faults, err
}

// eachDamaged reads every block of every table among some files from the disk,
// and calls visit with the index of each damaged one. It stops if visit returns
// an error.
func (e *Engine) eachDamaged(ctx context.Context, dir string, names []string, pace scrub.Pace, visit func(i int, damage error) error) error {
	if pace == nil {
		pace = func(int) error { return nil }
	}
	for i, name := range names {
		if err := e.store.Interrupted(ctx); err != nil {
			return err
		}
		err := pebbledb.CheckTable(e.store.FS, dir, name, pace)
		if err == nil || errors.Is(err, os.ErrNotExist) { // a compaction has replaced it, and has read all of it for that
			continue
		}
		if pebbledb.IsCorruption(err) {
			err = visit(i, pebbledb.DamagedTable(e.store.FS.PathJoin(dir, name), err))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// scrubKeys checks every invariant of a copy.
func (e *Engine) scrubKeys(ctx context.Context, dir string, pace scrub.Pace) (report Report, err error) {
	db, err := pebbledb.OpenCopy(scrub.FS(e.store.FS, pace), dir)
	if err != nil {
		return Report{}, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	snapshot := db.NewSnapshot()
	defer snapshot.Close()
	return verify.Store(ctx, snapshot, e.store.ReadOnly, e.store.Interrupted, nil)
}
