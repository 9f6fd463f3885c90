package times

import (
	"strings"
	"time"
)

// parseRelative reads a time before now. Like a date, "today" and "yesterday" are the start of that day in UTC.
func parseRelative(text string, now time.Time) (_ time.Time, ok bool) {
	midnight := now.UTC().Truncate(24 * time.Hour)
	switch strings.ToLower(text) {
	case "today":
		return midnight, true
	case "yesterday":
		return midnight.AddDate(0, 0, -1), true
	}
	length := strings.TrimSuffix(strings.TrimPrefix(text, "-"), " ago")
	if strings.IndexAny(length, ".0123456789") != 0 { // "+2h" and "in 2 days" are in the future
		return time.Time{}, false
	}
	ago, ok := parseDelay(length)
	return now.Add(-ago), ok
}
