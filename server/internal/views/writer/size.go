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
	bytes        map[string]int64 // by the build's id
	unknownBytes int64            // of all builds that an earlier release made, which are not in bytes
	dropped      []string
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

// loadSizes follows loadBuilds.
func (w *Writer) loadSizes() error {
	if err := w.db.Exec(createSizes); err != nil {
		return err
	}
	u, err := usageOf(w.db)
	if err != nil {
		return err
	}
	w.sizes = sizes{bytes: map[string]int64{}, unknownBytes: u.used}
	err = w.db.Each(schema.Statement{SQL: "SELECT id, bytes, dropped FROM _firn_sizes"}, func(stmt *sqlite3.Stmt) {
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
		if _, known := w.sizes.bytes[b.ID]; !known {
			unknown = append(unknown, b.ID)
		}
	}
	if len(unknown) == 1 && len(w.sizes.dropped) == 0 {
		w.sizes.bytes[unknown[0]] = w.sizes.unknownBytes
	}
	return nil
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
	grown = after.used - before.used
	size, known := w.sizes.bytes[id]
	if !known {
		w.sizes.unknownBytes = max(0, w.sizes.unknownBytes+grown)
	} else if grown != 0 {
		err = w.setSize(id, max(after.page, size+grown))
	}
	return grown, err
}

// sizeOf returns the size of a build's tables, or an upper bound.
func (w *Writer) sizeOf(b *build) int64 {
	if size, known := w.sizes.bytes[b.ID]; known {
		return size
	}
	return w.sizes.unknownBytes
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

// viewBytes returns the size of a view's builds; 0 if that of one is not known.
func (w *Writer) viewBytes(l *schema.View) (sum int64) {
	for _, s := range []*schema.Build{l.Serving, l.Next} {
		if s == nil {
			continue
		}
		bytes, known := w.sizes.bytes[s.ID]
		if !known {
			return 0
		}
		sum += bytes
	}
	return sum
}
