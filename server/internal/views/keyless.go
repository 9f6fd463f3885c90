package views

import (
	"fmt"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
)

// recordKeyless stores an event that has a rule but no key, so that the count stays right when the
// event is hidden or erased.
func (b *build) recordKeyless(e *firn.Event) error {
	if err := b.db.exec(b.statement("INSERT INTO #keyless VALUES (?, ?, ?, ?)"), e.Position, e.Stream, e.Revision, e.Type); err != nil {
		return err
	}
	b.keyless++
	b.changes++
	if b.keyless > 1 && e.Position > b.position { // a new event, which follows the others
		return nil
	}
	return b.findFirstKeyless()
}

// dropKeyless forgets such events among some revisions of a stream.
func (b *build) dropKeyless(stream string, from, end firn.Revision) error {
	err := b.db.exec(b.statement("DELETE FROM #keyless WHERE stream = ? AND revision >= ? AND revision < ?"), stream, from, end)
	if err != nil || b.db.Changes() == 0 {
		return err
	}
	b.keyless -= b.db.Changes()
	b.changes++
	return b.findFirstKeyless()
}

func (b *build) findFirstKeyless() error {
	b.firstKeyless = ""
	return b.db.each(b.statement("SELECT stream, revision, position, type FROM #keyless ORDER BY position LIMIT 1"), func(stmt *sqlite3.Stmt) {
		b.firstKeyless = keylessEvent(stmt)
	})
}

// keylessEvent names the event whose stream, revision, position and type begin a row.
func keylessEvent(stmt *sqlite3.Stmt) string {
	return fmt.Sprintf("%s/%d @%d %s", stmt.ColumnText(0), stmt.ColumnInt64(1), stmt.ColumnInt64(2), stmt.ColumnText(3))
}
