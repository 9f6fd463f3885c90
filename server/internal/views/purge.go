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
	// settled waits until all builds are done. One that cannot continue loses its rows instead.
	stuck := false
	settled := func(done func(*status) bool) error {
		if _, err := v.current(ctx); err != nil {
			return err
		}
		_, err := v.await(ctx, func(c *catalog) bool {
			stuck = stuck || slices.ContainsFunc(c.views, func(l listed) bool { return l.trouble != "" })
			return stuck || !slices.ContainsFunc(c.views, func(l listed) bool {
				return c.path == "" || l.serving != nil && !done(l.serving) || l.next != nil && !done(l.next)
			})
		})
		return err
	}
	if err := settled(func(s *status) bool { return s.position >= through }); err != nil {
		return err
	}
	now := v.Now().UnixMicro()
	if err := v.do(ctx, func(w *writer) error { return w.expedite(now) }); err != nil {
		return err
	}
	if err := settled(func(s *status) bool { return !s.refolds && (s.due == 0 || s.due > now) }); err != nil {
		return err
	}
	return v.do(ctx, func(w *writer) error {
		if stuck || w.db == nil {
			return w.removeFile()
		}
		if has, err := w.db.hasResidue(); err == nil && !has {
			return nil
		}
		if !w.HasRoom() {
			return w.removeFile()
		}
		err := guarded(func() error { return w.rewrite(ctx) })
		if err != nil && ctx.Err() == nil {
			w.Logger.Warn("the views are built again", "reason", err)
			return w.removeFile()
		}
		return err
	})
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
		return w.removeFile()
	}
	return nil
}

// rewrite replaces the file with a copy of its rows. Deleted text stays in SQLite's free and
// half-empty pages, even with secure_delete. Waiting for the readers also ends their temporary
// files.
func (w *writer) rewrite(ctx context.Context) error {
	path, draft := w.path, w.path+".new"
	err := w.transact(w.Engine.Sight(w.Now()), func() (err error) {
		for _, b := range w.builds {
			err = errors.Join(err, b.forgetRemovedKeys())
		}
		return err
	})
	if err := errors.Join(err, os.RemoveAll(draft)); err != nil {
		return err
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
		for _, b := range w.builds {
			b.db = w.db
		}
	})
	return err
}
