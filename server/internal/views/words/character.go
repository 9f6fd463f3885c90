package words

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// character is one of a simplified text, in lower case.
type character struct {
	r     rune
	class class
}

type class uint8

const (
	separator class = iota
	letter          // or digit
	unspaced        // of a script that has no spaces between words
	mark            // that belongs to the letter before it, such as a vowel sign of Hindi
	symbol          // such as € or an emoji, which is a word by itself
	sign            // the + or # that ends a word such as C#
)

const (
	longVowelMark = 'ー' // ends many words in kana, but Unicode gives it no script

	// ignoredSymbols are left out of names as often as not.
	ignoredSymbols = "™®©℠\ufffd"

	// joiners can stand inside what people also type as one word.
	joiners = "'’‘`´.-‐_&/·"
)

var unspacedScripts = []*unicode.RangeTable{unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar}

// firstCharacter gives a separator for an empty text.
func firstCharacter(text []byte) (_ character, size int) {
	if len(text) == 0 || text[0] >= utf8.RuneSelf {
		r, size := utf8.DecodeRune(text)
		return character{r, classBeyondASCII(r)}, size
	}
	switch r := rune(text[0]); {
	case 'a' <= r && r <= 'z', '0' <= r && r <= '9':
		return character{r, letter}, 1
	case 'A' <= r && r <= 'Z':
		return character{r + 'a' - 'A', letter}, 1
	case r == '$':
		return character{r, symbol}, 1
	default:
		return character{r, separator}, 1
	}
}

func classBeyondASCII(r rune) class {
	const firstUnspaced = 0x0e00
	switch {
	case '一' <= r && r <= '龥', 'ぁ' <= r && r <= 'ゖ', 'ァ' <= r && r <= 'ヺ': // the common ones need no table
		return unspaced
	case unicode.IsLetter(r), unicode.IsNumber(r):
		if r >= firstUnspaced && (r == longVowelMark || unicode.In(r, unspacedScripts...)) {
			return unspaced
		}
		return letter
	case unicode.IsMark(r):
		return mark
	case unicode.Is(unicode.Regional_Indicator, r): // the order of two decides which flag they are
		return unspaced
	case unicode.In(r, unicode.Sc, unicode.So, unicode.Sm) && !strings.ContainsRune(ignoredSymbols, r):
		return symbol
	}
	return separator
}

func isUnspaced(r rune) bool { return r >= utf8.RuneSelf && classBeyondASCII(r) == unspaced }

func (c character) isSignAfter(last character) bool {
	return (c.r == '+' || c.r == '#') && (last.class == letter || last.class == sign)
}

func (c character) isOfScript() bool { return c.class == letter || c.class == unspaced }

// continuesRun reports whether a word that begins with next is in the run of the one that ends with
// last. The gap is the one separator between them.
func continuesRun(last character, gap rune, next character, isSearch bool) bool {
	switch {
	case !last.isOfScript() || !next.isOfScript():
		return false
	case gap == noGap:
		return true
	case last.class != next.class: // 3月 is also written 3 月
		return gap == ' ' && !isSearch
	case last.class == unspaced && gap == ' ': // 山田太郎 is also written 山田 太郎
		return !isSearch && !unicode.Is(unicode.Regional_Indicator, last.r)
	case last.class == unspaced: // a dot divides a foreign name, but after a kanji it separates the items of a list
		return gap == '·' || gap == '・' && !unicode.Is(unicode.Han, last.r)
	case unicode.IsDigit(last.r) && unicode.IsDigit(next.r): // 1.5 is not 15
		return gap == '-'
	}
	return strings.ContainsRune(joiners, gap)
}
