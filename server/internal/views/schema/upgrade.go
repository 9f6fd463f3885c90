package schema

import (
	"fmt"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/server/internal/views/definition"
)

// Building all views again can take hours, and a rolling upgrade would leave no node that answers.
// So the builds in a file of an earlier format are kept. Those whose id has changed, with the release or
// with the cluster version, are marked as outdated. They go on serving with a warning, and are replaced
// like any old version of a view.
const oldestFormat = 2

// SupportsFormat reports whether this release can use or convert a file of a format.
func SupportsFormat(format int64) bool {
	return format >= oldestFormat && format <= definition.FileFormat
}

// upgrades has what raises each format by one: for the file, and then for each build.
var upgrades = map[int64]struct{ file, build string }{
	2: {addGapCounts, createGapTables + findPartials},
	3: {
		"ALTER TABLE _firn_builds ADD flat_past BOOLEAN DEFAULT true; ALTER TABLE _firn_builds ADD horizon INTEGER DEFAULT 0",
		`ALTER TABLE #rows ADD trail BLOB; ALTER TABLE #rows ADD last_source INTEGER;
		ALTER TABLE #absent ADD trail BLOB; ALTER TABLE #absent ADD last_source INTEGER;` + createPastTables + createSourceLog,
	},
	4: {}, // new rows have decimals as keys, which an earlier release would misread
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

// UpgradeFile converts a file of an earlier format. After an error, closing the file undoes that.
func (c *DB) UpgradeFile(format int64) error {
	var ids []string
	err := c.Each(Statement{SQL: "SELECT id FROM _firn_builds"}, func(stmt *sqlite3.Stmt) { ids = append(ids, stmt.ColumnText(0)) })
	if err != nil {
		return err
	}
	steps := []string{"BEGIN IMMEDIATE"}
	for ; format < definition.FileFormat; format++ {
		steps = append(steps, upgrades[format].file)
		for _, id := range ids {
			steps = append(steps, Statement{id, upgrades[format].build}.String())
		}
	}
	if err := c.Exec(strings.Join(steps, ";")); err != nil {
		return err
	}
	return c.Exec(fmt.Sprintf("UPDATE _firn_file SET format = %d; COMMIT", definition.FileFormat))
}

// HasTable reports whether the build with an id was begun with one of the optional tables.
func (c *DB) HasTable(id, table string) (found bool, err error) {
	name := Statement{id, "#" + table}.String()
	err = c.Each(Statement{SQL: "SELECT 1 FROM sqlite_schema WHERE name = ?"}, func(*sqlite3.Stmt) { found = true }, name)
	return found, err
}

// OnTablesOf returns a layout that continues the build with an id.
func (l *Layout) OnTablesOf(id string) *Layout {
	continued := *l.Plan
	continued.ID = id
	layout := NewLayout(&continued, l.Version, l.DefinedAt)
	layout.MarksRounded = false // it may be from before they existed
	layout.HasReals = l.HasReals || id != l.ID
	return layout
}
