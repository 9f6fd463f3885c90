package mapping

import (
	"fmt"
	"strings"

	"github.com/firndb/firn/internal/encoding/times"
)

// warnOfColumns says what becomes of the row's columns, where the user would expect otherwise.
func (c *conversion) warnOfColumns() {
	lacksTime := len(c.layout.fields[fieldTime]) == 0 && c.options.Time == ""
	if c.event.Time.IsZero() && c.layout.column(fieldTime) >= 0 && !c.is(kafka) {
		c.warn(c.layout.labels[fieldTime] + " is empty, so the event has no time of its own")
	}
	for i, v := range c.row.Values {
		if v.Text == "" {
			continue
		}
		given, name := c.row.Columns[i], c.row.name(i)
		switch {
		case name == given:
		case given == "":
			c.warn(fmt.Sprintf("column %d has no name; it is kept as %q", i+1, name))
		default:
			c.warn(fmt.Sprintf("column %d has the name of an earlier one; it is kept as %.80q", i+1, name))
		}
		if c.options.Data == "." && c.row.Types != nil && c.row.Types[i] == Mixed && TypeOf(v.Text) == Texts {
			c.warn(fmt.Sprintf("column %d (%.80s) is not a plain integer here, so all its cells are imported as strings", i+1, name))
		}
		if lacksTime && looksLikeTime(v.Text) {
			c.warn(fmt.Sprintf("no column is used as the event's time; pass --time %.80q to use that column, or --time = for none", name))
			lacksTime = false
		}
	}
}

// looksLikeTime reports whether a text is a date, with or without a time of day.
func looksLikeTime(text string) bool {
	separators := strings.Count(text, "-") + strings.Count(text, "/") + strings.Count(text, ".") + strings.Count(text, " ")
	if len(text) > 64 || separators < 2 { // spares most cells the patterns
		return false
	}
	return times.HasSpelling(text) || yearLast.MatchString(text)
}
