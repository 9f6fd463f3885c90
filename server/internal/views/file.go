package views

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
)

const (
	fileName    = "views.db"
	draftSuffix = ".new" // of its copy during a rewrite

	// fileFormat must be raised when the tables change, or the rows that events give. A file of
	// another format is built again; see also upgrade.go.
	fileFormat = 4

	writerMemoryBytes = 256 << 20
	walBytesMax       = 256 << 20
)

// Rows and positions are committed together, so a commit needs no sync: after a crash the file
// is an earlier, whole one.
const (
	writerPragmas = `PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA cache_size = -32768;
PRAGMA wal_autocheckpoint = 4096; PRAGMA journal_size_limit = 33554432; ` + waitWhenBusy
	waitWhenBusy = "PRAGMA busy_timeout = 5000"

	createFile = `CREATE TABLE _firn_file (format INTEGER, history TEXT, head INTEGER, time INTEGER);
CREATE TABLE _firn_builds (id TEXT PRIMARY KEY, name TEXT, defined_at INTEGER, serving BOOLEAN, position INTEGER, refolds BOOLEAN,
	due INTEGER, rows INTEGER, failed INTEGER, began INTEGER, review_due INTEGER, review_after TEXT,
	partial INTEGER, keyless INTEGER, first_keyless TEXT, outdated BOOLEAN, flat_past BOOLEAN, horizon INTEGER) WITHOUT ROWID`
)

// errAhead says that the file has seen commands which the engine has yet to apply again.
var errAhead = errors.New("the file is ahead of the store")

// openFile opens the file, and creates it if there are views.
func (w *writer) openFile(ctx context.Context, s engine.Sight) (err error) {
	_, err = os.Stat(filepath.Join(w.dir(), fileName))
	fresh := w.dir() == "" || errors.Is(err, fs.ErrNotExist)
	if fresh && len(w.wanted) == 0 {
		return nil
	}
	if fresh {
		if err := w.removeFile(); err != nil { // a log without its file
			return err
		}
	}
	dir, err := w.makeDir()
	if err != nil {
		return err
	}
	if err := os.RemoveAll(filepath.Join(dir, fileName+draftSuffix)); err != nil { // left by a crash
		return err
	}
	w.opened++
	if err := w.connectFile(filepath.Join(dir, fileName), fresh); err != nil {
		return err
	}
	if !fresh {
		if err = w.checkFile(ctx, s); err == nil {
			err = w.loadBuilds()
		}
	}
	if err == nil && w.mayBeOfLaterVersion(ctx) {
		err = errAhead
	}
	if err == nil {
		err = w.loadSizes()
	}
	if errors.Is(err, errAhead) {
		w.closeFile()
	} else if err == nil {
		w.trouble, w.reconciled = "", false
	}
	return err
}

func (w *writer) connectFile(path string, fresh bool) (err error) {
	if w.db, err = connect(path, w.temp, sqlite3.OPEN_READWRITE, writerMemoryBytes); err != nil {
		return err
	}
	if w.path = path; fresh {
		if err := w.db.Exec(enableVacuum); err != nil {
			return err
		}
		if err := w.db.EnableChecksums("main"); err != nil {
			return err
		}
		if err := w.db.Exec(fmt.Sprintf("BEGIN; %s; INSERT INTO _firn_file VALUES (%d, '', 0, 0); %s; COMMIT", createFile, fileFormat, markNoResidue)); err != nil {
			return err
		}
	}
	err = w.db.Exec(writerPragmas)
	if errors.Is(err, sqlite3.ERROR) || errors.Is(err, sqlite3.READONLY) { // a header of a format that SQLite does not know
		err = fmt.Errorf("%w: %w", errStale, err)
	}
	return err
}

// checkFile returns an error unless the file was derived from this store. It converts one of an
// earlier format.
func (w *writer) checkFile(ctx context.Context, s engine.Sight) error {
	var format, micros int64
	var history string
	var head firn.Position
	err := w.db.each(statement{sql: "SELECT * FROM _firn_file"}, func(stmt *sqlite3.Stmt) {
		format, history, head, micros = stmt.ColumnInt64(0), stmt.ColumnText(1), firn.Position(stmt.ColumnInt64(2)), stmt.ColumnInt64(3)
	})
	known := format >= oldestFormat && format <= fileFormat
	switch {
	case errors.Is(err, sqlite3.ERROR) || err == nil && (!known || head == 0):
		return fmt.Errorf("%w: it is incomplete, or of another format", errStale)
	case err != nil:
		return err
	case head > s.Head():
		caughtUp := w.catchUpBriefly(ctx)
		if now, _ := w.Engine.Head(); !caughtUp || now >= head {
			return errAhead
		}
		return fmt.Errorf("%w: it has seen position %d, which the store does not have", errStale, head)
	}
	at, err := s.TimeAt(head)
	if err == nil && (history != w.history() || at.UnixMicro() != micros) {
		err = fmt.Errorf("%w: it is of another history", errStale)
	}
	if err != nil || format == fileFormat {
		return err
	}
	if err := w.upgradeFile(format); err != nil {
		return fmt.Errorf("%w: converting it has failed: %w", errStale, err)
	}
	return nil
}

func (w *writer) catchUpBriefly(ctx context.Context) (caughtUp bool) {
	ctx, cancel := context.WithTimeout(ctx, idlePause/4)
	defer cancel()
	return w.CatchUp(ctx) == nil
}

func (w *writer) history() string {
	_, history := w.Engine.Identity()
	return firn.ID(history).String()
}

