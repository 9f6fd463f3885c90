package query

import (
	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/server/internal/views/past"
	"github.com/firndb/firn/server/internal/views/schema"
)

// trailReader reads the trails of some keys, also of those that have no row any longer.
type trailReader struct {
	db        *schema.DB
	layout    *schema.Layout
	backwards bool

	ranges keyRanges // that are left to read; the reader changes them
	number any       // nil, or a float64 that the keys must be close to

	onlyWide bool

	unread []storedTrail
}

type storedTrail struct {
	key   string
	trail []byte
}

const (
	trailsAtOnce = 32

	// A real that becomes text may lose digits, hence the tolerance.
	trailsWhere = ` WHERE key >= ?1 AND key < ?2
		AND (?3 IS NULL OR key = ?3 OR key + 0.0 = ?3 OR (key - ?3) / ?3 BETWEEN -1e-14 AND 1e-14) AND trail NOT NULL
		AND (NOT ?4 OR ` + past.IsWideSQL + ")"
	selectTrails = "SELECT key, trail FROM #rows" + trailsWhere + " UNION ALL SELECT key, trail FROM #absent" + trailsWhere + " ORDER BY key"
)

func (t *trailReader) next() (key string, _ past.Trail, ok bool, err error) {
	if len(t.unread) == 0 {
		err = t.fill()
	}
	if len(t.unread) == 0 || err != nil {
		return "", past.Trail{}, false, err
	}
	trail, err := past.ParseTrail(t.unread[0].trail)
	key, t.unread = t.unread[0].key, t.unread[1:]
	return key, trail, true, err
}

func (t *trailReader) fill() error {
	sql := selectTrails
	if t.backwards {
		sql = selectTrails + " DESC"
	}
	for len(t.ranges) > 0 {
		next, rest := t.ranges.pop(t.backwards)
		var last string
		err := t.db.EachWhile(t.layout.Statement(sql), func(stmt *sqlite3.Stmt) bool {
			last = stmt.ColumnText(0)
			t.unread = append(t.unread, storedTrail{last, stmt.ColumnBlob(1, nil)})
			return len(t.unread) < trailsAtOnce
		}, next.from, next.to, t.number, t.onlyWide)
		switch {
		case err != nil:
			return err
		case len(t.unread) < trailsAtOnce:
			t.ranges = rest
		case t.backwards:
			t.ranges[len(rest)].to = last
			return nil
		default:
			t.ranges[0].from = last + "\x00"
			return nil
		}
	}
	return nil
}
