package writer

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/schema"
)

const (
	writerMemoryBytes = 256 << 20
	walBytesMax       = 256 << 20
)

// Rows and positions are committed together, so a commit needs no sync: after a crash the file
// is an earlier, whole one. That needs the syncs of checkpoints, and on macOS fullfsync.
const (
	writerPragmas = `PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA fullfsync = ON; PRAGMA cache_size = -32768;
PRAGMA wal_autocheckpoint = 4096; PRAGMA journal_size_limit = 33554432; ` + waitWhenBusy
	waitWhenBusy = "PRAGMA busy_timeout = 5000"
)

// errAhead says that the file has seen commands which the engine has yet to apply again.
var errAhead = errors.New("the file is ahead of the store")

// errIncomplete says that the node has stopped before the file's first commit, so that it has no rows.
var errIncomplete = fmt.Errorf("%w: it is incomplete", schema.ErrStale)

// openFile opens the file, and creates it if there are views.
func (w *Writer) openFile(ctx context.Context, s engine.Sight) (err error) {
	_, err = os.Stat(filepath.Join(w.files.Dir(), schema.FileName))
	fresh := w.files.Dir() == "" || errors.Is(err, fs.ErrNotExist)
	if fresh && len(w.wanted) == 0 {
		return nil
	}
	if fresh {
		if err := w.removeFile(); err != nil { // a log without its file
			return err
		}
	}
	dir, err := w.files.MakeDir()
	if err != nil {
		return err
	}
	if err := w.files.RemoveLeftovers(); err != nil {
		return err
	}
	w.opened++
	if err := w.connectFile(filepath.Join(dir, schema.FileName), fresh); err != nil {
		return err
	}
	if !fresh {
		err = w.checkFile(ctx, s)
	}
	if err == nil {
		err = w.loadSizes()
	}
	if err == nil {
		err = w.loadBuilds()
	}
	if errors.Is(err, errAhead) {
		w.closeFile()
	} else if err == nil {
		w.trouble, w.reconciled = "", false
	}
	return err
}

func (w *Writer) connectFile(path string, fresh bool) (err error) {
	if w.db, err = w.files.Connect(path, sqlite3.OPEN_READWRITE, writerMemoryBytes); err != nil {
		return err
	}
	if w.path = path; fresh {
		if err := w.db.Exec(enableVacuum); err != nil {
			return err
		}
		if err := w.db.EnableChecksums("main"); err != nil {
			return err
		}
		if err := w.db.InitFile(); err != nil {
			return err
		}
	}
	err = w.db.Exec(writerPragmas)
	if errors.Is(err, sqlite3.ERROR) || errors.Is(err, sqlite3.READONLY) { // a header of a format that SQLite does not know
		err = fmt.Errorf("%w: %w", schema.ErrStale, err)
	}
	return err
}

// checkFile returns an error unless the file was derived from this store.
func (w *Writer) checkFile(ctx context.Context, s engine.Sight) error {
	var format, micros int64
	var history string
	var head firn.Position
	err := w.db.Each(schema.Statement{SQL: "SELECT * FROM _firn_file"}, func(stmt *sqlite3.Stmt) {
		format, history, head, micros = stmt.ColumnInt64(0), stmt.ColumnText(1), firn.Position(stmt.ColumnInt64(2)), stmt.ColumnInt64(3)
	})
	switch {
	case errors.Is(err, sqlite3.ERROR) || err == nil && head == 0:
		return errIncomplete
	case err != nil:
		return err
	case format != definition.FileFormat:
		return fmt.Errorf("%w: another release has written it", schema.ErrStale)
	case head > s.Head():
		caughtUp := w.catchUpBriefly(ctx)
		if now, _ := w.engine.Head(); !caughtUp || now >= head {
			return errAhead
		}
		return fmt.Errorf("%w: it has seen position %d, which the store does not have", schema.ErrStale, head)
	}
	at, err := s.TimeAt(head)
	if err == nil && (history != w.history() || at.UnixMicro() != micros) {
		err = fmt.Errorf("%w: it belongs to another history", schema.ErrStale)
	}
	return err
}

func (w *Writer) catchUpBriefly(ctx context.Context) (caughtUp bool) {
	ctx, cancel := context.WithTimeout(ctx, idlePause/4)
	defer cancel()
	return w.catchUp(ctx) == nil
}

func (w *Writer) history() string {
	_, history := w.engine.Identity()
	return firn.ID(history).String()
}

// loadBuilds continues the builds in the file, each with the definitions that it began with, and drops
// those that it cannot read. It is one transaction, which closing the file rolls back.
func (w *Writer) loadBuilds() error {
	if err := w.db.Exec("BEGIN IMMEDIATE"); err != nil {
		return err
	}
	mayBeOld, err := w.db.MayHaveOldBuilds()
	if err != nil {
		return err
	}
	all, err := w.db.Builds()
	if err != nil {
		return err
	}
	read := map[firn.Position][]schema.View{w.definedAt: w.wanted}
	for _, s := range all {
		if _, done := read[s.DefinedAt]; !done {
			if read[s.DefinedAt], err = w.readDefinitions(s.DefinedAt); err != nil {
				return err
			}
		}
		l := (&schema.Catalog{Views: read[s.DefinedAt]}).Find(s.Name)
		if l == nil || l.Wanted == nil {
			return fmt.Errorf("%w: this release cannot use the definition of the view %s", schema.ErrStale, s.Name)
		}
		if err := w.loadBuild(s, l.Wanted, mayBeOld); err != nil {
			return err
		}
	}
	if mayBeOld {
		if err := w.db.NoteNoOldBuilds(); err != nil {
			return err
		}
	}
	return w.db.Exec("COMMIT")
}

