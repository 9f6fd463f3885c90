package times

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/firndb/firn"
)

// NoRate is the text of the zero [firn.Rate].
const NoRate = "none"

// ParseRate reads a rate such as 5/s or 30/10s, or [NoRate].
func ParseRate(text string) (firn.Rate, error) {
	if text == NoRate {
		return firn.Rate{}, nil
	}
	count, period, _ := strings.Cut(text, "/")
	if len(period) == 1 && !isDigits(period) || period == "ms" {
		period = "1" + period
	}
	events, countErr := strconv.ParseUint(count, 10, 32)
	per, err := ParseSpan(period)
	if countErr != nil || err != nil || events == 0 || per < time.Microsecond {
		return firn.Rate{}, firn.Errorf(firn.ErrInvalid, "%.40q is not a valid rate; use one such as 5/s, 100/m, 1000/h or 30/10s, or %s", text, NoRate)
	}
	return firn.Rate{Events: uint32(events), Per: per.Truncate(time.Microsecond)}, nil
}

// FormatRate is the reverse of [ParseRate].
func FormatRate(r firn.Rate) string {
	if r.Events == 0 {
		return NoRate
	}
	period := FormatSpan(r.Per)
	if len(period) == 2 {
		period = strings.TrimPrefix(period, "1")
	}
	return fmt.Sprintf("%d/%s", r.Events, period)
}

// FormatSpan writes a length of time as people do.
func FormatSpan(span time.Duration) string {
	const day = 24 * time.Hour
	switch {
	case span%day == 0:
		return fmt.Sprintf("%dd", span/day)
	case span%time.Hour == 0:
		return fmt.Sprintf("%dh", span/time.Hour)
	case span%time.Minute == 0:
		return fmt.Sprintf("%dm", span/time.Minute)
	}
	return span.String()
}
