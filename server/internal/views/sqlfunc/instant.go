package sqlfunc

import (
	"bytes"
	"time"

	"github.com/firndb/firn"
)

// Times are stored as text in firn.SQLTimeLayout, which sorts by instant. What they are
// compared with is written in many ways, so their collation brings both sides into that form.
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

// CompareInstants is the collation. Text that is no time, such as "2026-03", compares as it is.
func CompareInstants(a, b []byte) int { return bytes.Compare(asStored(a), asStored(b)) }

func asStored(text []byte) []byte {
	if LooksStored(text) || len(text) > timeBytesMax {
		return text
	}
	stored, _ := StoredTime(string(text))
	return []byte(stored)
}
