package times

import (
	"fmt"
	"strings"
	"time"

	"github.com/firndb/firn"
)

// ParseEvery reads the interval of a recurring schedule. name is for the error.
func ParseEvery(name, text string) (time.Duration, error) {
	every, ok := parseDelay(strings.TrimSpace(text))
	if !ok || every < time.Second {
		return 0, firn.Errorf(firn.ErrInvalid, "%s %.64q is not a valid interval; use at least 1s, such as 90s, 1h or 14d. For months and times of day, use a cron expression, such as '0 6 30L * *' for the 30th or else the last day", name, text)
	}
	return every, nil
}

// FormatEvery is the inverse of ParseEvery, without units that are zero. It returns "" for 0.
func FormatEvery(every time.Duration) (text string) {
	for i, unit := range []time.Duration{24 * time.Hour, time.Hour, time.Minute} {
		if every >= unit {
			text += fmt.Sprintf("%d%c", every/unit, "dhm"[i])
			every %= unit
		}
	}
	if every != 0 {
		text += every.String()
	}
	return text
}

// ParseCatchUp reads the name of a catch-up policy.
func ParseCatchUp(name, text string) (firn.CatchUp, error) {
	for _, c := range []firn.CatchUp{firn.CatchUpOnce, firn.CatchUpAll} {
		if text == c.String() {
			return c, nil
		}
	}
	return 0, firn.Errorf(firn.ErrInvalid, "%s %.64q is not a valid catch-up policy; use once (one firing for all missed occurrences) or all (one for each)", name, text)
}
