package times

import (
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/firndb/firn"
)

// ParsePoint reads a point in time: a revision (5), a position (@120), start, end, a
// moment (see [Parse]) or a relative time
// (2h30m, 3 days ago, yesterday). Nothing is the zero point. oneStream says that a bare number is
// a revision; elsewhere it is a position. name is what the caller has called the
// point, for the error, an ErrInvalid.
func ParsePoint(name, text string, oneStream bool, now time.Time) (firn.Point, error) {
	switch text {
	case "":
		return firn.Point{}, nil
	case "start":
		return firn.StartPoint(), nil
	case "end", "now":
		return firn.EndPoint(), nil
	}
	digits, at := strings.CutPrefix(text, "@")
	if n, err := strconv.ParseUint(digits, 10, 64); err == nil {
		if oneStream && !at {
			return firn.RevisionPoint(firn.Revision(n)), nil
		}
		if n == 0 {
			return firn.Point{}, firn.Errorf(firn.ErrInvalid, "%s %s: positions begin at 1; use start for the beginning", name, text)
		}
		return firn.PositionPoint(firn.Position(n)), nil
	}
	if n, ok := strings.CutPrefix(text, "r"); ok && isDigits(n) {
		return firn.Point{}, firn.Errorf(firn.ErrInvalid, "%s %s: write a revision as a plain number; it is valid only when reading one stream", name, text)
	}
	var t time.Time
	if HasDate(text) {
		var err error
		if t, err = Parse(name, text); err != nil {
			return firn.Point{}, err
		}
	} else if past, ok := parseRelative(text, now); ok {
		t = past
	} else {
		return firn.Point{}, firn.Errorf(firn.ErrInvalid, "%s %q is not a valid point in time; use %s, start, end, yesterday, a timestamp (2026-03-01T14:32:07Z or 2026-03-01), or how long ago (2h30m)",
			name, text, map[bool]string{true: "a revision (5), a position (@120)", false: "a position (120)"}[oneStream])
	}
	if t.After(now) {
		return firn.Point{}, firn.Errorf(firn.ErrInvalid, "%s %s is in the future; the current time is %s", name, text, now.UTC().Format(time.RFC3339))
	}
	return firn.MomentPoint(t), nil
}

// maxDays is how many whole days a time.Duration holds: 292 years.
const maxDays = math.MaxInt64 / int64(24*time.Hour)

// ParseSpan reads a length of time: Go's form, and days before it (30d, 1d12h).
func ParseSpan(text string) (time.Duration, error) {
	var days time.Duration
	if n, rest, ok := strings.Cut(text, "d"); ok && isDigits(n) {
		count, err := strconv.ParseInt(n, 10, 64)
		if err != nil || count > maxDays {
			return 0, firn.Errorf(firn.ErrInvalid, "the duration %q is too long; the limit is %dd", text, maxDays)
		}
		if days = time.Duration(count) * 24 * time.Hour; rest == "" {
			return days, nil
		}
		text = rest
	}
	d, err := time.ParseDuration(text)
	if err != nil || d < 0 || text[0] == '+' || days+d < 0 {
		return 0, firn.Errorf(firn.ErrInvalid, "%q is not a valid duration; use one such as 90s, 2h30m or 30d", text)
	}
	return days + d, nil
}

func isDigits(s string) bool {
	return s != "" && strings.Trim(s, "0123456789") == ""
}
