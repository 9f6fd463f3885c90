package cloudevents

import (
	"fmt"
	"time"

	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/encoding/times"
)

// parseTime reads a timestamp that has a time of day and a zone, as those of RFC 3339 have.
func parseTime(m *jsonline.Member) (time.Time, error) {
	text, err := m.String()
	if err != nil {
		return time.Time{}, err
	}
	ts, err := times.Scan(text)
	if err != nil || !ts.HasClock || !ts.HasZone {
		return time.Time{}, fmt.Errorf("%s is %.40q; it must be a timestamp like 2026-03-01T14:32:07Z", m.Name, text)
	}
	return ts.Time.Truncate(time.Microsecond), nil
}