func (w *Writer) loadBuild(s schema.StoredBuild, p *schema.Layout, mayBeOld bool) error {
	usable, err := p.CanContinue(w.db, s.ID, mayBeOld)
	if err != nil {
		return err
	}
	if !usable {
		w.logger.Warn("rebuilding the view", "repair", "view", "view", s.Name, "reason", "an earlier release has stored its rows in another format")
		return w.dropStored(s.ID)
	}
	if p.ID != s.ID {
		p, s.Outdated = p.OnTablesOf(s.ID), true
	}
	if s.Outdated {
		if p, err = dropSearchIndex(w.db, p); err != nil {
			return err
		}
	}
	if err := p.CreateLastValues(w.db); err != nil {
		return err
	}
	b := w.newBuild(p)
	b.Progress, w.builds = s.Progress, append(w.builds, b)
	if !b.NotesTruncations {
		return nil
	}
	return b.findFirstTruncated()
}

func (w *Writer) saveProgress(s engine.Sight) error {
	for _, b := range w.builds {
		if err := w.db.SaveProgress(b.Layout, &b.Progress); err != nil {
			return err
		}
	}
	at, err := s.TimeAt(s.Head())
	if err != nil {
		return err
	}
	return w.db.Run(schema.Statement{SQL: "UPDATE _firn_file SET history = ?, head = ?, time = ?"}, w.history(), s.Head(), at.UnixMicro())
}

// closeFile forgets what was not committed. No reader may have the file open.
func (w *Writer) closeFile() {
	for _, b := range w.builds {
		b.close()
	}
	w.db.Close()
	w.db, w.path, w.builds = nil, "", nil
	w.sizes, w.paused, w.overflows = sizes{}, nil, nil
	w.publish()
}

// removeFile removes the file, with its log and what a rewrite has left.
func (w *Writer) removeFile() (err error) {
	w.readers.Exclusively(func() {
		w.closeFile()
		if dir := w.files.Dir(); dir != "" {
			err = diskfs.Private.RemoveAll(dir)
		}
	})
	return err
}

// Why a sound file is given up.
var (
	errNoRoomToCopy   = errors.New("not enough disk space to copy the views file")
	errNoRoomToDelete = errors.New("not enough disk space to delete an individual view")
	errPurgeWaits     = errors.New("a purge cannot wait for a view that makes no progress")
)

// startOver removes the file, so that all views are built again.
func (w *Writer) startOver(reason error) error {
	if errors.Is(reason, errIncomplete) {
		w.logger.Info("building the views", "reason", reason)
	} else {
		w.logger.Warn("rebuilding the views", "repair", "views", "reason", reason)
	}
	if err := w.removeFile(); err != nil {
		return err
	}
	w.catalogs.Nudge()
	return nil
}

// limitWAL empties SQLite's log once it is large. SQLite does that by itself, except while long
// queries overlap without a pause. Waiting for all queries holds up new ones, so a caller that has asked
// for more time gives way first.
func (w *Writer) limitWAL() error {
	if time.Since(w.walLooked) < idlePause {
		return nil
	}
	w.walLooked = time.Now()
	switch info, _ := os.Stat(w.path + "-wal"); {
	case info == nil || info.Size() <= walBytesMax:
		w.readers.ResumeLongQueries()
		return nil
	case info.Size() <= 2*walBytesMax && w.readers.PauseLongQueries():
		return w.truncateWAL()
	}
	return w.truncateWALAlone()
}

// truncateWALAlone waits for the running queries, and empties the log.
func (w *Writer) truncateWALAlone() (err error) {
	w.readers.Exclusively(func() { _, _, err = w.db.WALCheckpoint("main", sqlite3.CHECKPOINT_TRUNCATE) })
	return err
}

// truncateWAL empties the log, unless a query reads it or the disk has no room for its pages.
func (w *Writer) truncateWAL() error {
	if err := w.db.BusyTimeout(0); err != nil {
		return err
	}
	_, _, err := w.db.WALCheckpoint("main", sqlite3.CHECKPOINT_TRUNCATE)
	if err != nil && !errors.Is(err, sqlite3.BUSY) && !schema.IsFull(err) {
		return err
	}
	return w.db.Exec(waitWhenBusy)
}

// ReportCorruption has the file removed in which a reader has found corruption, unless that was done.
func (w *Writer) ReportCorruption(found *schema.Catalog, corruption error) {
	_ = w.do(context.Background(), func() error { // it fails only if the node stops
		if w.db != nil && w.opened == found.Opened {
			w.failed(corruption)
		}
		return nil
	})
}
