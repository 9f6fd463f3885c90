package writer

import (
	"context"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/past"
	"github.com/firndb/firn/server/internal/views/schema"
)

// mayBeOfLaterVersion reports whether builds may look outdated only because the engine has yet to
// raise the cluster version again, after a crash. That takes no position, so the head does not show it.
func (w *Writer) mayBeOfLaterVersion(ctx context.Context) bool {
	if w.numbers == firn.DecimalNumbers || !slices.ContainsFunc(w.builds, func(b *build) bool { return b.Outdated && !b.FlatPast }) {
		return false
	}
	return !w.catchUpBriefly(ctx) || definition.DefaultNumbers(w.engine.ClusterVersion()) != w.numbers
}

// In a build from before format 4, #past is a plain table with the columns of the virtual one.

func (b *build) addFlatVersion(e *past.Ended) error {
	insert := b.Statement("INSERT INTO #past VALUES (?, ?, ?, ?" + strings.Repeat(", ?", len(e.Values)) + ")")
	return b.db.Run(insert, append([]any{e.Key, e.Until, e.Since, schema.Bool(e.Partial)}, e.Values...)...)
}

func (b *build) removeFlatVersions(key string) error {
	return b.db.Run(b.Statement("DELETE FROM #past WHERE key = ?"), key)
}
