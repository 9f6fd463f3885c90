package views

import (
	"context"
	"errors"
	"os"
	"slices"

	"github.com/firndb/firn"
)

// Purge returns once no file of the views holds anything of the events that were scavenged or
// erased at or before a position, which the engine must have applied.
func (v *Views) Purge(ctx context.Context, through firn.Position) error {
	if err := v.settle(ctx, func(s *status) bool { return s.position >= through }); err != nil {
		return err
	}
	now := v.Now().UnixMicro()
	if err := v.do(ctx, func(w *writer) error { return w.expedite(now) }); err != nil {
		return err
	}
	if err := v.settle(ctx, func(s *status) bool { return !s.refolds && (s.due == 0 || s.due > now) }); err != nil {
		return err
	}
	return v.do(ctx, func(w *writer) error {
		if w.db == nil {
			return w.removeFile()
		}
		if has, err := w.db.hasResidue(); err == nil && !has {
			return nil
		}
		return w.rewriteOrRemove(ctx)
	})
}

// settle waits until all builds are done. One that cannot continue loses its rows instead.
func (v *Views) settle(ctx context.Context, done func(*status) bool) error {
	if _, err := v.current(ctx); err != nil {
		return err
	}
	var stuck []string
	c, err := v.await(ctx, func(c *catalog) bool {
		stuck = nil
		for _, l := range c.views {
			if c.path == "" && l.trouble == "" { // the file is about to be opened
				return false
			}
			for _, s := range []*status{l.serving, l.next} {
				switch {
				case s == nil || done(s):
				case s.stuck:
					stuck = append(stuck, s.id)
				default:
					return false
				}
			}
		}
		return true
	})
	if err != nil || len(c.views) == 0 {
		return err
	}
	return v.do(ctx, func(w *writer) error {
		if c.path == "" || w.db == nil {
			return w.startOver(errPurgeWaits)
		}
		return w.restartBuilds(stuck)
	})
}

// restartBuilds drops some builds. The next round begins them again.
func (w *writer) restartBuilds(ids []string) error {
	for _, b := range slices.Clone(w.builds) {
		if !slices.Contains(ids, b.id) {
			continue
		}
		w.Logger.Warn("the view is built again", "view", b.Name, "reason", errPurgeWaits)
		w.reconciled = false
		w.opened++ // the new build has the same id, and counts its changes from zero
		err := w.temp.disk.borrow(func() error {
			return w.transact(w.Engine.Sight(w.Now()), func() error { return w.drop(b) })
		})
		if err != nil {
			return w.startOver(err)
		}
	}
	return nil
}

func (w *writer) rewriteOrRemove(ctx context.Context) error {
	err := guarded(func() error { return w.rewrite(ctx) })
	if err != nil && ctx.Err() == nil {
		return w.startOver(err)
	}
	return err
}

// expedite makes all limits due by a time. The leader may have scavenged by another clock.
func (w *writer) expedite(by int64) error {
	if w.db == nil {
		return nil
	}
	err := w.transact(w.Engine.Sight(w.Now()), func() (err error) {
		for _, b := range w.builds {
			err = errors.Join(err, b.expedite(by))
		}
		return err
	})
	if err != nil {
		return w.startOver(err)
	}
	return nil
}

// rewrite replaces the file with a copy of its rows. Deleted text stays in SQLite's free and
// half-empty pages, even with secure_delete. Waiting for the readers also ends their temporary
// files.
func (w *writer) rewrite(ctx context.Context) error {
	path, draft := w.path, w.path+draftSuffix
	err := w.transact(w.Engine.Sight(w.Now()), func() (err error) {
		for _, b := range w.builds {
			err = errors.Join(err, b.forgetRemovedKeys())
		}
		for err == nil && len(w.sizes.dropped) > 0 {
			err = w.dropTables(w.sizes.dropped[0])
		}
		return err
	})
	if err := errors.Join(err, os.RemoveAll(draft)); err != nil {
		return err
	}
	if err := w.db.Exec(enableVacuum); err != nil {
		return err
	}
	if err := w.truncateWAL(); err != nil {
		return err
	}
	before, err := w.db.usage()
	if err != nil {
		return err
	}
	if w.temp.disk.admit(before.used, writeMarginBytes) != nil {
		return errNoRoomToCopy
	}
	old := w.db.SetInterrupt(ctx)
	err = w.db.exec(statement{sql: "VACUUM INTO ?"}, draft)
	if w.db.SetInterrupt(old); err != nil {
		return errors.Join(err, os.RemoveAll(draft))
	}
	w.readers.exclusively(func() {
		w.db.close()
		w.db = nil
		err = errors.Join(os.RemoveAll(path+"-wal"), os.RemoveAll(path+"-shm"))
		if err == nil {
			err = os.Rename(draft, path)
		}
		if err == nil {
			err = w.connectFile(path, false) // which syncs the file, and its directory with the new log
		}
		if err == nil {
			err = w.db.Exec(markNoResidue)
		}
		if err == nil {
			err = w.scaleSizes(before)
		}
		for _, b := range w.builds {
			b.db = w.db
		}
	})
	return err
}
