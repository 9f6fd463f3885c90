package query

import (
	"regexp"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/schema"
)

var roundedColumn = regexp.MustCompile(`(?i)\b` + schema.RoundedColumn + `\b`)

// namesRounded reports whether the statement's views get [schema.RoundedColumn].
func (r *run) namesRounded() bool {
	return strings.Contains(strings.ToLower(r.SQL), schema.RoundedColumn) && roundedColumn.MatchString(r.SQL)
}

// hasRoundedRows reports whether the caller's part of a view has rounded rows at a position.
func (t *table) hasRoundedRows(db *schema.DB, at firn.Position) (found bool, err error) {
	when, condition := at, "+position <= ?3"
	if at >= t.Position {
		when, condition = schema.Present, condition+" AND NOT ended"
	}
	if found, err = t.HasRoundedRows(db, when); !found || err != nil || t.permitted == nil {
		return found, err
	}
	found = false
	err = t.eachInWhile(db, t.permitted.keys, "SELECT 1 FROM #rounded WHERE row_key >= ?1 AND row_key < ?2 AND "+condition, func(*sqlite3.Stmt) bool {
		found = true
		return false
	}, min(at, t.Position))
	return found, err
}
