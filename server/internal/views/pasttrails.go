package views

import (
	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn/server/internal/views/past"
)

// trailReader reads the trails of a range of keys, also of those that have no row any longer.
type trailReader struct {
	db        *conn
	plan      *plan
	backwards bool

	from   string
	to     *string // nil: there is no bound
	number any     // nil, or a float64 that the keys must be close to

	last   any // the key that was read last; it is one of the bounds
	unread [][]byte
	done   bool
}

const (
	trailsAtOnce = 32

	// A real that becomes text may lose digits, hence the tolerance.
	trailsWhere = ` WHERE key BETWEEN ?1 AND ?2 AND key IS NOT ?3
		AND (?4 IS NULL OR key = ?4 OR key + 0.0 = ?4 OR (key - ?4) / ?4 BETWEEN -1e-14 AND 1e-14) AND trail NOT NULL`
	selectTrails = "SELECT key, trail FROM #rows" + trailsWhere + " UNION ALL SELECT key, trail FROM #absent" + trailsWhere + " ORDER BY key"
)

func (t *trailReader) next() (_ past.Trail, ok bool, err error) {
	if len(t.unread) == 0 && !t.done {
		err = t.fill()
	}
	if len(t.unread) == 0 || err != nil {
		return past.Trail{}, false, err
	}
	trail, err := past.ParseTrail(t.unread[0])
	t.unread = t.unread[1:]
	return trail, true, err
}

func (t *trailReader) fill() error {
	sql, to := selectTrails, any([]byte{0}) // a blob sorts after all text
	if t.backwards {
		sql = selectTrails + " DESC"
	}
	if t.to != nil {
		to = *t.to
	}
	var last string
	err := t.db.eachWhile(t.plan.statement(sql), func(stmt *sqlite3.Stmt) bool {
		last, t.unread = stmt.ColumnText(0), append(t.unread, stmt.ColumnBlob(1, nil))
		return len(t.unread) < trailsAtOnce
	}, t.from, to, t.last, t.number)
	t.last, t.done = last, len(t.unread) < trailsAtOnce
	if t.backwards {
		t.to = &last
	} else {
		t.from = last
	}
	return err
}
