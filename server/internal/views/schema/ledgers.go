package schema

import "github.com/ncruces/go-sqlite3"

// #ledgers has the nodes of the rows' ledgers, in a view with additive rules; see past/ledger.go.
const createLedgers = `
CREATE TABLE #ledgers (key INTEGER PRIMARY KEY, value BLOB);`

// HasLedgers reports whether the build with an id was begun with ledgers.
func (c *DB) HasLedgers(id string) (found bool, err error) {
	name := Statement{id, "#ledgers"}.String()
	err = c.Each(Statement{SQL: "SELECT 1 FROM sqlite_schema WHERE name = ?"}, func(*sqlite3.Stmt) { found = true }, name)
	return found, err
}
