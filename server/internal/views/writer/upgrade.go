package writer

import (
	"context"
	"slices"
	"strings"

	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/server/internal/views/past"
	"github.com/firndb/firn/server/internal/views/schema"
)

// hasOutdated reports whether the cluster's version has changed the rows of a build. wanted may be nil.
func (w *Writer) hasOutdated(b *build, wanted *schema.Layout) bool {
	if !b.ChecksJoins && w.version >= command.VersionDecimals {
		return true
	}
	return !b.Exact && wanted != nil && wanted.MayRound
}

// checkVersion returns errAhead if builds may look outdated only because the engine has yet to
// raise the cluster version again, after a crash. That takes no position, so the head does not show it.
func (w *Writer) checkVersion(ctx context.Context) (err error) {
	mayBeLater := w.version < command.VersionDecimals && slices.ContainsFunc(w.builds, func(b *build) bool { return b.Outdated && !b.FlatPast })
	if !mayBeLater && w.version < command.VersionExactRules {
		if mayBeLater, err = w.db.HasExactBuilds(); err != nil {
			return err
		}
	}
	if mayBeLater && (!w.catchUpBriefly(ctx) || w.engine.ClusterVersion() != w.version) {
		return errAhead
	}
	return nil
}

// In a build from before format 4, #past is a plain table with the columns of the virtual one.

func (b *build) addFlatVersion(e *past.Ended) error {
	insert := b.Statement("INSERT INTO #past VALUES (?, ?, ?, ?" + strings.Repeat(", ?", len(e.Values)) + ")")
	return b.db.Run(insert, append([]any{e.Key, e.Until, e.Since, schema.Bool(e.Partial)}, e.Values...)...)
}

func (b *build) removeFlatVersions(key string) error {
	return b.db.Run(b.Statement("DELETE FROM #past WHERE key = ?"), key)
}
