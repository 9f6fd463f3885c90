package times

import (
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/firndb/firn"
)

// ParseDue reads a due time into an operation: a moment, a date, or a length of time, which the
// leader adds to its own clock. name is what the caller has called it, for the error.
func ParseDue(name, text string, op *firn.ScheduleOp) error {
	if delay, ok := parseDelay(strings.TrimSpace(text)); ok {
		op.In = &delay
		return nil
	}
	if !HasDate(text) {
		return firn.Errorf(firn.ErrInvalid, "%s %.64q is not a valid due time; use a duration (90s, 2h30m, 14d, 2w; under 292 years), a timestamp (2027-03-01T09:00:00Z, 2027-03-01 09:00 Europe/Zurich), or now", name, text)
	}
	ts, err := parseArgument(name, text)
	op.Due, op.DueIsDate = ts.Time, !ts.Time.IsZero() && !ts.HasClock && !ts.HasZone
	return err
}

// ParseDueBy is like ParseDue, for a list. Nothing is the zero time.
func ParseDueBy(name, text string, now time.Time) (time.Time, error) {
	if text == "" {
		return time.Time{}, nil
	}
	var op firn.ScheduleOp
	err := ParseDue(name, text, &op)
	return op.DueFrom(now), err
}

// FormatDue is the inverse of ParseDue.
func FormatDue(op *firn.ScheduleOp) string {
	if op.In != nil {
		return op.In.String()
	}
	return formatMoment(op.Due, op.DueIsDate)
}

var (
	months    = regexp.MustCompile(`^[^T]*\d *M(\b|\d)`) // 3M must not become three minutes
	isoDelay  = regexp.MustCompile(`^p(\d+w)?(\d+d)?(?:t(\d+h)?(\d+m)?([\d.]+s)?)?$`)
	unitWord  = regexp.MustCompile(`(\d) *(?:(w)eeks?|(d)ays?|(h)ours?|(m)inutes?|(m)ins?|(s)econds?|(s)ecs?|([wdhms]))\b *`)
	withWeeks = regexp.MustCompile(`^(\d{1,6})w(?:(\d{1,6})d)?(.*)$`)
)

// parseDelay reads now, 14d, 2w, 1h30m, "in 14 days", P14D and -5m. Months and years have no
// fixed length.
func parseDelay(text string) (time.Duration, bool) {
	if months.MatchString(text) {
		return 0, false
	}
	if text = strings.ToLower(text); text == "now" {
		return 0, true
	}
	text, past := strings.CutPrefix(strings.TrimPrefix(strings.TrimPrefix(text, "in "), "+"), "-")
	text = unitWord.ReplaceAllString(isoDelay.ReplaceAllString(text, "$1$2$3$4$5"), "$1$2$3$4$5$6$7$8$9")
	if m := withWeeks.FindStringSubmatch(text); m != nil {
		weeks, _ := strconv.Atoi(m[1])
		days, _ := strconv.Atoi(m[2]) // 0 if there are none
		text = strconv.Itoa(7*weeks+days) + "d" + m[3]
	}
	delay, err := ParseSpan(text)
	if past {
		delay = -delay
	}
	return delay, err == nil
}
