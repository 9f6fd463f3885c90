package query

import "github.com/firndb/firn/server/internal/views/past"

// A [pastCursor] finds the versions of a key by its trail. Keys that have no row any longer have one too.
const (
	// A real that becomes text may lose digits, hence the tolerance.
	trailsWhere = ` WHERE key >= ?1 AND key < ?2
		AND (?3 IS NULL OR key = ?3 OR key + 0.0 = ?3 OR (key - ?3) / ?3 BETWEEN -1e-14 AND 1e-14) AND trail NOT NULL
		AND (NOT ?4 OR ` + past.IsWideSQL + ")"
	selectTrails = "SELECT key, trail FROM #rows" + trailsWhere + " UNION ALL SELECT key, trail FROM #absent" + trailsWhere + " ORDER BY key"
)

// startTrails finds the first key to walk. After a scan, only those of wide rows have versions left.
func (c *pastCursor) startTrails() error {
	keys, backwards, onlyWide := c.table.permitted.ranges().within(c.keyed), c.flags&keysBackwards != 0, c.scans()
	if err := c.trails.start(selectTrails+direction(backwards), keys, backwards, c.number, onlyWide); err != nil {
		return err
	}
	return c.trails.step()
}

// walkNextKey starts the walk of the key at which the trails are, and finds the one after it.
func (c *pastCursor) walkNextKey() error {
	key := c.trails.stmt.ColumnText(0)
	trail, err := past.ParseTrail(c.trails.stmt.ColumnRawBlob(1))
	if err != nil {
		return err
	}
	if c.scans() {
		c.walk.StartUnstored(key, &trail, c.wanted)
		return c.trails.step()
	}
	if err := c.checkWalkCost(); err != nil {
		return err
	}
	c.keys++
	c.walk.Start(key, &trail, c.wanted, c.flags&versionsBackwards != 0)
	if err := c.trails.step(); err != nil || c.trails.EOF() || c.flags&needsOneKey == 0 {
		return err
	}
	return c.run.needCopy(c.table)
}
