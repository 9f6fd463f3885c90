package engine

import (
	"cmp"
	"context"

	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/verify"
)

// Report is the result of Verify.
type Report = verify.Report

// Fault is a violated invariant.
type Fault = verify.Fault

// Verify checks every invariant of the store as it is at one moment. The store
// may be used meanwhile. Verify reads the whole store and needs memory for one
// layer. If it finds no fault, it also checks the parts of the files that it
// has not read, for example filters and cached blocks. Faults are in the
// report. The error only says why Verify could not finish. If progress is not
// nil, Verify regularly calls it with the number of events that it has read,
// and of all events. [Engine.Scrub] does the same at a limited pace.
//
// A damaged index file is no fault: it is logged, and built again by UpdateIndexes.
func (e *Engine) Verify(ctx context.Context, progress func(done, total uint64)) (Report, error) {
	report, err := e.verifyStore(ctx, progress)
	if err == nil && len(report.Faults) == 0 {
		err = e.store.IDIndex.Check(ctx, stillWorking(&report, progress))
	}
	return report, err
}

// stillWorking returns a pace that shows the caller that the work continues.
func stillWorking(report *Report, progress func(done, total uint64)) func(int) error {
	return func(int) error {
		if progress != nil {
			progress(report.Events, report.Events)
		}
		return nil
	}
}

func (e *Engine) verifyStore(ctx context.Context, progress func(done, total uint64)) (Report, error) {
	if err := e.store.Enter(); err != nil {
		return Report{}, err
	}
	defer e.store.Leave()
	db, err := e.pin()
	if err != nil {
		return Report{}, err
	}
	report, err := verify.Store(ctx, db, e.store.ReadOnly, e.store.Interrupted, progress)
	err = cmp.Or(err, db.Close())
	if err != nil || len(report.Faults) > 0 {
		return report, err
	}
	tables, err := e.store.DB.Tables(pebbledb.TableQuery{})
	if err == nil {
		files := verify.Files{Store: e.store.Local, Dir: e.store.DataDir, Pace: stillWorking(&report, progress)}
		report.Faults, err = files.Tables(ctx, pebbledb.FileNames(tables))
	}
	return report, err
}

// pin returns a reader of the store at one moment, with exactly the events up to its head.
func (e *Engine) pin() (pebbledb.Reader, error) {
	resume, err := e.store.Writer.Pause(e.store.Writer.SaveAll)
	if err != nil {
		return nil, err
	}
	defer resume()
	return pebbledb.Pin(e.store.DB)
}
