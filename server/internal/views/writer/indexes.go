package writer

import (
	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/server/internal/views/schema"
)

// An index is in another order than its table, so a sorted pass creates the indexes as late as it can.
// But SQLite does that in one statement, which holds up all views, and must not run out of room. So a
// build that outgrows these bounds creates them at once, and maintains them from then on.
const unindexedRowsMax = 1 << 20

func (b *build) mayLackIndexes() bool {
	const copies = 3 // of an index: in SQLite's sorter, the WAL and the file
	room := min(b.tempBytesMax, b.spareBytes/int64(max(1, len(b.Indexes))))
	return b.Rows+b.Failed < unindexedRowsMax && copies*b.sizeBytes < room
}

// dropIndexes drops the indexes that the pass would write to. It reads none of them.
func (b *build) dropIndexes() error {
	if !b.mayLackIndexes() {
		return nil
	}
	drop := ""
	find := b.Statement("SELECT name, sql FROM sqlite_schema WHERE type = 'index' AND tbl_name IN ('#rows', '#cuts', '#partials', '#failures') ORDER BY rowid")
	err := b.db.Each(find, func(stmt *sqlite3.Stmt) {
		drop += "DROP INDEX " + schema.Quoted(stmt.ColumnText(0)) + ";"
		b.pass.indexes = append(b.pass.indexes, stmt.ColumnText(1))
	})
	if err != nil {
		return err
	}
	return b.db.Exec(drop)
}

func (b *build) createNextIndex() error {
	b.sorting.OnStage("index")
	create := b.pass.indexes[0]
	b.pass.indexes = b.pass.indexes[1:]
	return b.db.Exec(create)
}
