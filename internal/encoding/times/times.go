// Package times reads timestamps, points in the log, durations and due times. All timestamps have
// one grammar (grammar.go), and the three ways into it differ only in policy:
//
//   - [Parse] is for flags and parameters. A time of day must have a zone.
//   - [Scan] leaves a missing zone to its caller. SQL, CloudEvents and the console use it.
//   - [ParseData] is for imports and time(ZONE) columns. It adds Unix times and a [Format].
//
// The package does not import time/tzdata, because programs that use package snapshot compile it;
// the command line and the node do.
package times

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/firndb/firn"
)

// Timestamp is what a text says about a time.
type Timestamp struct {
	Time     time.Time // in UTC; without a zone, the text is read as if it said UTC
	HasClock bool      // it has a time of day
	HasZone  bool
}

const zoneAdvice = "Z for UTC, an offset like +01:00, or a name like Europe/Zurich"

// Each error continues a sentence that begins with the value.
var (
	errSyntax        = errors.New("is not a valid time; write it like 2026-03-01T14:32:07Z, 2026-03-01 14:32 Europe/Zurich or 2026-03-01")
	errCalendar      = errors.New("is not a valid date or time; check the month, the day and the time")
	errNoZone        = errors.New("has no time zone; add " + zoneAdvice)
	errUnknownZone   = errors.New("has an unknown time zone; use " + zoneAdvice)
	errZonesDisagree = errors.New("has an offset that disagrees with its zone at that time; correct one of the two, or leave it out")
	errRepeated      = errors.New("occurs twice, because the clocks are put back; use an offset like +01:00 instead of the zone name")
	errWinterTime    = errors.New("falls in daylight saving time, but names standard time; use " + zoneAdvice)
	errSkipped       = errors.New("does not exist, because the clocks are put forward; use another time")
)

// Parse reads a timestamp, and returns it in UTC. A date alone is the start of that day in UTC.
// A time of day without a zone is refused: any guess would be hours off for somebody.
// The error is an ErrInvalid, in which name says what the caller calls the value.
func Parse(name, text string) (time.Time, error) {
	ts, err := parseArgument(name, text)
	return ts.Time, err
}

func parseArgument(name, text string) (Timestamp, error) {
	ts, err := argumentPolicy.parse(text)
	if err == nil && ts.HasClock && !ts.HasZone {
		err = errNoZone
	}
	if err != nil {
		return Timestamp{}, firn.Errorf(firn.ErrInvalid, "%s %.64q %v", name, text, err)
	}
	return ts, nil
}

// Scan reads a timestamp with or without a zone. It is fast enough to run for each row of a query.
func Scan(text string) (Timestamp, error) { return policy{}.parse(text) }

// HasDate reports whether an argument is meant as a timestamp, even a wrong one, and not as a
// number or a duration.
func HasDate(text string) bool {
	text = singleSpaced(text)
	if hasISODate(text) {
		return true
	}
	if _, err := ParseSpan(text); err == nil || isDigits(text) {
		return false
	}
	_, err := Scan(text)
	return !errors.Is(err, errSyntax)
}

// IsPlainISO reports whether a text has nothing but a date like 2026-03-01, a 24-hour time of day, and an
// offset or a zone like Europe/Zurich. It need not be in the calendar. Callers that do not know whether
// a text is meant as a time ask this first: 2026.3.1 may be a version, 20260301 an order number, and
// "2026-03-01T10:00:00Z ERR" a line of a log.
func IsPlainISO(text string) bool {
	if !LooksISO(text) {
		return false
	}
	zone := strings.TrimLeft(text[len(time.DateOnly):], "Tt 0123456789:.,")
	_, isOffset := parseOffset(zone)
	isName := strings.Contains(zone, "/") && !strings.ContainsFunc(zone, unicode.IsSpace)
	return zone == "" || isOffset || isName
}

// LooksISO reports whether a text is a date like 2026-03-01, or begins with one and a time of day.
func LooksISO(text string) bool {
	if !hasISODate(text) {
		return false
	}
	s := scanner{rest: text[len(time.DateOnly):]}
	return s.rest == "" || s.skip("T t") && startsWithClock(s.rest)
}

// policy is what callers decide about a timestamp's zone.
type policy struct {
	// minusAfterDate reads 2026-03-01-05 as a date and an offset. In data it is more likely an hour
	// or a serial number.
	minusAfterDate bool

	// winterNameInSummer reads names such as CET and EST in summer too, as the IANA zones of these names.
	// In data they may mean either a fixed offset or the local time.
	winterNameInSummer bool

	// ignoreSecondZone does not check the name in +01:00[Europe/Zurich]. The zone may have had other
	// rules when the data was written.
	ignoreSecondZone bool

	// reloadZones bypasses the cache, so that a due time follows an update of the host's zones.
	reloadZones bool
}

var (
	argumentPolicy = policy{minusAfterDate: true, winterNameInSummer: true, reloadZones: true}
	dataPolicy     = policy{ignoreSecondZone: true}
)

func (p policy) parse(text string) (Timestamp, error) {
	text = singleSpaced(text)
	if strings.HasPrefix(text, "/") {
		return parseDotNet(text)
	}
	f, ok := scanFields(text)
	hasMinusAfterDate := !f.hasClock && strings.HasPrefix(f.zone, "-")
	if !ok || hasMinusAfterDate && !p.minusAfterDate {
		return Timestamp{}, errSyntax
	}
	t, err := f.wallTime()
	if err == nil && f.zone != "" {
		t, err = p.resolve(t, f.zone)
	}
	if err != nil {
		return Timestamp{}, err
	}
	if f.second == 60 {
		if endsUTCDay := f.zone != "" && t.Hour() == 23 && t.Minute() == 59; !endsUTCDay {
			return Timestamp{}, errCalendar
		}
	}
	return Timestamp{Time: t, HasClock: f.hasClock, HasZone: f.zone != ""}, nil
}

// wallTime returns the fields as a time in UTC. A leap second becomes the second before it, so that
// it stays in its day.
func (f *fields) wallTime() (time.Time, error) {
	date := time.Date(f.year, time.Month(f.month), f.day, 0, 0, 0, 0, time.UTC)
	clock := time.Duration(f.hour*3600+f.minute*60+min(f.second, 59))*time.Second + time.Duration(f.nanos)
	isDate := 1 <= f.month && f.month <= 12 && date.Day() == f.day
	isClock := f.minute < 60 && f.second <= 60 && clock <= 24*time.Hour
	if !isDate || !isClock {
		return time.Time{}, errCalendar
	}
	return date.Add(clock), nil
}

// dotNetDate is a time in the JSON of Windows PowerShell. The number is in UTC, whatever follows it.
var dotNetDate = regexp.MustCompile(`^/Date\((\d{1,13})(?:[+-]\d{4})?\)/$`)

func parseDotNet(text string) (Timestamp, error) {
	m := dotNetDate.FindStringSubmatch(text)
	if m == nil {
		return Timestamp{}, errSyntax
	}
	millis, _ := strconv.ParseInt(m[1], 10, 64) // 13 digits always fit
	return Timestamp{Time: time.UnixMilli(millis).UTC(), HasClock: true, HasZone: true}, nil
}
