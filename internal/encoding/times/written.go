package times

import (
	"slices"
	"strings"
	"time"
)

// Written is what a timestamp says without a time zone database, so it is the same on every host.
// The results of rules depend on which texts are one.
type Written struct {
	Wall      time.Time // the date and the time of day, as if in UTC
	Offset    time.Duration
	HasClock  bool
	HasOffset bool
	ZoneName  string // of a timestamp that has a name instead of an offset

	// MayBeSlot says that the offset can also be the end of a period, as in 2026-03-01 08:00-09:00.
	MayBeSlot bool
}

// Instant takes a timestamp without an offset to be in UTC.
func (w Written) Instant() time.Time { return w.Wall.Add(-w.Offset) }

// MayBeWritten is false for most texts that [ScanWritten] refuses, and is much faster.
func MayBeWritten(text string) bool {
	const bytesMax = 100
	if len(text) < len(time.DateOnly) || len(text) > bytesMax {
		return false
	}
	if text[4] == '-' && text[7] == '-' || text[8] == 'T' && isDigit(text[7]) {
		return true
	}
	colon := strings.LastIndexByte(text, ':')
	return colon > len("2006/1/2") && isDigit(text[colon-1])
}

// ScanWritten reads a text that may be anything. It accepts a date like 2026-03-01, and the
// timestamps that have a time of day. So the version 2026.3.1 is not one.
func ScanWritten(text string) (Written, bool) {
	if !MayBeWritten(text) {
		return Written{}, false
	}
	f, ok := scanFields(text)
	isDate := len(text) == len(time.DateOnly) && hasISODate(text)
	if !ok || !f.hasClock && !isDate {
		return Written{}, false
	}
	wall, err := f.wallTime()
	w := Written{Wall: wall, HasClock: f.hasClock}
	if err != nil || f.zone == "" {
		return w, err == nil
	}
	zone, _ := splitZone(f.zone)
	if w.Offset, w.HasOffset = parseOffset(zone); w.HasOffset {
		isLogLine := len(zone) == len("Z") && strings.HasPrefix(f.zone[1:], " ") // 2026-03-01T10:00:00Z ERR
		isSlot := w.checkSlot(text)
		return w, !isLogLine && !isSlot
	}
	w.Offset, w.ZoneName = 0, zone
	area, _, hasCity := strings.Cut(zone, "/")
	isRegion := hasCity && mayNameZone(zone) && slices.Contains(zoneAreas, area)
	return w, isRegion || slices.Contains(zoneAbbreviations, zone)
}

// zoneAbbreviations leaves out those that are more often words, such as CAT and EAT.
var zoneAbbreviations = strings.Fields(`WET WEST BST CET CEST MET MEST MEZ MESZ EET EEST MSK
	NST NDT AST ADT EST EDT CST CDT MST MDT PST PDT AKST AKDT HST BRT WAT SAST
	IST IDT PKT WIB SGT HKT JST KST AWST ACST ACDT AEST AEDT NZST NZDT`)

// zoneAreas begin the names in the IANA database, so Room/A is no zone.
var zoneAreas = strings.Fields("Africa America Antarctica Arctic Asia Atlantic Australia Brazil Canada Chile Etc Europe Indian Mexico Pacific US")

// checkSlot sets MayBeSlot, and reports whether the text is clearly a period: hardly anybody
// lives more than 10 hours west of UTC, and no zone is more than 12.
func (w *Written) checkSlot(text string) (isSlot bool) {
	const period = len("10:00-11:00")
	if len(text) <= period {
		return false
	}
	separator, rest := text[len(text)-period-1], text[len(text)-period:]
	if separator == ':' || rest[2] != ':' || rest[5] != '-' || rest[8] != ':' {
		return false
	}
	w.MayBeSlot = separator == ' '
	endsLate := w.MayBeSlot && rest[6:] > max(rest[:5], "10:00")
	return endsLate || rest[6:] > "12:00"
}
