// Package deadline has what the command line and HTTP share about schedules.
package deadline

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
	"time"
	_ "time/tzdata" // names of zones also work in an image without zone files

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/points"
)

// ParseDue reads a due time into an operation: a moment, or a length of time, which the
// leader adds to its own clock. name is what the caller has called it, for the error.
func ParseDue(name, text string, op *firn.ScheduleOp) error {
	if delay, ok := parseDelay(strings.TrimSpace(text)); ok {
		op.In = &delay
		return nil
	}
	var problem string
	if op.Due, problem = parseMoment(strings.TrimSpace(text)); problem != "" {
		return firn.Errorf(firn.ErrInvalid, "%s %.64q %s", name, text, problem)
	}
	return nil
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
	return op.Due.Format(time.RFC3339Nano)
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
	delay, err := points.ParseSpan(text)
	if past {
		delay = -delay
	}
	return delay, err == nil
}

// moment matches a date, a time of day, its seconds, and a zone.
var moment = regexp.MustCompile(`^(\d{4}-\d\d-\d\d)(?:[Tt ](\d\d:\d\d)(:\d\d(?:\.\d+)?)?)? ?(.*)$`)

// parseMoment refuses a time of day without a zone: whichever it assumed, some deadlines
// would be hours off.
func parseMoment(text string) (_ time.Time, problem string) {
	m := moment.FindStringSubmatch(text)
	if m == nil {
		return time.Time{}, "is no due time; give a length of time (90s, 2h30m, 14d, 2w; under 292 years), a moment (2027-03-01T09:00:00Z, 2027-03-01 09:00 Europe/Zurich), or now"
	}
	clock, zone := m[1]+" "+cmp.Or(m[2], "00:00")+cmp.Or(m[3], ":00"), m[4]
	wall, err := time.Parse(time.DateTime, clock)
	switch {
	case err != nil:
		return time.Time{}, "is not in the calendar; check the month, the day and the time"
	case zone == "" && m[2] == "":
		return wall, ""
	case zone == "":
		return time.Time{}, "has no time zone; add Z for UTC, an offset like +01:00, or a name like Europe/Zurich"
	}
	for _, offset := range []string{"Z07:00", "Z0700", "Z07"} {
		if t, err := time.Parse(time.DateTime+offset, clock+strings.ToUpper(zone)); err == nil {
			return t.UTC(), ""
		}
	}
	place, err := time.LoadLocation(zone)
	if err != nil || place == time.Local {
		return time.Time{}, "has an unknown time zone; give Z for UTC, an offset like +01:00, or a name like Europe/Zurich"
	}
	return inZone(wall, place)
}

// inZone returns the one moment at which the clocks of a place show a time.
func inZone(wall time.Time, place *time.Location) (found time.Time, problem string) {
	for _, days := range []int{-1, 1} {
		_, offset := wall.AddDate(0, 0, days).In(place).Zone()
		t := wall.Add(-time.Duration(offset) * time.Second)
		if _, then := t.In(place).Zone(); then != offset {
			continue
		}
		if !found.IsZero() && !found.Equal(t) {
			return found, "comes twice, because the clocks are put back; give an offset like +01:00 instead of the zone's name"
		}
		found = t
	}
	if found.IsZero() {
		return found, "does not exist, because the clocks are put forward; give another time"
	}
	return found, ""
}
