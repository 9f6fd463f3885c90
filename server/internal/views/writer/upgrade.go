package writer

import (
	"strings"

	"github.com/firndb/firn/server/internal/views/past"
	"github.com/firndb/firn/server/internal/views/schema"
)

// In a build from before format 4, #past is a plain table with the columns of the virtual one.

func (b *build) addFlatVersion(e *past.Ended) error {
	insert := b.Statement("INSERT INTO #past VALUES (?, ?, ?, ?" + strings.Repeat(", ?", len(e.Values)) + ")")
	return b.db.Run(insert, append([]any{e.Key, e.Until, e.Since, schema.Bool(e.Partial)}, e.Values...)...)
}

func (b *build) removeFlatVersions(key string) error {
	return b.db.Run(b.Statement("DELETE FROM #past WHERE key = ?"), key)
}
