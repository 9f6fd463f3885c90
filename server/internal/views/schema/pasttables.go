package schema

import (
	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/server/internal/views/past"
)

const createPastTables = `
CREATE TABLE #versions (key INTEGER PRIMARY KEY, value BLOB);
CREATE TABLE #texts (key INTEGER PRIMARY KEY, value BLOB);`

// BlobAccess is how a build or a query reaches the tables of package past.
type BlobAccess struct {
	DB        **DB  // a purge replaces the writer's connection
	Changes   int64 // rows that were written or deleted
	Allocated int   // bytes by which the buffers of reads have grown
}

// Tables returns the tables that have the history of a build.
func (a *BlobAccess) Tables(l *Layout) past.Tables {
	table := func(name string) *blobTable {
		return &blobTable{
			BlobAccess: a,
			ceiling:    l.Statement("SELECT key, value FROM " + name + " WHERE key BETWEEN ? AND ? ORDER BY key LIMIT 1"),
			put:        l.Statement("REPLACE INTO " + name + " VALUES (?, ?)"),
			remove:     l.Statement("DELETE FROM " + name + " WHERE key BETWEEN ? AND ?"),
		}
	}
	tables := past.Tables{Blocks: table("#versions"), Texts: table("#texts")}
	if l.Additive != nil {
		tables.Nodes, tables.Columns = table("#ledgers"), l.Additive.Columns
	}
	return tables
}

// blobTable is a [past.Table] in SQLite.
type blobTable struct {
	*BlobAccess
	ceiling, put, remove Statement
}

func (t *blobTable) Ceiling(from, to int64, buf []byte) (key int64, value []byte, err error) {
	value = buf
	err = (*t.DB).EachWhile(t.ceiling, func(stmt *sqlite3.Stmt) bool {
		key, value = stmt.ColumnInt64(0), stmt.ColumnBlob(1, buf)
		return false
	}, from, to)
	t.Allocated += cap(value) - cap(buf)
	return key, value, err
}

func (t *blobTable) Put(key int64, value []byte) error { return t.change(t.put, key, value) }

func (t *blobTable) Delete(from, to int64) error { return t.change(t.remove, from, to) }

func (t *blobTable) change(s Statement, args ...any) error {
	err := (*t.DB).Run(s, args...)
	t.Changes += (*t.DB).Changes()
	return err
}
