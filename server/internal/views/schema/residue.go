package schema

import "github.com/ncruces/go-sqlite3"

// A file has residue once it has lost rows because their events were hidden or erased, or because
// their view was dropped. SQLite's free pages may still have the text. Only such a file needs to
// be rewritten by a purge. The file's user_version says which it is, and changes in the same
// transaction as the rows.
const (
	markResidue   = "PRAGMA user_version = 0"
	markNoResidue = "PRAGMA user_version = 1"
)

// NoteResidue is called in the transaction that removes such rows.
func (c *DB) NoteResidue() error {
	if has, err := c.HasResidue(); has || err != nil {
		return err
	}
	return c.Exec(markResidue)
}

// HasResidue reports whether a purge must rewrite the file.
func (c *DB) HasResidue() (has bool, err error) {
	err = c.Each(Statement{SQL: "PRAGMA user_version"}, func(stmt *sqlite3.Stmt) { has = stmt.ColumnInt(0) == 0 })
	return has, err
}

// ClearResidue records that the file was rewritten.
func (c *DB) ClearResidue() error { return c.Exec(markNoResidue) }
