package upcaster

import (
	"math/bits"
	"strings"
	"unicode"
	"unicode/utf8"
)

// The shorter a value is, the more often it occurs by chance. So it counts as found
//
//	with 1 or 2 bytes, or up to 4 without a letter  as the whole value of a field of the same name
//	with up to 7 bytes, or without a letter          as a whole word
//	otherwise                                        anywhere
//
// Case is ignored, and only the first 64 bytes are compared.
const (
	wordBytesMin     = 3
	numberBytesMin   = 5
	anywhereBytesMin = 8
	valueBytesMax    = 64

	valuesMax = 100_000 // which take about 15 MB
)

// valueSet has the values that an erasure replaces. A search takes the same time for any number of them.
type valueSet struct {
	values  map[string]bool
	lengths map[string]uint64 // by the first wordBytesMin bytes; bit n-1: a value has n bytes
	short   map[shortValue]bool
	partial bool // some values are missing
}

type shortValue struct{ field, text string }

func newValueSet() *valueSet {
	return &valueSet{values: map[string]bool{}, lengths: map[string]uint64{}, short: map[shortValue]bool{}}
}

func folded(text string) string { return strings.ToLower(strings.TrimSpace(text)) }

func firstBytes(text string) string { return strings.Clone(text[:min(len(text), valueBytesMax)]) }

func hasLetter(text string) bool { return strings.ContainsFunc(text, unicode.IsLetter) }

// add reports false if there is no room for the value.
func (s *valueSet) add(t *eventText) bool {
	if !utf8.ValidString(t.text) {
		return true // binary data is not searched for: much of it begins alike
	}
	text := firstBytes(folded(t.text))
	if !s.values[text] && len(s.values)+len(s.short) >= valuesMax {
		return false
	}
	s.values[text] = true
	isShortNumber := len(text) < numberBytesMin && !hasLetter(text)
	if len(text) >= wordBytesMin && !isShortNumber {
		s.lengths[text[:wordBytesMin]] |= 1 << (len(text) - 1)
	} else if len(s.short) < valuesMax {
		s.short[shortValue{firstBytes(t.field()), text}] = true
	}
	return true
}

// occursIn reports whether a text has one of the values.
func (s *valueSet) occursIn(t *eventText) bool {
	text := folded(t.text)
	if !t.isKey && len(text) < numberBytesMin && s.short[shortValue{firstBytes(t.field()), text}] {
		return true
	}
	return s.search(text, func(from, to int) bool {
		if to-from >= anywhereBytesMin && hasLetter(text[from:to]) {
			return true
		}
		before, _ := utf8.DecodeLastRuneInString(text[:from])
		after, _ := utf8.DecodeRuneInString(text[to:])
		return to-from == valueBytesMax || !continuesWord(before) && !continuesWord(after)
	})
}

// continuesWord is false for scripts without case, some of which put no blanks between words.
func continuesWord(r rune) bool { return unicode.IsLower(r) || unicode.IsDigit(r) }

// mayBeIn reports whether showing a key could show a value.
func (s *valueSet) mayBeIn(key string) bool {
	key = folded(key)
	return s.partial || s.values[key] || s.search(key, func(_, _ int) bool { return true })
}

func (s *valueSet) search(text string, counts func(from, to int) bool) bool {
	for from := 0; from+wordBytesMin <= len(text); from++ {
		for lengths := s.lengths[text[from:from+wordBytesMin]]; lengths != 0; lengths &= lengths - 1 {
			to := from + bits.TrailingZeros64(lengths) + 1
			if to <= len(text) && s.values[text[from:to]] && counts(from, to) {
				return true
			}
		}
	}
	return false
}
