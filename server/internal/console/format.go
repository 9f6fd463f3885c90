package console

import (
	"fmt"
	"html/template"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/dustin/go-humanize"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testclock"
)

var templateFuncs = template.FuncMap{
	"number":  number,
	"count":   count,
	"size":    humanize.IBytes,
	"span":    span,
	"seconds": seconds,
	"utc":     func(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05 MST") },
	"iso":     firnTime,
	"preview": preview,
	"payload": newPayload,
	"excerpt": newExcerpt,
	"actor":   shortActor,
	"waiting": waitingEvents,
	"join":    strings.Join,
}

// clockFuncs are the functions that need the store's time.
func clockFuncs(clock *testclock.Clock) template.FuncMap {
	return template.FuncMap{
		"now":        clock.Now,
		"clockAhead": clock.Ahead,
		"ago":        func(t time.Time) string { return span(clock.Now().Sub(t)) + " ago" },
		"fromNow":    func(t time.Time) string { return fromNow(t, clock.Now()) },
	}
}

func firnTime(t time.Time) string { return firn.MomentPoint(t).String() }

// number writes a natural number of any type with commas.
func number(n any) string {
	digits := fmt.Sprint(n)
	for i := len(digits) - 3; i > 0; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return digits
}

// count writes "1 event" or "1,200 events".
func count(n any, noun string) string {
	if text := number(n); text != "1" {
		return text + " " + noun + "s"
	}
	return "1 " + noun
}

// span writes a length of time in one unit, rounded down.
func span(d time.Duration) string {
	const day = 24 * time.Hour
	switch {
	case d < time.Second:
		return fmt.Sprint(max(0, d.Milliseconds()), " ms")
	case d < time.Minute:
		return count(int(d/time.Second), "second")
	case d < time.Hour:
		return count(int(d/time.Minute), "minute")
	case d < 2*day:
		return count(int(d/time.Hour), "hour")
	case d < 90*day:
		return count(int(d/day), "day")
	case d < 730*day:
		return count(int(d/(30*day)), "month")
	}
	return count(int(d/(365*day)), "year")
}

// fromNow writes "in 2 hours" or "2 hours ago".
func fromNow(t, now time.Time) string {
	if wait := t.Sub(now); wait > 0 {
		return "in " + span(wait)
	}
	return span(now.Sub(t)) + " ago"
}

func seconds(s float64) string { return span(time.Duration(s * float64(time.Second))) }

// prefix returns at most n bytes of a text, without splitting a character.
func prefix(text []byte, n int) []byte {
	if len(text) <= n {
		return text
	}
	for n > 0 && !utf8.RuneStart(text[n]) {
		n--
	}
	return text[:n]
}

const previewBytesMax = 240

// preview writes a value for a cell of a table.
func preview(value []byte) string {
	shown, size := prefix(value, previewBytesMax), humanize.IBytes(uint64(len(value)))
	switch {
	case isBinary(value):
		return size + " of binary data"
	case len(shown) < len(value):
		return fmt.Sprintf("%s… (%s)", shown, size)
	}
	return string(value)
}
