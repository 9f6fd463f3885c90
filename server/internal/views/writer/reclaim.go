package writer

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server/internal/cores"
	"github.com/firndb/firn/server/internal/views/schema"
)

// Space goes back to the file system in small steps, between the slices of the builds. A step
// deletes some rows of a dropped build, and moves the file's last pages into the gaps.
//
// DROP TABLE would hold up all views while it reads every page. It would also leave a long list of
// free pages, which an incremental vacuum searches once for each page that it cuts off.
const (
	reclaimStepBytes = 4 << 20 // fewer free bytes stay in the file, for new rows
	reclaimStepLasts = 25 * time.Millisecond
	rowsAtOnce       = 256
	pagesAtOnce      = 64

	// It takes effect in an empty file, and in the copy that VACUUM makes.
	enableVacuum = "PRAGMA auto_vacuum = INCREMENTAL"
)

// retireTables drops the tables of a small build, and leaves those of a large one to reclaim.
func (w *Writer) retireTables(id string) error {
	bytes, known := w.sizes.bytes[id]
	delete(w.sizes.bytes, id)
	if known && bytes < reclaimStepBytes {
		return w.dropTables(id)
	}
	w.sizes.dropped = append(w.sizes.dropped, id)
	return w.db.Run(schema.Statement{SQL: "REPLACE INTO _firn_sizes VALUES (?, 0, true)"}, id)
}

// dropTables drops at once whatever is left of a build.
func (w *Writer) dropTables(id string) error {
	for {
		kind, name, err := nextToDrop(w.db, id)
		if err != nil {
			return err
		}
		if name == "" {
			break
		}
		if err := w.db.Exec("DROP " + kind + " " + schema.Quoted(name)); err != nil {
			return err
		}
	}
	w.sizes.dropped = slices.DeleteFunc(w.sizes.dropped, func(other string) bool { return other == id })
	return w.db.Run(schema.Statement{SQL: "DELETE FROM _firn_sizes WHERE id = ?"}, id)
}

// nextToDrop returns an index or table of a build; "" if it has none. Indexes go first, because
// deleting rows would write all over them.
func nextToDrop(c *schema.DB, id string) (kind, name string, err error) {
	err = c.Each(schema.Statement{SQL: "SELECT type, name FROM sqlite_schema WHERE instr(name, ?) = 1 ORDER BY type, rowid LIMIT 1"},
		func(stmt *sqlite3.Stmt) { kind, name = stmt.ColumnText(0), stmt.ColumnText(1) }, schema.Statement{Build: id, SQL: "#"}.String())
	return kind, name, err
}

// reclaim does a step, and returns how long there is no more to do.
func (w *Writer) reclaim(ctx context.Context, s engine.Sight) (pause time.Duration, _ error) {
	u, err := usageOf(w.db)
	if err != nil {
		return 0, err
	}
	if len(w.sizes.dropped) == 0 && u.free < reclaimStepBytes {
		return idlePause, w.finishReclaiming()
	}
	mode, err := queryInt(w.db, "PRAGMA auto_vacuum")
	if err != nil {
		return 0, err
	}
	vacuums := mode != 0
	room := w.disk.Room()
	if len(w.sizes.dropped) == 0 && !vacuums { // release 0.3 has created the file, and only its copy can shrink
		if w.copyFailed || room < u.used+schema.BuildMarginBytes {
			return idlePause, w.finishReclaiming()
		}
		return idlePause, w.rewriteOrRemove(ctx)
	}
	if len(w.sizes.dropped) == 0 && room+int64(w.disk.Reserve) < 2*reclaimStepBytes {
		return idlePause, w.truncateWAL() // a step that fails costs all rows, which some free pages are not worth
	}
	if room < schema.BuildMarginBytes { // then only one step at a time may be in the WAL
		if err := w.truncateWAL(); err != nil {
			return 0, err
		}
		if w.disk.WALBytes() > reclaimStepBytes {
			return roundPause, w.truncateWALAlone()
		}
	}
	job := w.cores.NewJob(ctx, cores.Options{})
	defer job.End()
	if err := job.Yield(); err != nil {
		return 0, err
	}
	w.shrunk = true
	return 0, w.disk.Borrow(func() error {
		return w.transact(s, func() error {
			if u.free < reclaimStepBytes || !vacuums {
				if err := w.deleteDropped(u); err != nil {
					return err
				}
			}
			return vacuum(w.db, reclaimStepBytes/u.page)
		})
	})
}

// finishReclaiming makes the checkpoint with which the file gets shorter.
func (w *Writer) finishReclaiming() error {
	if !w.shrunk {
		return nil
	}
	err := w.truncateWAL()
	w.shrunk = w.disk.WALBytes() > 0
	return err
}

// deleteDropped removes a part of the first dropped build.
func (w *Writer) deleteDropped(before usage) error {
	id := w.sizes.dropped[0]
	kind, name, err := nextToDrop(w.db, id)
	switch {
	case err != nil:
		return err
	case name == "":
		return w.dropTables(id)
	case kind == "table":
		if empty, err := deleteLastRows(w.db, name, before); err != nil || !empty {
			return err
		}
	}
	return w.db.Exec("DROP " + kind + " " + schema.Quoted(name))
}

// deleteLastRows begins at the end, whose pages are most likely the last of the file.
func deleteLastRows(c *schema.DB, table string, before usage) (empty bool, _ error) {
	var key []string
	err := c.Each(schema.Statement{SQL: "SELECT name FROM pragma_table_info(?) WHERE pk > 0 ORDER BY pk"},
		func(stmt *sqlite3.Stmt) { key = append(key, schema.Quoted(stmt.ColumnText(0))) }, table)
	if err != nil {
		return false, err
	}
	if key == nil {
		key = []string{"rowid"}
	}
	sql := fmt.Sprintf("DELETE FROM %[1]s WHERE (%[2]s) IN (SELECT %[2]s FROM %[1]s ORDER BY %[3]s DESC LIMIT %[4]d)",
		schema.Quoted(table), strings.Join(key, ", "), strings.Join(key, " DESC, "), rowsAtOnce)
	for begun := time.Now(); ; {
		if err := c.Exec(sql); err != nil {
			return false, err
		}
		if c.Changes() < rowsAtOnce {
			return true, nil
		}
		now, err := usageOf(c)
		if err != nil || before.used-now.used >= reclaimStepBytes || time.Since(begun) > reclaimStepLasts {
			return false, err
		}
	}
}

// vacuum cuts up to so many free pages off the file.
func vacuum(c *schema.DB, pages int64) error {
	for begun := time.Now(); pages > 0; pages -= pagesAtOnce {
		if err := c.Exec(fmt.Sprintf("PRAGMA incremental_vacuum(%d)", pagesAtOnce)); err != nil || time.Since(begun) > reclaimStepLasts {
			return err
		}
	}
	return nil
}

// Discard removes the rows of all views, which are then built again. It is the last means to make
// room for the command that deletes a view.
func (w *Writer) Discard(ctx context.Context) error {
	return w.do(ctx, func() error { return w.startOver(errNoRoomToDelete) })
}
