package schema

import "fmt"

// #last_values has each failed row as it was before the event at which it has failed. A feed that has
// stopped sends these, since its reader must not lose the row; see query/feedstop.go.
//
// The values go with the failure, so an erasure replaces them. A trigger does that, because release
// 0.6 can continue the build, and does not know the table.
const createLastValues = `
CREATE TABLE IF NOT EXISTS #last_values (key TEXT PRIMARY KEY, since INTEGER, partial BOOLEAN, %s) WITHOUT ROWID;
CREATE TRIGGER IF NOT EXISTS #failure_removed AFTER DELETE ON #failures BEGIN DELETE FROM #last_values WHERE key = old.key; END;`

// CreateLastValues adds that table, unless the build has it.
func (l *Layout) CreateLastValues(db *DB) error {
	return db.Exec(l.Statement(fmt.Sprintf(createLastValues, l.DeclaredColumns())).String())
}
