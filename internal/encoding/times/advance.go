package times

import (
	"time"

	"github.com/firndb/firn"
)

// ParseAdvance reads how far a test clock is to move, in any spelling of a schedule's delay.
func ParseAdvance(text string) (time.Duration, error) {
	by, ok := parseDelay(text)
	if !ok {
		return 0, firn.Errorf(firn.ErrInvalid, "cannot advance the clock by %.40q; use a duration such as 90s, 2h30m or 14d", text)
	}
	if by < 0 {
		return 0, firn.Errorf(firn.ErrInvalid, "cannot advance the clock by %s: it only moves forward", text)
	}
	return by, nil
}

// FormatAdvance writes an advance of the test clock as a user would, such as 14d.
func FormatAdvance(by time.Duration) string {
	if by == 0 {
		return "0s"
	}
	return FormatEvery(by)
}
