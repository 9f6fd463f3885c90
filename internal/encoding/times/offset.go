package times

import (
	"regexp"
	"strings"
	"time"
)

// winterNames are the IANA zones that are also the abbreviation of a winter time, each with a zone that
// knows when it is summer.
var winterNames = map[string]string{
	"CET": "CET", "EET": "EET", "MET": "MET", "WET": "WET", "EST": "America/New_York", "MST": "America/Denver",
}

// resolve returns the instant of a wall time, given the text that follows it.
func (p policy) resolve(wall time.Time, text string) (time.Time, error) {
	if offset, ok := parseOffset(text); ok {
		return wall.Add(-offset), nil
	}
	name, secondName := splitZone(text)
	zone := p.location(name)
	if zone == nil {
		return time.Time{}, errUnknownZone
	}
	t, err := onlyInstant(wall, zone)
	if region := p.location(winterNames[name]); region != nil && t.In(region).IsDST() && !p.winterNameInSummer {
		return time.Time{}, errWinterTime
	}
	if err != nil || secondName == "" || p.ignoreSecondZone {
		return t, err
	}
	second := p.location(secondName)
	if second == nil {
		return time.Time{}, errUnknownZone
	}
	if offsetAt(t, second) != wall.Sub(t) {
		return time.Time{}, errZonesDisagree
	}
	return t, nil
}

var (
	bracketed   = regexp.MustCompile(`^\[!?([^\[\]]+)\](?:\[!?u-ca=(?:iso8601|gregory)\])?$`)
	abbreviated = regexp.MustCompile(`(?i)^(z|[+-]\d{4}) ([a-z]{3}|[a-z]{3,4}t|wita|(?:gmt)?[+-]\d+)$`)
)

// splitZone returns the zone that decides the instant, and a second one that should agree with it.
// Each is an offset or a name.
//
//	Europe/Zurich
//	[Europe/Zurich], +01:00[Europe/Zurich]  RFC 9557
//	GMT+0100 (Central European Time)        JavaScript and e-mail; a comment that is no offset is ignored
//	+0100 CET                               Go; the abbreviation is ignored
func splitZone(text string) (zone, second string) {
	end := strings.IndexAny(text, " [")
	if end < 0 {
		return text, ""
	}
	zone, suffix := text[:end], text[end:]
	if strings.HasPrefix(suffix, " (") && strings.HasSuffix(suffix, ")") {
		comment := strings.Trim(suffix, " ()")
		if _, isOffset := parseOffset(comment); isOffset {
			return zone, comment
		}
		return zone, ""
	}
	if strings.HasPrefix(suffix, "[") && strings.HasSuffix(suffix, "]") {
		if m := bracketed.FindStringSubmatch(suffix); m != nil {
			suffix = m[1]
		}
		if zone == "" {
			return suffix, ""
		}
		return zone, suffix
	}
	if !abbreviated.MatchString(text) {
		return text, ""
	}
	if offset, _ := parseOffset(zone); offset != 0 && strings.EqualFold(suffix, " UTC") {
		return text, "" // a contradiction, and so no zone
	}
	return zone, ""
}

// parseOffset reads Z, UTC, GMT, and +01, +0100, +01:00 or +01:00:00, which may follow UTC or GMT.
// The limits are those of time.Parse.
func parseOffset(text string) (time.Duration, bool) {
	s := scanner{rest: text}
	if s.skip("Zz") {
		return 0, s.rest == ""
	}
	if s.skipWord("utc", "gmt") && s.rest == "" {
		return 0, true
	}
	unit := time.Second
	if s.skip("-") {
		unit = -unit
	} else if !s.skip("+") {
		return 0, false
	}
	hours, minutes, seconds := s.number(2, 2), 0, 0
	hasColon := s.skip(":")
	if hasColon || s.atDigit() {
		minutes = s.number(2, 2)
	}
	if hasColon && s.skip(":") {
		seconds = s.number(2, 2)
	}
	s.require(s.rest == "" && hours <= 24 && max(minutes, seconds) <= 60)
	return time.Duration(hours*3600+minutes*60+seconds) * unit, !s.failed
}

// location returns the zone with an offset or a name, or nil.
func (p policy) location(name string) *time.Location {
	switch offset, isOffset := parseOffset(name); {
	case isOffset:
		return time.FixedZone("", int(offset/time.Second))
	case !mayNameZone(name):
		return nil
	case p.reloadZones:
		zone, _ := time.LoadLocation(name) // nil if it is unknown
		return zone
	}
	return namedZones.load(name)
}

// mayNameZone spares most words a look-up. It excludes Local and localtime, which differ between hosts.
func mayNameZone(name string) bool {
	const bytesMax = 64
	if name == "" || len(name) > bytesMax || strings.Contains(name, " ") {
		return false
	}
	isCapitalised := 'A' <= name[0] && name[0] <= 'Z'
	return name != "Local" && (isCapitalised || strings.Contains(name, "/"))
}

// onlyInstant returns the instant at which a zone's clocks show a time, if there is exactly one.
func onlyInstant(wall time.Time, zone *time.Location) (time.Time, error) {
	before, after := offsetAt(wall.AddDate(0, 0, -1), zone), offsetAt(wall.AddDate(0, 0, 1), zone)
	fits := func(offset time.Duration) bool { return offsetAt(wall.Add(-offset), zone) == offset }
	switch {
	case before != after && fits(before) && fits(after):
		return time.Time{}, errRepeated
	case fits(before):
		return wall.Add(-before), nil
	case fits(after):
		return wall.Add(-after), nil
	}
	return time.Time{}, errSkipped
}

func offsetAt(t time.Time, zone *time.Location) time.Duration {
	_, seconds := t.In(zone).Zone()
	return time.Duration(seconds) * time.Second
}
