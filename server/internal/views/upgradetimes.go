package views

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
)

// Before timesVersion, time columns accepted fewer texts, and gave those the same instants. A text
// that they refused has failed its row, and is in #failures. So a build from then is outdated only
// if such a text is a time today. Any other continues under its former id, which spares it the
// rebuild, and the readers of its feed a full copy.

// hasSameRows reports whether the build with an id, which is not a plan's, has that plan's rows.
func (w *writer) hasSameRows(id string, p *plan) (bool, error) {
	if id != p.formerID {
		return false, nil
	}
	same := true
	err := w.db.eachWhile(statement{id, "SELECT reason FROM #failures"}, func(stmt *sqlite3.Stmt) bool {
		reason := stmt.ColumnText(0)
		same = !slices.ContainsFunc(p.columns, func(c column) bool { return mayAcceptRefusedTime(&c, reason) })
		return same
	})
	return same, err
}

// mayAcceptRefusedTime reads a failure's reason as the releases before timesVersion have stored it.
func mayAcceptRefusedTime(c *column, reason string) bool {
	if c.typ != firn.TimeColumn {
		return false
	}
	_, refused, _ := strings.Cut(reason, "the column "+c.name+" is of type time, and the state has ")
	if !strings.HasPrefix(refused, `"`) {
		return false
	}
	var text string
	if err := json.NewDecoder(strings.NewReader(refused)).Decode(&text); err != nil {
		return true // the reason has only the beginning of a long text
	}
	_, err := c.value(text)
	return err == nil
}

// keepFormerID makes a build that has passed hasSameRows the wanted one of its view.
func keepFormerID(l *listed, b *build) {
	if l == nil || l.wanted == nil || b.outdated {
		return
	}
	if b.id != l.wanted.id && b.id == l.wanted.formerID {
		l.wanted = l.wanted.onTablesOf(b.id)
	}
}
