package views

import (
	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/server/internal/views/past"
)

const createPastTables = `
CREATE TABLE #versions (key INTEGER PRIMARY KEY, value BLOB);
CREATE TABLE #texts (key INTEGER PRIMARY KEY, value BLOB);`

// blobAccess is how a build or a query reaches the tables of package past.
type blobAccess struct {
	db        **conn // a purge replaces the writer's connection
	changes   int64  // rows that were written or deleted
	allocated int    // bytes by which the buffers of reads have grown
}

func (a *blobAccess) tables(p *plan) past.Tables {
	table := func(name string) *blobTable {
		return &blobTable{
			blobAccess: a,
			ceiling:    p.statement("SELECT key, value FROM " + name + " WHERE key BETWEEN ? AND ? ORDER BY key LIMIT 1"),
			put:        p.statement("REPLACE INTO " + name + " VALUES (?, ?)"),
			remove:     p.statement("DELETE FROM " + name + " WHERE key BETWEEN ? AND ?"),
		}
	}
	return past.Tables{Blocks: table("#versions"), Texts: table("#texts")}
}

// blobTable is a [past.Table] in SQLite.
type blobTable struct {
	*blobAccess
	ceiling, put, remove statement
}

func (t *blobTable) Ceiling(from, to int64, buf []byte) (key int64, value []byte, err error) {
	value = buf
	err = (*t.db).eachWhile(t.ceiling, func(stmt *sqlite3.Stmt) bool {
		key, value = stmt.ColumnInt64(0), stmt.ColumnBlob(1, buf)
		return false
	}, from, to)
	t.allocated += cap(value) - cap(buf)
	return key, value, err
}

func (t *blobTable) Put(key int64, value []byte) error { return t.change(t.put, key, value) }

func (t *blobTable) Delete(from, to int64) error { return t.change(t.remove, from, to) }

func (t *blobTable) change(s statement, args ...any) error {
	err := (*t.db).exec(s, args...)
	t.changes += (*t.db).Changes()
	return err
}
