package sqlfunc

import (
	"bytes"
	"time"

	"github.com/firndb/firn"
)

// Instant is the collation of times. They are stored as text in firn.SQLTimeLayout, which sorts by
// instant. What they are compared with is written in many ways, so it brings both sides into that form.
const Instant = "instant"

const timeBytesMax = 64 // longer text is no time

// ParseTime reads RFC 3339, and the shorter forms of SQLite. Without a zone a time is in UTC.
func ParseTime(text string) (time.Time, bool) {
	const date = len(time.DateOnly)
	if len(text) < date || len(text) > timeBytesMax || text[4] != '-' {
		return time.Time{}, false
	}
	if len(text) > date && text[date] == ' ' {
		text = text[:date] + "T" + text[date+1:]
	}
	for _, layout := range []string{time.RFC3339, time.DateOnly, "2006-01-02T15:04:05", "2006-01-02T15:04:05Z0700", "2006-01-02T15:04:05Z07", "2006-01-02T15:04Z07:00", "2006-01-02T15:04"} {
		if t, err := time.Parse(layout, text); err == nil {
			t = t.UTC()
			return t, t.Year() >= 0 && t.Year() <= 9999
		}
	}
	return time.Time{}, false
}

// StoredTime returns a time as it is stored.
func StoredTime(text string) (string, bool) {
	t, ok := ParseTime(text)
	if !ok || LooksStored(text) {
		return text, ok
	}
	return t.Format(firn.SQLTimeLayout), true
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
