package writer

import (
	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/schema"
)

// recordKeyless stores an event that has a rule but no key, so that the count stays right when the
// event is hidden or erased.
func (b *build) recordKeyless(e *firn.Event) error {
	if err := b.db.Run(b.Statement("INSERT INTO #keyless VALUES (?, ?, ?, ?)"), e.Position, e.Stream, e.Revision, e.Type); err != nil {
		return err
	}
	b.Keyless++
	b.changes++
	if b.Keyless > 1 && e.Position > b.Position { // a new event, which follows the others
		return nil
	}
	return b.findFirstKeyless()
}

// dropKeyless forgets such events among some revisions of a stream.
func (b *build) dropKeyless(stream string, from, end firn.Revision) error {
	err := b.db.Run(b.Statement("DELETE FROM #keyless WHERE stream = ? AND revision >= ? AND revision < ?"), stream, from, end)
	if err != nil || b.db.Changes() == 0 {
		return err
	}
	b.Keyless -= b.db.Changes()
	b.changes++
	return b.findFirstKeyless()
}

func (b *build) findFirstKeyless() error {
	b.FirstKeyless = ""
	return b.db.Each(b.Statement("SELECT stream, revision, position, type FROM #keyless ORDER BY position LIMIT 1"), func(stmt *sqlite3.Stmt) {
		b.FirstKeyless = schema.KeylessEvent(stmt)
	})
}
