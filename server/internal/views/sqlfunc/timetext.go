package sqlfunc

import (
	"bytes"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/times"
)

// parseReading reads every form that SQLite or [ParseTime] takes. It runs for each row.
func parseReading(text []byte) (reading, bool) {
	if r, ok := parseDateAndClock(text); ok {
		return r, true
	}
	if len(text) <= len("2006-01-02T15") || len(text) > timeBytesMax || text[4] != '-' {
		return reading{}, false
	}
	s := string(text)
	if !times.IsPlainISO(s) {
		return reading{}, false
	}
	ts, ok := scanTime(s)
	r := reading{micros: ts.Time.UnixMicro()}
	if ts.HasZone {
		r.zone = time.UTC
	}
	return r, ok
}

// isPlainlyStored reports whether a text is a stored time on a day that every year has.
func isPlainlyStored(text []byte) bool {
	if len(text) != len(firn.SQLTimeLayout) {
		return false
	}
	separators := [...]byte{text[4], text[7], text[10], text[13], text[16], text[19], text[26]}
	month := twoDigits(text[5:], 12)
	if string(separators[:]) != "--T::.Z" || month < 1 {
		return false
	}
	// Each is negative if one of its parts is.
	year := twoDigits(text, 99) | twoDigits(text[2:], 99)
	clock := twoDigits(text[11:], 23) | twoDigits(text[14:], 59) | twoDigits(text[17:], 59)
	fraction := twoDigits(text[20:], 99) | twoDigits(text[22:], 99) | twoDigits(text[24:], 99)
	return year|clock|fraction >= 0 && twoDigits(text[8:], monthLengths[month-1]) >= 1
}

var monthLengths = [12]int{31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31}

// parseDateAndClock reads [-]YYYY-MM-DD, and a time of day if one follows.
func parseDateAndClock(text []byte) (r reading, ok bool) {
	sign := 1
	if len(text) > 0 && text[0] == '-' {
		sign, text = -1, text[1:]
	}
	if len(text) < len(time.DateOnly) || text[4] != '-' || text[7] != '-' {
		return r, false
	}
	century, year, month, dayOfMonth := twoDigits(text, 99), twoDigits(text[2:], 99), twoDigits(text[5:], 12), twoDigits(text[8:], 31)
	if min(century, year) < 0 || min(month, dayOfMonth) < 1 {
		return r, false
	}
	r.setDate(sign*(century*100+year), time.Month(month), dayOfMonth)
	for i := len(time.DateOnly); i < len(text); i++ {
		if text[i] != 'T' && !isSpace(text[i]) {
			return withClock(r, text[i:])
		}
	}
	return r, true
}

// withClock adds HH:MM[:SS[.fraction]] to a midnight, and takes an offset into account.
func withClock(r reading, text []byte) (reading, bool) {
	clock, text, ok := cutHoursAndMinutes(text, 24)
	if ok && len(text) >= len(":05") && text[0] == ':' {
		seconds := twoDigits(text[1:], 59)
		clock, text, ok = clock+int64(seconds)*second, text[3:], seconds >= 0
		if len(text) > 0 && text[0] == '.' && beginsWithDigit(text[1:]) {
			text = text[1:]
			for unit := uint32(second / 10); beginsWithDigit(text); unit /= 10 {
				clock, text = clock+int64(text[0]-'0')*int64(unit), text[1:]
			}
		}
	}
	if !ok || clock > day {
		return r, false
	}
	r.micros += clock
	if text = trimSpaces(text); len(text) == 0 {
		return r, true
	}
	offset, ok := parseOffset(text)
	r.micros, r.zone = r.micros-offset, time.UTC
	return r, ok
}

// parseOffset reads Z, +HH:MM or -HH:MM.
func parseOffset(text []byte) (int64, bool) {
	if text[0] != '+' && text[0] != '-' {
		return 0, len(text) == 1 && lowerASCII(text[0]) == 'z'
	}
	offset, rest, ok := cutHoursAndMinutes(text[1:], 14)
	if text[0] == '-' {
		offset = -offset
	}
	return offset, ok && len(rest) == 0
}

func cutHoursAndMinutes(text []byte, hoursMax int) (micros int64, rest []byte, ok bool) {
	if len(text) < len("15:04") || text[2] != ':' {
		return 0, nil, false
	}
	hours, minutes := twoDigits(text, hoursMax), twoDigits(text[3:], 59)
	return int64(hours)*hour + int64(minutes)*minute, text[5:], hours >= 0 && minutes >= 0
}

// twoDigits returns the number in the first two bytes, or -1 if there is none up to limit.
func twoDigits(text []byte, limit int) int {
	tens, ones := int(text[0]-'0'), int(text[1]-'0')
	if ones > 9 || tens*10+ones > limit {
		return -1
	}
	return tens*10 + ones
}

func isSpace(c byte) bool { return c == ' ' || c-'\t' <= '\r'-'\t' }

func trimSpaces(text []byte) []byte {
	if len(text) > 0 && !isSpace(text[0]) && !isSpace(text[len(text)-1]) {
		return text
	}
	return bytes.Trim(text, spaces)
}

// appendDate appends YYYY-MM-DD.
func (r reading) appendDate(text []byte) []byte {
	year, month, dayOfMonth := r.fields().Date()
	text = appendTwo(append(appendYear(text, year), '-'), int(month))
	return appendTwo(append(text, '-'), dayOfMonth)
}

// appendClock appends HH:MM:SS.
func (r reading) appendClock(text []byte) []byte {
	seconds := int(r.since(day) / second)
	text = appendTwo(text, seconds/3600)
	text = appendTwo(append(text, ':'), seconds/60%60)
	return appendTwo(append(text, ':'), seconds%60)
}

func (r reading) appendMillis(text []byte) []byte {
	n := int(r.millis())
	return appendTwo(append(text, '.', byte('0'+n/100)), n%100)
}

func (r reading) appendMicros(text []byte) []byte {
	n := int(r.since(second))
	return appendTwo(appendTwo(appendTwo(append(text, '.'), n/10_000), n/100%100), n%100)
}

// appendTime appends the result of time().
func (r reading) appendTime(text []byte) []byte {
	if r.subsec {
		return r.appendMillis(r.appendClock(text))
	}
	return r.appendClock(text)
}

// appendDatetime appends the result of datetime().
func (r reading) appendDatetime(text []byte) []byte {
	return r.appendTime(append(r.appendDate(text), ' '))
}

// appendWithFraction appends the form of datetime(), and the microseconds unless they are zero.
func (r reading) appendWithFraction(text []byte) []byte {
	text = r.appendClock(append(r.appendDate(text), ' '))
	if r.since(second) == 0 {
		return text
	}
	return r.appendMicros(text)
}

// appendStored appends the form of firn.SQLTimeLayout.
func (r reading) appendStored(text []byte) []byte {
	text = r.appendClock(append(r.appendDate(text), 'T'))
	return append(r.appendMicros(text), 'Z')
}

func appendTwo(text []byte, n int) []byte { return append(text, byte('0'+n/10), byte('0'+n%10)) }
