package times

import (
	"strings"
	"time"
)

// The grammar has only the forms in which day and month cannot be confused. It ignores the case of
// letters, except in the names of zones.
//
//	timestamp = date [separator clock [zone]]
//	          | YYYY-MM-DD zone
//	          | [weekday] month day clock [zone] YYYY    Sun Mar 1 14:30:00 UTC 2026
//	          | YYYYMMDD [[T] hhmm[ss] [zone]]           20260301T1430Z
//	date      = YYYY month day                           2026-03-01, 2026/3/1, 2026.Mar.01
//	          | [weekday] day month YYYY                 Sun, 1 Mar 2026; the month is a name
//	          | [weekday] month day YYYY                 March 1st, 2026; likewise
//	separator = "T" | ":" | "_" | [","] " " ["at "]
//	clock     = h[h]:mm[:ss[.fraction]] [AM | PM]
//
// splitZone has the forms of a zone. The rows of views depend on the grammar: a change to what it
// accepts needs a new timesVersion there.

// fields are the parts of a timestamp as they are written. They need not be in the calendar.
type fields struct {
	year, month, day            int
	hour, minute, second, nanos int
	hasClock                    bool
	zone                        string // all that follows the date and the clock
}

// scanner reads one form. After a mismatch it continues harmlessly, so a form needs one check.
type scanner struct {
	fields
	rest   string
	failed bool
}

// scanFields splits a text whose spaces are single.
func scanFields(text string) (fields, bool) {
	s := scanner{rest: text}
	switch digits := countDigits(text); {
	case digits == len("2006"):
		s.yearFirst()
	case digits >= len("20060102"):
		s.compact()
	default:
		s.yearLast()
	}
	s.zone = strings.TrimPrefix(s.rest, " ")
	s.require(s.hasClock || s.rest == "" || hasISODate(text))
	return s.fields, !s.failed
}

func (s *scanner) yearFirst() {
	s.year = s.number(4, 4)
	s.require(s.skip("-/."))
	if s.atDigit() {
		s.month = s.number(1, 2)
	} else {
		s.monthName()
	}
	s.require(s.skip("-/."))
	s.day = s.number(1, 2)
	s.optionalClock()
}

func (s *scanner) compact() {
	s.year, s.month, s.day = s.number(4, 4), s.number(2, 2), s.number(2, 2)
	s.require(1900 <= s.year && s.year < 2100)
	if s.rest == "" {
		return
	}
	s.skip("Tt-_ ")
	s.hour, s.minute, s.hasClock = s.number(2, 2), s.number(2, 2), true
	if s.atDigit() {
		s.seconds()
	}
}

func (s *scanner) yearLast() {
	if s.skipWord("mon", "tue", "wed", "thu", "fri", "sat", "sun") {
		s.letters()
		s.skip(",")
		s.require(s.skip(" "))
	}
	if s.atDigit() {
		s.dayAndMonth()
	} else {
		s.monthAndDay()
	}
	if startsWithClock(s.rest) {
		s.clockAndYear()
		return
	}
	s.year = s.number(4, 4)
	s.optionalClock()
}

func (s *scanner) dayAndMonth() {
	s.ordinalDay()
	s.skip("-/ ")
	s.monthName()
	s.skip(".")
	s.skip(",")
	s.skip("-/ ")
}

func (s *scanner) monthAndDay() {
	s.monthName()
	s.skip(".")
	s.require(s.skip("-/ "))
	s.rest = strings.TrimLeft(s.rest, "-/ ")
	s.ordinalDay()
	s.skip(",")
	s.require(s.skip("-/ "))
}

// clockAndYear leaves the zone that is between the two.
func (s *scanner) clockAndYear() {
	s.clock()
	end := max(0, len(s.rest)-len(" 2006"))
	zone := s.rest[:end]
	s.rest = s.rest[end:]
	s.require(s.skip(" "))
	s.year = s.number(4, 4)
	s.rest = zone
}

func (s *scanner) ordinalDay() {
	s.day = s.number(1, 2)
	s.skipWord("st", "nd", "rd", "th", ".")
}

