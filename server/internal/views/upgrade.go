package views

import (
	"fmt"

	"github.com/ncruces/go-sqlite3"
)

// Building all views again can take hours, and a rolling upgrade would leave no node that answers.
// So the builds in a file of the previous format are kept, and marked as outdated. They go on
// serving with a warning, and are replaced like any old version of a view: the format is a part of a
// build's id. The same happens to a build whose id has changed with the cluster version.
const previousFormat = 2

const upgradeBuilds = `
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
) GROUP BY position HAVING sum(change) <> 0;`

// upgradeFile converts a file of the previous format. After an error, closing the file undoes that.
func (w *writer) upgradeFile() error {
	var ids []string
	err := w.db.each(statement{sql: "SELECT id FROM _firn_builds"}, func(stmt *sqlite3.Stmt) { ids = append(ids, stmt.ColumnText(0)) })
	if err != nil {
		return err
	}
	if err := w.db.Exec("BEGIN IMMEDIATE;" + upgradeBuilds); err != nil {
		return err
	}
	for _, id := range ids {
		if err := w.db.Exec(statement{id, createGapTables + findPartials}.String()); err != nil {
			return err
		}
		if err := w.db.exec(statement{id, "UPDATE _firn_builds SET partial = (SELECT ifnull(sum(change), 0) FROM #partials) WHERE id = ?"}, id); err != nil {
			return err
		}
	}
	return w.db.Exec(fmt.Sprintf("UPDATE _firn_file SET format = %d; COMMIT", fileFormat))
}

// onTablesOf returns a plan that continues the outdated build with an id.
func (p *plan) onTablesOf(id string) *plan {
	continued := *p
	continued.setID(id)
	return &continued
}
