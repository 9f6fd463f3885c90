package writer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/server/internal/views/schema"
)

// Purge returns once no file of the views holds anything of the events that were scavenged or
// erased at or before a position, which the engine must have applied.
func (w *Writer) Purge(ctx context.Context, through firn.Position) error {
	if err := w.settle(ctx, func(s *schema.Build) bool { return s.Position >= through }); err != nil {
		return err
	}
	now := w.now().UnixMicro()
	if err := w.do(ctx, func() error { return w.expedite(now) }); err != nil {
		return err
	}
	if err := w.settle(ctx, func(s *schema.Build) bool { return !s.Refolds && (s.Due == 0 || s.Due > now) }); err != nil {
		return err
	}
	return w.do(ctx, func() error {
		if w.db == nil {
			return w.removeFile()
		}
		if has, err := w.db.HasResidue(); err == nil && !has {
			return nil
		}
		return w.rewriteOrRemove(ctx)
	})
}

// settle waits until all builds are done. One that cannot continue loses its rows instead.
func (w *Writer) settle(ctx context.Context, done func(*schema.Build) bool) error {
	if _, err := w.catalogs.AwaitDefinitions(ctx, w.engine.Sight(time.Time{}).DefinedAt()); err != nil {
		return err
	}
	var stuck []string
	c, err := w.catalogs.Await(ctx, func(c *schema.Catalog) bool {
		stuck = nil
		for _, l := range c.Views {
			if c.Path == "" && l.Trouble == "" { // the file is about to be opened
				return false
			}
			for _, s := range []*schema.Build{l.Serving, l.Next} {
				switch {
				case s == nil || done(s):
				case s.Stuck:
					stuck = append(stuck, s.ID)
				default:
					return false
				}
			}
		}
		return true
	})
	if err != nil || len(c.Views) == 0 {
		return err
	}
	return w.do(ctx, func() error {
		if c.Path == "" || w.db == nil {
			return w.startOver(errPurgeWaits)
		}
		return w.restartBuilds(stuck)
	})
}

// restartBuilds drops some builds. The next round begins them again.
func (w *Writer) restartBuilds(ids []string) error {
	for _, b := range slices.Clone(w.builds) {
		if !slices.Contains(ids, b.ID) {
			continue
		}
		w.logger.Warn("rebuilding the view", "repair", "view", "view", b.Name, "reason", errPurgeWaits)
		w.reconciled = false
		w.opened++ // the new build has the same id, and counts its changes from zero
		err := w.disk.Borrow(func() error {
			return w.transact(w.engine.Sight(w.now()), func() error { return w.drop(b) })
		})
		if err != nil {
			return w.startOver(err)
		}
	}
	return nil
}

// errBadCopy says that a rewrite has failed, and has left the file intact and open.
var errBadCopy = errors.New("copying the views file failed")

// rewriteOrRemove keeps an intact file after one bad copy, and fails. After two in a row it removes
// the file, because erased text must not outlive a lasting fault.
func (w *Writer) rewriteOrRemove(ctx context.Context) error {
	err := schema.Guarded(func() error { return w.rewrite(ctx) })
	if err != nil && ctx.Err() != nil {
		return err
	}
	if w.copyFailed = errors.Is(err, errBadCopy) && !w.copyFailed; err == nil || w.copyFailed {
		return err
	}
	return w.startOver(err)
}

// expedite makes all limits due by a time. The leader may have scavenged by another clock.
func (w *Writer) expedite(by int64) error {
	if w.db == nil {
		return nil
	}
	err := w.transact(w.engine.Sight(w.now()), func() (err error) {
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
func (w *Writer) rewrite(ctx context.Context) error {
	path, draft := w.path, w.path+schema.DraftSuffix
	err := w.transact(w.engine.Sight(w.now()), func() (err error) {
		for _, b := range w.builds {
			err = errors.Join(err, b.forgetRemovedKeys())
		}
		for err == nil && len(w.sizes.dropped) > 0 {
			err = w.dropTables(w.sizes.dropped[0])
		}
		return err
	})
	if err := errors.Join(err, diskfs.Private.RemoveAll(draft)); err != nil {
		return err
	}
	if err := w.db.Exec(enableVacuum); err != nil {
		return err
	}
	if err := w.truncateWAL(); err != nil {
		return err
	}
	before, err := usageOf(w.db)
	if err != nil {
		return err
	}
	if w.disk.Admit(before.used, schema.WriteMarginBytes) != nil {
		return errNoRoomToCopy
	}
	if err := w.copyTo(ctx, draft); err != nil {
		return errors.Join(err, diskfs.Private.RemoveAll(draft))
	}
	w.readers.Exclusively(func() {
		w.db.Close()
		w.db = nil
		err = errors.Join(diskfs.Private.RemoveAll(path+"-wal"), diskfs.Private.RemoveAll(path+"-shm"))
		if err == nil {
			err = diskfs.Private.Rename(draft, path)
		}
		if err == nil {
			err = w.connectFile(path, false) // which syncs the file, and its directory with the new log
		}
		if err == nil {
			err = w.db.ClearResidue()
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

// copyTo writes a copy of the file, and reads every page of it back.
func (w *Writer) copyTo(ctx context.Context, draft string) error {
	old := w.db.SetInterrupt(ctx)
	err := w.db.Run(schema.Statement{SQL: "VACUUM INTO ?"}, draft)
	w.db.SetInterrupt(old)
	if schema.IsFull(err) || schema.NeedsNewFile(err) {
		return err
	}
	if err == nil {
		err = schema.Guarded(func() error { return w.checkCopy(ctx, draft) })
	}
	if err != nil {
		return fmt.Errorf("%w: %s", errBadCopy, err.Error()) // not wrapped, or it would pass for corruption of the file
	}
	return nil
}

func (w *Writer) checkCopy(ctx context.Context, draft string) error {
	db, err := w.files.Connect(draft, sqlite3.OPEN_READONLY, writerMemoryBytes)
	if err != nil {
		return err
	}
	defer db.Close()
	db.SetInterrupt(ctx)
	fault, err := db.QuickCheck()
	if fault != "" {
		return errors.New(fault)
	}
	return err
}
