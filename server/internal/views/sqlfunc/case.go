package sqlfunc

import (
	"unicode"
	"unicode/utf8"

	"github.com/ncruces/go-sqlite3"
)

// toCase makes lower or upper. Each letter maps to one letter, whatever its neighbours and the
// language, as in PostgreSQL with the locale C.UTF-8. So ß stays ß.
func toCase(which int) scalar {
	first := byte('A') // of the ASCII letters that change
	if which == unicode.UpperCase {
		first = 'a'
	}
	return func(s *Statement, ctx sqlite3.Context, args []sqlite3.Value) {
		text := args[0].RawText()
		if text == nil {
			return
		}
		result := append(s.buffer[:0], text...)
		for i, c := range result {
			if c >= utf8.RuneSelf {
				result = appendInCase(result[:i], text[i:], which)
				break
			}
			if c-first < 26 {
				c ^= 'a' - 'A'
			}
			result[i] = c
		}
		s.resultText(ctx, result)
	}
}

func appendInCase(result, text []byte, which int) []byte {
	for len(text) > 0 {
		r, size := utf8.DecodeRune(text)
		switch {
		case r == utf8.RuneError:
			result = append(result, text[:size]...)
		case which == unicode.UpperCase:
			result = utf8.AppendRune(result, unicode.ToUpper(r))
		default:
			result = utf8.AppendRune(result, unicode.ToLower(r))
		}
		text = text[size:]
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
	}
	return unicode.ToLower(r), size
}

func lowerASCII(c byte) byte {
	if c-'A' < 26 {
		c += 'a' - 'A'
	}
	return c
}