// monthName reads an English name, or at least its first three letters.
func (s *scanner) monthName() {
	name := s.letters()
	for m := time.January; m <= time.December && len(name) >= 3; m++ {
		if hasPrefixFold(m.String(), name) {
			s.month = int(m)
			return
		}
	}
	s.failed = true
}

func (s *scanner) optionalClock() {
	afterDate := s.rest
	hasSeparator := s.skip("Tt:_") || s.skipWord(" at ", " ", ", at ", ", ")
	if hasSeparator && startsWithClock(s.rest) {
		s.clock()
	} else {
		s.rest = afterDate
	}
}

func (s *scanner) clock() {
	s.hour, s.hasClock = s.number(1, 2), true
	s.require(s.skip(":"))
	s.minute = s.number(2, 2)
	if s.skip(":") {
		s.seconds()
	}
	if hasPrefixFold(strings.TrimPrefix(s.rest, " "), "America/") {
		return
	}
	if s.skipWord("am", " am") {
		s.require(s.hour <= 12)
		s.hour %= 12
	} else if s.skipWord("pm", " pm") {
		s.require(s.hour <= 12)
		s.hour = s.hour%12 + 12
	}
}

// seconds drops the digits after the nanoseconds.
func (s *scanner) seconds() {
	s.second = s.number(2, 2)
	if !s.skip(".,") {
		return
	}
	s.require(s.atDigit())
	for unit := int(time.Second / 10); s.atDigit(); unit /= 10 {
		s.nanos += s.number(1, 1) * unit
	}
}

func (s *scanner) require(ok bool) { s.failed = s.failed || !ok }

func (s *scanner) atDigit() bool { return s.rest != "" && isDigit(s.rest[0]) }

func (s *scanner) number(digitsMin, digitsMax int) (n int) {
	i := 0
	for ; i < min(digitsMax, len(s.rest)) && isDigit(s.rest[i]); i++ {
		n = 10*n + int(s.rest[i]-'0')
	}
	s.require(i >= digitsMin)
	s.rest = s.rest[i:]
	return n
}

func (s *scanner) letters() string {
	i := 0
	for i < len(s.rest) && isLetter(s.rest[i]) {
		i++
	}
	word := s.rest[:i]
	s.rest = s.rest[i:]
	return word
}

// skip consumes the next byte if it is in a set.
func (s *scanner) skip(set string) bool {
	for i := 0; i < len(set) && s.rest != ""; i++ {
		if s.rest[0] == set[i] {
			s.rest = s.rest[1:]
			return true
		}
	}
	return false
}

// skipWord consumes the first of some words that comes next.
func (s *scanner) skipWord(words ...string) bool {
	for _, word := range words {
		if hasPrefixFold(s.rest, word) {
			s.rest = s.rest[len(word):]
			return true
		}
	}
	return false
}

func hasISODate(text string) bool {
	if len(text) < len(time.DateOnly) || text[4] != '-' || text[7] != '-' {
		return false
	}
	return countDigits(text) == 4 && countDigits(text[5:]) == 2 && countDigits(text[8:]) >= 2
}

func startsWithClock(text string) bool {
	digits := countDigits(text)
	return 1 <= digits && digits <= 2 && strings.HasPrefix(text[digits:], ":")
}

// singleSpaced trims a text, and replaces each run of white space, no-break spaces too, with a space.
func singleSpaced(text string) string {
	for i := range len(text) {
		if c := text[i]; ' ' < c && c <= '~' {
			continue
		}
		isInside := 0 < i && i < len(text)-1
		if text[i] != ' ' || !isInside || text[i+1] == ' ' {
			return strings.Join(strings.Fields(text), " ")
		}
	}
	return text
}

const lowerCaseBit = 'a' - 'A'

// hasPrefixFold needs a prefix that is not empty. The first byte decides most calls.
func hasPrefixFold(text, prefix string) bool {
	return len(text) >= len(prefix) && text[0]|lowerCaseBit == prefix[0]|lowerCaseBit && strings.EqualFold(text[:len(prefix)], prefix)
}

func countDigits(text string) (n int) {
	for n < len(text) && isDigit(text[n]) {
		n++
	}
	return n
}

func isDigit(c byte) bool  { return '0' <= c && c <= '9' }
func isLetter(c byte) bool { return 'a' <= c|lowerCaseBit && c|lowerCaseBit <= 'z' }
