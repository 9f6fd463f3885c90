package views

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/past"
)

// Building all views again can take hours, and a rolling upgrade would leave no node that answers.
// So the builds in a file of an earlier format are kept, and marked as outdated. They go on
// serving with a warning, and are replaced like any old version of a view: the format is a part of a
// build's id. The same happens to a build whose id has changed with the cluster version.
const oldestFormat = 2

// upgrades has what raises each format by one: for the file, and then for each build.
var upgrades = map[int64]struct{ file, build string }{
	2: {addGapCounts, createGapTables + findPartials},
	3: {
		"ALTER TABLE _firn_builds ADD flat_past BOOLEAN DEFAULT true; ALTER TABLE _firn_builds ADD horizon INTEGER DEFAULT 0",
		`ALTER TABLE #rows ADD trail BLOB; ALTER TABLE #rows ADD last_source INTEGER;
		ALTER TABLE #absent ADD trail BLOB; ALTER TABLE #absent ADD last_source INTEGER;` + createPastTables + createSourceLog,
	},
}

const addGapCounts = `
ALTER TABLE _firn_builds ADD partial INTEGER DEFAULT 0;
ALTER TABLE _firn_builds ADD keyless INTEGER DEFAULT 0;
ALTER TABLE _firn_builds ADD first_keyless TEXT DEFAULT '';
ALTER TABLE _firn_builds ADD outdated BOOLEAN DEFAULT true;`

// findPartials reads the rows and their past only if a stream lacks its beginning.
const findPartials = `
WITH cut AS MATERIALIZED (SELECT 1 FROM #cuts WHERE first > 0 LIMIT 1)
INSERT INTO #partials SELECT position, key, sum(change) FROM (
	SELECT since AS position, key, 1 AS change FROM cut CROSS JOIN #rows WHERE partial
	UNION ALL SELECT since, key, 1 FROM cut CROSS JOIN #past WHERE partial
	UNION ALL SELECT until, key, -1 FROM cut CROSS JOIN #past WHERE partial
) GROUP BY position HAVING sum(change) <> 0;
UPDATE _firn_builds SET partial = (SELECT ifnull(sum(change), 0) FROM #partials) WHERE '_firn_' || id || '_' = '#';`

// upgradeFile converts a file of an earlier format. After an error, closing the file undoes that.
func (w *writer) upgradeFile(format int64) error {
	var ids []string
	err := w.db.each(statement{sql: "SELECT id FROM _firn_builds"}, func(stmt *sqlite3.Stmt) { ids = append(ids, stmt.ColumnText(0)) })
	if err != nil {
		return err
	}
	steps := []string{"BEGIN IMMEDIATE"}
	for ; format < fileFormat; format++ {
		steps = append(steps, upgrades[format].file)
		for _, id := range ids {
			steps = append(steps, statement{id, upgrades[format].build}.String())
		}
	}
	if err := w.db.Exec(strings.Join(steps, ";")); err != nil {
		return err
	}
	return w.db.Exec(fmt.Sprintf("UPDATE _firn_file SET format = %d; COMMIT", fileFormat))
}

// mayBeOfLaterVersion reports whether builds may look outdated only because the engine has yet to
// raise the cluster version again, after a crash. That takes no position, so the head does not show it.
func (w *writer) mayBeOfLaterVersion(ctx context.Context) bool {
	if w.numbers == firn.DecimalNumbers || !slices.ContainsFunc(w.builds, func(b *build) bool { return b.outdated && !b.flatPast }) {
		return false
	}
	return !w.catchUpBriefly(ctx) || DefaultNumbers(w.Engine) != w.numbers
}

// onTablesOf returns a plan that continues the build with an id.
func (p *plan) onTablesOf(id string) *plan {
	continued := *p
	continued.setID(id)
	return &continued
}

// In a build from before format 4, #past is a plain table with the columns of the virtual one.

func (b *build) addFlatVersion(e *past.Ended) error {
	insert := b.statement("INSERT INTO #past VALUES (?, ?, ?, ?" + strings.Repeat(", ?", len(e.Values)) + ")")
	return b.db.exec(insert, append([]any{e.Key, e.Until, e.Since, sqlBool(e.Partial)}, e.Values...)...)
}

func (b *build) removeFlatVersions(key string) error {
	return b.db.exec(b.statement("DELETE FROM #past WHERE key = ?"), key)
}
