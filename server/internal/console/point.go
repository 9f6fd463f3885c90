package console

import (
	"regexp"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/times"
)

// shownTime matches a time as pages show it, without the word UTC.
var shownTime = regexp.MustCompile(`^\S+ +\d\d?:\d\d(:[0-5]\d([.,]\d+)?([+-]\d\d:\d\d)?)?$`)

// parsePoint reads a point as the command line takes it, or a time as the
// console shows it. A time without a zone is in UTC.
func (v *visit) parsePoint(text string, oneStream bool) (firn.Point, error) {
	text = strings.TrimSpace(text)
	bare := strings.Replace(text, " UTC", "", 1)
	isShown := shownTime.MatchString(bare)
	if isShown {
		text = bare
	}
	ts, err := times.Scan(text)
	lacksZone := ts.HasClock && !ts.HasZone && times.HasDate(text) // a number is a position
	if err == nil && (isShown || lacksZone) {
		t := ts.Time
		// Pages leave out fractions of a second. A time that was copied from an
		// event must still include that event.
		if isShown && t.Nanosecond() == 0 && v.clock.Now().Sub(t) > time.Second {
			t = t.Add(time.Second - time.Microsecond)
		}
		text = firnTime(t)
	}
	return times.ParsePoint("the value", text, oneStream, v.clock.Now())
}

// parseStart reads the beginning of a range. A time without a fraction includes all of its second.
func (v *visit) parseStart(text string) (firn.Point, error) {
	point, err := v.parsePoint(text, false)
	if t := point.Moment(); !t.IsZero() && !strings.ContainsAny(text, ".,") {
		point = firn.MomentPoint(t.Truncate(time.Second))
	}
	return point, err
}

// pointParams are the parameters that take a point, by route.
var pointParams = map[string][]string{
	"GET /console/stream": {"at", "compare"}, "GET /console/sql": {"at"}, "GET /console/live": {"until"},
	"GET /console/rewind": {"to"}, "GET /console/redeliver": {"from", "to"},
}

// pinTimes replaces times such as 30d, so that the address shows the same later.
func (v *visit) pinTimes() {
	for _, name := range pointParams[v.r.Pattern] {
		text := strings.TrimSpace(v.param(name))
		if point, err := v.parsePoint(text, true); err == nil && !point.Moment().IsZero() && !times.HasDate(text) {
			v.r.Form.Set(name, point.String())
			v.r.URL.RawQuery = v.r.Form.Encode()
			v.absolute = v.address()
		}
	}
}
