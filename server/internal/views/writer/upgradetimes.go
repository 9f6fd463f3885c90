package writer

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/definition"
	"github.com/firndb/firn/server/internal/views/schema"
)

// Before timesVersion, time columns accepted fewer texts, and gave those the same instants. A text
// that they refused has failed its row, and is in #failures. So a build from then is outdated only
// if such a text is a time today. Any other continues under its former id, which spares it the
// rebuild, and the readers of its feed a full copy.

// hasSameRows reports whether the build with an id, which is not a plan's, has that plan's rows.
func (w *Writer) hasSameRows(id string, p *schema.Layout) (bool, error) {
	if id != p.FormerID {
		return false, nil
	}
	same := true
	err := w.db.EachWhile(schema.Statement{Build: id, SQL: "SELECT reason FROM #failures"}, func(stmt *sqlite3.Stmt) bool {
		reason := stmt.ColumnText(0)
		same = !slices.ContainsFunc(p.Columns, func(c definition.Column) bool { return mayAcceptRefusedTime(&c, reason) })
		return same
	})
	return same, err
}

// mayAcceptRefusedTime reads a failure's reason as the releases before timesVersion have stored it.
func mayAcceptRefusedTime(c *definition.Column, reason string) bool {
	if c.Type != firn.TimeColumn {
		return false
	}
	_, refused, _ := strings.Cut(reason, "the column "+c.Name+" is of type time, and the state has ")
	if !strings.HasPrefix(refused, `"`) {
		return false
	}
	var text string
	if err := json.NewDecoder(strings.NewReader(refused)).Decode(&text); err != nil {
		return true // the reason has only the beginning of a long text
	}
	_, err := c.Value(text)
	return err == nil
}

// keepFormerID makes a build that has passed hasSameRows the wanted one of its view.
func keepFormerID(l *schema.View, b *build) {
	if l == nil || l.Wanted == nil || b.Outdated {
		return
	}
	if b.ID != l.Wanted.ID && b.ID == l.Wanted.FormerID {
		l.Wanted = l.Wanted.OnTablesOf(b.ID)
	}
}
