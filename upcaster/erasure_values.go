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

	valuesMax = 100_000 // which take some tens of MB
)

// valueSet has the values that an erasure replaces. A search takes the same time for any number of them.
type valueSet struct {
	values  map[string]bool
	lengths map[string]uint64 // by the first wordBytesMin bytes; bit n-1: a value has n bytes
	fields  map[fieldValue]bool
	names   map[string]bool // the capitalised words within the values
	partial bool            // some values are missing
}

type fieldValue struct{ field, text string }

func newValueSet() *valueSet {
	return &valueSet{values: map[string]bool{}, lengths: map[string]uint64{}, fields: map[fieldValue]bool{}, names: map[string]bool{}}
}

func folded(text string) string { return strings.ToLower(strings.TrimSpace(text)) }

func firstBytes(text string) string { return strings.Clone(text[:min(len(text), valueBytesMax)]) }

func hasLetter(text string) bool { return strings.ContainsFunc(text, unicode.IsLetter) }

// add reports false if there is no room for the value.
func (s *valueSet) add(t *eventText) bool {
	if !utf8.ValidString(t.text) {
		return true // binary data is not searched for: much of it begins alike
	}
	v := fieldValueOf(t)
	if !s.fields[v] && len(s.fields) >= valuesMax {
		return false
	}
	text := v.text
	s.values[text], s.fields[v] = true, true
	isShortNumber := len(text) < numberBytesMin && !hasLetter(text)
	if len(text) >= wordBytesMin && !isShortNumber {
		s.lengths[text[:wordBytesMin]] |= 1 << (len(text) - 1)
	}
	for word := range strings.FieldsFuncSeq(firstBytes(t.text), func(r rune) bool { return !unicode.IsLetter(r) }) {
		if first, _ := utf8.DecodeRuneInString(word); unicode.IsUpper(first) && len(s.names) < valuesMax {
			s.names[word] = true
		}
	}
	return true
}

func fieldValueOf(t *eventText) fieldValue {
	return fieldValue{firstBytes(t.field()), firstBytes(folded(t.text))}
}

// inSameField reports whether a text is a value that was replaced in a field of the same name.
func (s *valueSet) inSameField(t *eventText) bool { return !t.isKey && s.fields[fieldValueOf(t)] }

// occursIn reports whether a text has one of the values.
func (s *valueSet) occursIn(t *eventText) bool {
	text := folded(t.text)
	if len(text) < numberBytesMin && s.inSameField(t) {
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

// mayBeIn reports whether showing a key could show a value, or a name within one.
func (s *valueSet) mayBeIn(key string) bool {
	if s.names[key] {
		return true
	}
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
