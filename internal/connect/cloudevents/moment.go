package cloudevents

import (
	"fmt"
	"strings"
	"time"

	"github.com/firndb/firn/internal/encoding/jsonline"
)

// parseTime reads a time of RFC 3339, with all that Go's parser leaves out: t and z
// in lower case, and leap seconds. A leap second becomes the second before it,
// so that it stays in its day.
func parseTime(m *jsonline.Member) (time.Time, error) {
	text, err := m.String()
	if err != nil {
		return time.Time{}, err
	}
	upper := strings.ToUpper(text)
	at, leap := upper, false
	if len(upper) > 19 && upper[16:19] == ":60" {
		at, leap = upper[:16]+":59"+upper[19:], true
	}
	t, err := time.Parse(time.RFC3339, at)
	t = t.UTC().Truncate(time.Microsecond)
	if err != nil || leap && (t.Hour() != 23 || t.Minute() != 59) {
		return time.Time{}, fmt.Errorf("%s is %.40q; it must be a moment like 2026-03-01T14:32:07Z", m.Name, text)
	}
	return t, nil
}
