package cron

import (
	"regexp"
	"strings"
	"time"

	gocron "github.com/netresearch/go-cron"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/times"
)

// searchYears is the longest gap of a valid expression: a weekday on 29 February, across 2100.
const searchYears = 40

// The options are part of the stored format: they give a stored expression its meaning.
var parser = gocron.MustNewParser(gocron.Minute | gocron.Hour | gocron.Dom | gocron.Month | gocron.Dow | gocron.Descriptor |
	gocron.DomL | gocron.DomW | gocron.DowNth | gocron.DowLast | gocron.StrictDays | gocron.DSTSkip |
	gocron.DowOrDom | gocron.StepWildcard | gocron.DowStepToSaturday).WithMaxSearchYears(searchYears)

var (
	// portableZone leaves out the paths that only some hosts have, such as right/UTC.
	portableZone = regexp.MustCompile(`^[A-Z+-][\w:+-]*(/[A-Z][\w+-]*)*$`)

	// mistyped is what the library would misread, or refuse without a hint.
	mistyped = regexp.MustCompile(`(^|\s),|[*?]-|\dL`)
)

// Parse reads an expression of five fields, or a name such as @monthly, for a zone such as
// Europe/Zurich. The error is ErrInvalid.
func Parse(expression, timeZone string) (firn.Calendar, error) {
	zone := times.CachedZone(timeZone)
	if zone == nil || !portableZone.MatchString(timeZone) {
		return nil, firn.Errorf(firn.ErrInvalid, "%.64q is not a known time zone; use a name such as Europe/Zurich or UTC", timeZone)
	}
	if strings.Contains(expression, "TZ=") {
		return nil, firn.Errorf(firn.ErrInvalid, "the cron expression %.128q contains a time zone; set the zone separately", expression)
	}
	usual, february := withoutDayOrLast(expression)
	spec, err := parseSpec(usual, expression)
	if err != nil {
		return nil, err
	}
	c := newCalendar(expression, spec, zone)
	if february == "" || spec.Month&(1<<time.February) == 0 {
		return c, nil
	}
	if c.february, err = parseSpec(february, expression); err != nil {
		return nil, err
	}
	c.february.Month = 1 << time.February
	return c, nil
}

// parseSpec reads a text that the library knows. Its errors quote the expression as it was written.
func parseSpec(text, expression string) (*gocron.SpecSchedule, error) {
	if typo := mistyped.FindString(text); typo != "" {
		return nil, firn.Errorf(firn.ErrInvalid, "the cron expression %.128q has %q; write a list as 1,15, a step as */5, the 30th or else the last day as 30L, and the last Friday as FRI#L", expression, typo)
	}
	parsed, err := parser.Parse(strings.TrimSpace(text))
	if err != nil {
		return nil, firn.Errorf(firn.ErrInvalid, `%.128q is not a valid cron expression: %v; use minute, hour, day of month, month and weekday, such as "0 9 1 * *"`, expression, err)
	}
	spec, ok := parsed.(*gocron.SpecSchedule)
	if !ok {
		return nil, firn.Errorf(firn.ErrInvalid, "the cron expression %.128q names no times of day; for an interval, use every instead of cron", expression)
	}
	spec.Location = time.Local // for the library: the zone of the time that it is given
	return spec, nil
}
