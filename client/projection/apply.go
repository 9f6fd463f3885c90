package projection

import (
	"context"
	"database/sql"
	"time"

	"github.com/firndb/firn"
)

// apply applies items and moves the checkpoint in one transaction. It returns
// how many items it applied: all, unless that takes longer than
// Options.BatchTime.
//
// It moves the checkpoint first. The condition of that update (the set still
// belongs to this run, and the checkpoint is where this run left it) decides
// whether the run may continue, before a handler has changed anything. The row
// then stays locked until the end of the transaction.
func (f *feed) apply(ctx context.Context, items []item) (done int, err error) {
	began, from, upTo, st := time.Now(), f.set.position, f.ahead, f.stamp
	if n := len(items); n > 0 {
		upTo, st = items[n-1].upTo(), items[n-1].stamp()
	}
	tx, err := f.db.BeginTx(ctx, nil)
	if err != nil {
		return 0, err
	}
	defer tx.Rollback() // does nothing after a commit
	if err := f.advance(ctx, tx, from, upTo, st); err != nil {
		return 0, err
	}
	if f.database() == postgres {
		if err := refuseHiddenRows(ctx, tx, f.set); err != nil {
			return 0, err
		}
	}
	if err := f.forViewsOfSQLite(ctx, tx, hideView); err != nil {
		return 0, err
	}
	t := newTx(tx, f.database(), f.guarded, f.set.number, f.set.tables)
	guarded := false
	for i := range items {
		if failed, err := f.handle(ctx, t, &items[i]); failed != nil {
			failed.index = i
			return 0, failed
		} else if err != nil {
			return 0, err
		}
		if t.failures > 0 && f.database() == postgres {
			if !f.guarded {
				return 0, errPassedOver
			}
			guarded = true
		}
		done = i + 1
		if done < len(items) && items[i].end && time.Since(began) > f.o.BatchTime {
			planned := upTo
			upTo = items[i].upTo()
			if err := f.advance(ctx, tx, planned, upTo, items[i].stamp()); err != nil {
				return 0, err
			}
			break
		}
	}
	if f.set.state == building && f.database() == postgres {
		if err := refuseUsedViews(ctx, tx, f.set.tables); err != nil {
			return 0, err
		}
	}
	if err := f.forViewsOfSQLite(ctx, tx, unhideView); err != nil {
		return 0, err
	}
	if err := tx.Commit(); err != nil {
		return 0, err // if it was committed after all, the next try finds that the checkpoint has moved, and the run starts again
	}
	f.set.position, f.saved, f.guarded = upTo, time.Now(), guarded
	return done, nil
}

// advance moves the checkpoint. It returns errMoved if the set no longer
// belongs to this run, or the checkpoint is not where this run left it.
func (f *feed) advance(ctx context.Context, tx *sql.Tx, from, upTo firn.Position, st stamp) error {
	mine, err := update(ctx, tx, advanceSet, int64(upTo), f.set.history.String(), f.p.Name, f.set.number, f.set.state, f.run.String(), int64(from))
	if err != nil {
		return err
	}
	if !mine {
		return errMoved
	}
	if from == 0 {
		if err := f.start.save(ctx, tx, f.set.startRow(), 0); err != nil {
			return err
		}
	}
	return st.save(ctx, tx, f.set, upTo)
}

// handle calls the handler of an item, or sets the item aside. It returns an
// itemError only if the handler failed.
func (f *feed) handle(ctx context.Context, t *Tx, it *item) (*itemError, error) {
	at := it.position()
	if err := f.givenUp[at]; err != nil {
		return nil, f.setAside(ctx, t, it, err)
	}
	info := Info{Replaying: at <= f.head, Run: f.run, Set: f.set.number, Attempt: f.failures[at] + 1}
	why, err := t.call(ctx, func() error {
		if it.mark == nil {
			if handle := f.p.handler(&it.event); handle != nil {
				return handle(ctx, t, it.event, info)
			}
		} else if it.mark.Kind == firn.LifeMark && f.p.OnLife != nil {
			return f.p.OnLife(ctx, t, *it.mark, info)
		} else if it.mark.Kind == firn.ErasureMark && f.p.OnErasure != nil {
			return f.p.OnErasure(ctx, t, *it.mark, info)
		}
		return nil
	})
	if err != nil {
		return &itemError{err: err, blame: why}, nil
	}
	return nil, nil
}
