package views

import (
	"bytes"
	"time"

	"github.com/firndb/firn"
)

// Times are stored as text in firn.SQLTimeLayout, which sorts by instant. What they are
// compared with is written in many ways, so their collation brings both sides into that form.
const timeCollation = "instant"

const timeBytesMax = 64 // longer text is no time

// parseTime reads RFC 3339, and the shorter forms of SQLite. Without a zone a time is in UTC.
func parseTime(text string) (time.Time, bool) {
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

// sqlTime returns a time as it is stored.
func sqlTime(text string) (string, bool) {
	t, ok := parseTime(text)
	if !ok || looksStored(text) {
		return text, ok
	}
	return t.Format(firn.SQLTimeLayout), true
}

func looksStored[T string | []byte](text T) bool {
	return len(text) == len(firn.SQLTimeLayout) && text[10] == 'T' && text[19] == '.' && text[len(text)-1] == 'Z'
}

// compareTimes is the collation. Text that is no time, such as "2026-03", compares as it is.
func compareTimes(a, b []byte) int { return bytes.Compare(asStored(a), asStored(b)) }

func asStored(text []byte) []byte {
	if looksStored(text) || len(text) > timeBytesMax {
		return text
	}
	stored, _ := sqlTime(string(text))
	return []byte(stored)
}
