package sqlfunc

import (
	"bytes"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/times"
)

// Instant is the collation of times. They are stored as text in firn.SQLTimeLayout, which sorts by
// instant. What they are compared with is written in many ways, so it brings both sides into that form.
const Instant = "instant"

const timeBytesMax = 64 // longer text is no time

// ParseTime reads a text that may or may not be meant as a time, so it must look like ISO 8601.
// Without a zone a time is in UTC. Digits after the microseconds may be dropped.
func ParseTime(text string) (time.Time, bool) {
	if len(text) < len(time.DateOnly) || len(text) > timeBytesMax || text[4] != '-' {
		return time.Time{}, false
	}
	if r, ok := parseDateAndClock([]byte(text)); ok && r.excessDays == 0 && isStrict(text) {
		return r.fields(), year0 <= r.micros && r.micros < year10000
	}
	if !times.IsPlainISO(text) {
		return time.Time{}, false
	}
	ts, ok := scanTime(text)
	return ts.Time, ok
}

// isStrict reports whether a text that parseDateAndClock has read takes none of SQLite's liberties:
// more or fewer separators, the hour 24, or a small z.
func isStrict(text string) bool {
	clock := text[len(time.DateOnly):]
	if len(clock) < len("T15:04") {
		return clock == ""
	}
	hasSeparator := clock[0] == 'T' || clock[0] == ' '
	return hasSeparator && clock[1:3] != "24" && !strings.ContainsAny(clock[1:], spaces+"Tz")
}

// scanTime defines what a column of times takes.
func scanTime(text string) (times.Timestamp, bool) {
	if len(text) > times.FieldBytesMax {
		return times.Timestamp{}, false
	}
	ts, err := times.Scan(text)
	micros := ts.Time.UnixMicro()
	return ts, err == nil && year0 <= micros && micros < year10000
}

// StoredTime returns a timestamp of any form as it is stored. It returns other text unchanged.
func StoredTime(text string) (string, bool) {
	stored := text
	if len(text) == len(time.DateOnly) {
		stored += "T00:00:00.000000Z"
	}
	if isPlainlyStored([]byte(stored)) {
		return stored, true
	}
	t, ok := ParseTime(text)
	if !ok {
		ts, ok := scanTime(text)
		if !ok {
			return text, false
		}
		t = ts.Time
	}
	return string(reading{micros: t.UnixMicro()}.appendStored(make([]byte, 0, len(firn.SQLTimeLayout)))), true
}

// LooksStored reports whether a text has the shape of a stored time.
func LooksStored[T string | []byte](text T) bool {
	return len(text) == len(firn.SQLTimeLayout) && text[10] == 'T' && text[19] == '.' && text[len(text)-1] == 'Z'
}

// CompareInstants is the collation. It compares a key that each text has by itself, so it is a
// total order on any texts. A stored time is its own key, on which the indexes in files depend.
func CompareInstants(a, b []byte) int {
	if LooksStored(a) && LooksStored(b) {
		return bytes.Compare(a, b)
	}
	var bufferA, bufferB [timeBytesMax]byte
	return bytes.Compare(instantKey(bufferA[:0], a), instantKey(bufferB[:0], b))
}

// instantKey returns the stored form of a time. The beginning of one, such as "2026-03" or
// "2026-03-01 11", sorts before all times that begin so.
func instantKey(buffer, text []byte) []byte {
	const date = len(time.DateOnly)
	if LooksStored(text) || len(text) > timeBytesMax {
		return text
	}
	if r, ok := parseReading(text); ok && r.excessDays == 0 && r.inRange() {
		return r.appendStored(buffer)
	}
	if len(text) > date && text[4] == '-' && text[date] == ' ' {
		buffer = append(buffer, text...)
		buffer[date] = 'T'
		return buffer
	}
	return text
}
