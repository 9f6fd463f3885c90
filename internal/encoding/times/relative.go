package times

import (
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

var unitsAgo = regexp.MustCompile(`^(\d+) ?([a-z]+?)s? ago$`)

// unitLengths has no months or years, because their lengths vary.
var unitLengths = map[string]time.Duration{
	"second": time.Second, "minute": time.Minute, "hour": time.Hour, "day": 24 * time.Hour, "week": 7 * 24 * time.Hour,
}

// parseRelative reads a time before now. Like a date, "today" and "yesterday" are the start of that day in UTC.
func parseRelative(text string, now time.Time) (_ time.Time, ok bool) {
	words := strings.ToLower(text)
	midnight := now.UTC().Truncate(24 * time.Hour)
	switch words {
	case "today":
		return midnight, true
	case "yesterday":
		return midnight.AddDate(0, 0, -1), true
	}
	if m := unitsAgo.FindStringSubmatch(words); m != nil && unitLengths[m[2]] != 0 {
		count, err := strconv.ParseInt(m[1], 10, 64)
		unit := unitLengths[m[2]]
		return now.Add(-time.Duration(count) * unit), err == nil && time.Duration(count) <= math.MaxInt64/unit
	}
	ago, err := ParseSpan(strings.TrimSuffix(strings.TrimPrefix(text, "-"), " ago"))
	return now.Add(-ago), err == nil
}
