package sqlfunc

import (
	"unicode"
	"unicode/utf8"

	"github.com/ncruces/go-sqlite3"
)

// tabledRunes includes Latin, Greek and Cyrillic.
const tabledRunes = 0x500

// cases saves the binary search of unicode.To.
var cases = func() (all [2][tabledRunes]uint16) {
	for r := range rune(tabledRunes) {
		all[unicode.UpperCase][r], all[unicode.LowerCase][r] = uint16(unicode.ToUpper(r)), uint16(unicode.ToLower(r))
	}
	return all
}()

// toCase makes lower or upper. Each letter maps to one letter, whatever its neighbours and the
// language, as in PostgreSQL with the locale C.UTF-8. So ß stays ß.
func toCase(which int) scalar {
	return func(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
		if text := args[0].RawText(); text != nil {
			s.resultText(ctx, appendInCase(s.buffer[:0], text, which))
		}
	}
}

func appendInCase(result, text []byte, which int) []byte {
	first := byte('A') // of the ASCII letters that change
	if which == unicode.UpperCase {
		first = 'a'
	}
	for i := 0; i < len(text); {
		if c := text[i]; c < utf8.RuneSelf {
			if c-first < 26 {
				c ^= 'a' - 'A'
			}
			result = append(result, c)
			i++
			continue
		}
		r, size := utf8.DecodeRune(text[i:])
		switch {
		case r < tabledRunes:
			result = utf8.AppendRune(result, rune(cases[which][r]))
		case r == utf8.RuneError:
			result = append(result, text[i:i+size]...)
		default:
			result = utf8.AppendRune(result, unicode.To(which, r))
		}
		i += size
	}
	return result
}

// folded returns the first character of a text, in a form that is the same for all its cases.
func folded(text []byte) (r rune, size int) {
	if c := text[0]; c < utf8.RuneSelf {
		return rune(lowerASCII(c)), 1
	}
	r, size = utf8.DecodeRune(text)
	switch {
	case size == 1: // bytes that are not UTF-8 differ from each other
		return unicode.MaxRune + rune(text[0]), 1
	case r == 'ς': // σ at the end of a word
		return 'σ', size
	case r == '\u212A': // the sign for kelvin; if it matched k, no pattern with a k would be plain
		return r, size
	case r < tabledRunes:
		return rune(cases[unicode.LowerCase][r]), size
	}
	return unicode.ToLower(r), size
}

func lowerASCII(c byte) byte {
	if c-'A' < 26 {
		c += 'a' - 'A'
	}
	return c
}
