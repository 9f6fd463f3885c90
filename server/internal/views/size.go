package views

import (
	"os"
	"path/filepath"

	"github.com/ncruces/go-sqlite3"
)

// SQLite can tell the size of a table only by reading it. But builds write in turns, so each is
// charged the change in the file's used pages during its turn. A dropped build keeps its row until
// its tables are gone.
const createSizes = `CREATE TABLE IF NOT EXISTS _firn_sizes (id TEXT PRIMARY KEY, bytes INTEGER, dropped BOOLEAN) WITHOUT ROWID`

// sizes is the writer's copy of _firn_sizes.
type sizes struct {
	bytes        map[string]int64 // by the build's id
	unknownBytes int64            // of all builds that an earlier release made, which are not in bytes
	dropped      []string
}

// FileBytes returns the size of the files of views in a directory.
func FileBytes(dir string) (bytes uint64) {
	for _, name := range []string{fileName, fileName + "-wal"} {
		if info, err := os.Stat(filepath.Join(dir, name)); err == nil {
			bytes += uint64(info.Size())
		}
	}
	return bytes
}

func (c *conn) number(sql string) (n int64, err error) {
	err = c.each(statement{sql: sql}, func(stmt *sqlite3.Stmt) { n = stmt.ColumnInt64(0) })
	return n, err
}

// usage is how the pages of a file are used, in bytes.
type usage struct{ used, free, page int64 }

// usage includes the open transaction.
func (c *conn) usage() (usage, error) {
	page, err := c.number("PRAGMA page_size")
	if err != nil {
		return usage{}, err
	}
	all, err := c.number("PRAGMA page_count")
	if err != nil {
		return usage{}, err
	}
	free, err := c.number("PRAGMA freelist_count")
	return usage{used: (all - free) * page, free: free * page, page: page}, err
}

// loadSizes follows loadBuilds.
func (w *writer) loadSizes() error {
	if err := w.db.Exec(createSizes); err != nil {
		return err
	}
	u, err := w.db.usage()
	if err != nil {
		return err
	}
	w.sizes = sizes{bytes: map[string]int64{}, unknownBytes: u.used}
	err = w.db.each(statement{sql: "SELECT id, bytes, dropped FROM _firn_sizes"}, func(stmt *sqlite3.Stmt) {
		if id, bytes := stmt.ColumnText(0), stmt.ColumnInt64(1); stmt.ColumnBool(2) {
			w.sizes.dropped = append(w.sizes.dropped, id)
		} else {
			w.sizes.bytes[id], w.sizes.unknownBytes = bytes, max(0, w.sizes.unknownBytes-bytes)
		}
	})
	if err != nil {
		return err
	}
	var unknown []string
	for _, b := range w.builds {
		if _, known := w.sizes.bytes[b.id]; !known {
			unknown = append(unknown, b.id)
		}
	}
	if len(unknown) == 1 && len(w.sizes.dropped) == 0 {
		w.sizes.bytes[unknown[0]] = w.sizes.unknownBytes
	}
	return nil
}

// charge adds to a build's size what some work in a transaction takes or frees.
func (w *writer) charge(id string, work func() error) (grown int64, _ error) {
	before, err := w.db.usage()
	if err != nil {
		return 0, err
	}
	if err := work(); err != nil {
		return 0, err
	}
	after, err := w.db.usage()
	if err != nil {
		return 0, err
	}
	grown = after.used - before.used
	size, known := w.sizes.bytes[id]
	if !known {
		w.sizes.unknownBytes = max(0, w.sizes.unknownBytes+grown)
	} else if grown != 0 {
		err = w.setSize(id, max(after.page, size+grown))
	}
	return grown, err
}

func (w *writer) setSize(id string, bytes int64) error {
	w.sizes.bytes[id] = bytes
	return w.db.exec(statement{sql: "REPLACE INTO _firn_sizes VALUES (?, ?, false)"}, id, bytes)
}

// scaleSizes shares among the builds what a rewrite has saved by filling its pages.
func (w *writer) scaleSizes(before usage) error {
	after, err := w.db.usage()
	if err != nil {
		return err
	}
	if err := w.db.exec(statement{sql: "UPDATE _firn_sizes SET bytes = CAST(bytes * ? AS INTEGER)"}, float64(after.used)/float64(before.used)); err != nil {
		return err
	}
	return w.loadSizes()
}

// viewBytes returns the size of a view's builds; 0 if that of one is not known.
func (w *writer) viewBytes(l *listed) (sum int64) {
	for _, s := range []*status{l.serving, l.next} {
		if s == nil {
			continue
		}
		bytes, known := w.sizes.bytes[s.id]
		if !known {
			return 0
		}
		sum += bytes
	}
	return sum
}
