package writer

import (
	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/server/internal/views/schema"
)

// SQLite can tell the size of a table only by reading it. But builds write in turns, so each is
// charged the change in the file's used pages during its turn. A dropped build keeps its row until
// its tables are gone.
const createSizes = `CREATE TABLE IF NOT EXISTS _firn_sizes (id TEXT PRIMARY KEY, bytes INTEGER, dropped BOOLEAN) WITHOUT ROWID`

// sizes is the writer's copy of _firn_sizes.
type sizes struct {
	bytes   map[string]int64 // by the build's id
	dropped []string
}

func queryInt(c *schema.DB, sql string) (n int64, err error) {
	err = c.Each(schema.Statement{SQL: sql}, func(stmt *sqlite3.Stmt) { n = stmt.ColumnInt64(0) })
	return n, err
}

// usage is how the pages of a file are used, in bytes.
type usage struct{ used, free, page int64 }

// usageOf includes the open transaction.
func usageOf(c *schema.DB) (usage, error) {
	page, err := queryInt(c, "PRAGMA page_size")
	if err != nil {
		return usage{}, err
	}
	all, err := queryInt(c, "PRAGMA page_count")
	if err != nil {
		return usage{}, err
	}
	free, err := queryInt(c, "PRAGMA freelist_count")
	return usage{used: (all - free) * page, free: free * page, page: page}, err
}

func (w *Writer) loadSizes() error {
	if err := w.db.Exec(createSizes); err != nil {
		return err
	}
	w.sizes = sizes{bytes: map[string]int64{}}
	return w.db.Each(schema.Statement{SQL: "SELECT id, bytes, dropped FROM _firn_sizes"}, func(stmt *sqlite3.Stmt) {
		if id := stmt.ColumnText(0); stmt.ColumnBool(2) {
			w.sizes.dropped = append(w.sizes.dropped, id)
		} else {
			w.sizes.bytes[id] = stmt.ColumnInt64(1)
		}
	})
}

// charge adds to a build's size what some work in a transaction takes or frees.
func (w *Writer) charge(id string, work func() error) (grown int64, _ error) {
	before, err := usageOf(w.db)
	if err != nil {
		return 0, err
	}
	if err := work(); err != nil {
		return 0, err
	}
	after, err := usageOf(w.db)
	if err != nil {
		return 0, err
	}
	if grown = after.used - before.used; grown != 0 {
		err = w.setSize(id, max(after.page, w.sizes.bytes[id]+grown))
	}
	return grown, err
}

func (w *Writer) setSize(id string, bytes int64) error {
	w.sizes.bytes[id] = bytes
	return w.db.Run(schema.Statement{SQL: "REPLACE INTO _firn_sizes VALUES (?, ?, false)"}, id, bytes)
}

// scaleSizes shares among the builds what a rewrite has saved by filling its pages.
func (w *Writer) scaleSizes(before usage) error {
	after, err := usageOf(w.db)
	if err != nil {
		return err
	}
	if err := w.db.Run(schema.Statement{SQL: "UPDATE _firn_sizes SET bytes = CAST(bytes * ? AS INTEGER)"}, float64(after.used)/float64(before.used)); err != nil {
		return err
	}
	return w.loadSizes()
}