// loadBuilds continues the builds in the file, each with the definitions that it began with.
func (w *writer) loadBuilds() error {
	type stored struct {
		id, name  string
		definedAt firn.Position
		progress
	}
	var all []stored
	err := w.db.each(statement{sql: "SELECT * FROM _firn_builds"}, func(stmt *sqlite3.Stmt) {
		all = append(all, stored{stmt.ColumnText(0), stmt.ColumnText(1), firn.Position(stmt.ColumnInt64(2)), progressIn(stmt)})
	})
	read := map[firn.Position][]listed{w.definedAt: w.wanted}
	for i := 0; i < len(all) && err == nil; i++ {
		s := &all[i]
		if _, done := read[s.definedAt]; !done {
			if read[s.definedAt], err = w.readDefinitions(s.definedAt, w.numbers); err != nil {
				break
			}
		}
		l := (&catalog{views: read[s.definedAt]}).find(s.name)
		if l == nil || l.wanted == nil {
			return fmt.Errorf("%w: this release cannot use the definition of the view %s", errStale, s.name)
		}
		p := l.wanted
		if p.id != s.id {
			same, err := w.hasSameRows(s.id, p)
			if err != nil {
				return err
			}
			p, s.outdated = p.onTablesOf(s.id), s.outdated || !same
		}
		if s.outdated {
			if p, err = p.withoutSearch(w.db); err != nil {
				return err
			}
		}
		b := w.newBuild(p)
		b.progress, w.builds = s.progress, append(w.builds, b)
	}
	return err
}

// progressIn reads a row of _firn_builds.
func progressIn(stmt *sqlite3.Stmt) progress {
	return progress{
		serving: stmt.ColumnBool(3), position: firn.Position(stmt.ColumnInt64(4)), refolds: stmt.ColumnBool(5),
		due: stmt.ColumnInt64(6), rows: stmt.ColumnInt64(7), failed: stmt.ColumnInt64(8),
		began: firn.Position(stmt.ColumnInt64(9)), review: review{stmt.ColumnInt64(10), stmt.ColumnText(11)},
		partial: stmt.ColumnInt64(12), keyless: stmt.ColumnInt64(13), firstKeyless: stmt.ColumnText(14), outdated: stmt.ColumnBool(15),
		flatPast: stmt.ColumnBool(16), horizon: firn.Position(stmt.ColumnInt64(17)),
	}
}

func (w *writer) saveProgress(s engine.Sight) error {
	for _, b := range w.builds {
		err := w.db.exec(statement{sql: "REPLACE INTO _firn_builds VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)"},
			b.id, b.Name, b.definedAt, b.serving, b.position-b.deferred, b.refolds, b.due, b.rows, b.failed, b.began, b.review.due, b.review.after,
			b.partial, b.keyless, b.firstKeyless, b.outdated, b.flatPast, b.horizon)
		if err != nil {
			return err
		}
	}
	at, err := s.TimeAt(s.Head())
	if err != nil {
		return err
	}
	return w.db.exec(statement{sql: "UPDATE _firn_file SET history = ?, head = ?, time = ?"}, w.history(), s.Head(), at.UnixMicro())
}

// closeFile forgets what was not committed. No reader may have the file open.
func (w *writer) closeFile() {
	for _, b := range w.builds {
		b.close()
	}
	w.db.close()
	w.db, w.path, w.builds = nil, "", nil
	w.sizes, w.paused, w.overflows = sizes{}, nil, nil
	w.publish()
}

// removeFile removes the file, with its log and what a rewrite has left.
func (w *writer) removeFile() (err error) {
	w.readers.exclusively(func() {
		w.closeFile()
		if dir := w.dir(); dir != "" {
			err = os.RemoveAll(dir)
		}
	})
	return err
}

// Why a sound file is given up.
var (
	errNoRoomToCopy   = errors.New("the disk has no room for a copy of their file")
	errNoRoomToDelete = errors.New("the disk has no room to delete a single view")
	errPurgeWaits     = errors.New("a purge cannot wait for a view that makes no progress")
)

// startOver removes the file, so that all views are built again.
func (w *writer) startOver(reason error) error {
	w.Logger.Warn("the views are built again", "reason", reason)
	if err := w.removeFile(); err != nil {
		return err
	}
	w.nudge()
	return nil
}

// limitWAL empties SQLite's log once it is large. SQLite does that by itself, except while long
// queries overlap without a pause.
func (w *writer) limitWAL() error {
	if time.Since(w.walLooked) < idlePause {
		return nil
	}
	w.walLooked = time.Now()
	if info, _ := os.Stat(w.path + "-wal"); info != nil && info.Size() > walBytesMax {
		return w.truncateWALAlone()
	}
	return nil
}

// truncateWALAlone waits for the running queries, and empties the log.
func (w *writer) truncateWALAlone() (err error) {
	w.readers.exclusively(func() { _, _, err = w.db.WALCheckpoint("main", sqlite3.CHECKPOINT_TRUNCATE) })
	return err
}

// truncateWAL empties the log, unless a query reads it or the disk has no room for its pages.
func (w *writer) truncateWAL() error {
	if err := w.db.BusyTimeout(0); err != nil {
		return err
	}
	_, _, err := w.db.WALCheckpoint("main", sqlite3.CHECKPOINT_TRUNCATE)
	if err != nil && !errors.Is(err, sqlite3.BUSY) && !isFull(err) {
		return err
	}
	return w.db.Exec(waitWhenBusy)
}
