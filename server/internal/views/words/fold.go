package words

import (
	"bytes"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
)

// plainLetters has the small letters that Unicode does not decompose, but that people type in a plainer way.
var plainLetters = map[rune]string{
	'æ': "ae", 'œ': "oe", 'ø': "o", 'ł': "l", 'đ': "d", 'ð': "d", 'þ': "th", 'ħ': "h", 'ı': "i", 'ŧ': "t", 'ŋ': "n",
	'ə': "e", 'ی': "ي", 'ک': "ك", // Persian keyboards have other forms of two Arabic letters
	'ʼ': "'", 'ʻ': "'", // apostrophes that count as letters
}

// accents has the marks that are often left out. Those of Indian scripts are vowels, and stay.
var accents = &unicode.RangeTable{R16: []unicode.Range16{
	{Lo: 0x0300, Hi: 0x036f, Stride: 1}, // Latin, Greek, Cyrillic
	{Lo: 0x0591, Hi: 0x05c7, Stride: 1}, // Hebrew
	{Lo: 0x064b, Hi: 0x0670, Stride: 1}, // Arabic
	{Lo: 0x1ab0, Hi: 0x1aff, Stride: 1},
	{Lo: 0x1dc0, Hi: 0x1dff, Stride: 1},
}}

const (
	zeroWidthSpace = '\u200b'
	tatweel        = '\u0640' // stretches an Arabic word
)

// foldedMax bounds the characters that a splitter remembers.
const foldedMax = 4096

// fold returns the text that replaces a character beyond ASCII.
func (s *Splitter) fold(r rune) string {
	folded, known := s.folded[r]
	if known {
		return folded
	}
	if s.folded == nil || len(s.folded) == foldedMax {
		s.folded = map[rune]string{}
	}
	s.folded[r] = foldRune(r)
	return s.folded[r]
}

func foldRune(r rune) string {
	if unicode.IsSymbol(r) {
		return foldSymbol(r)
	}
	var folded strings.Builder
	// Both steps can make work for the other, as with ᾼ and ℌ.
	for _, part := range norm.NFKD.String(cases.Fold().String(norm.NFKD.String(string(r)))) {
		isAccent := unicode.IsMark(part) && unicode.Is(accents, part)
		isInvisible := part != zeroWidthSpace && unicode.In(part, unicode.Cf, unicode.Variation_Selector) // such as a soft hyphen
		if plain, ok := plainLetters[part]; ok {
			folded.WriteString(plain)
		} else if !isAccent && !isInvisible && part != tatweel {
			folded.WriteRune(unicode.ToLower(part)) // the library swaps the cases of Cherokee
		}
	}
	return string(composeKana([]byte(folded.String()))) // which is then remembered
}

// foldSymbol turns ＄ into $, but not ™ into letters, which would become a part of the word before it.
func foldSymbol(r rune) string {
	plain := []rune(norm.NFKC.String(string(r)))
	if len(plain) == 1 && (unicode.IsSymbol(plain[0]) || unicode.Is(unicode.Han, plain[0])) {
		return string(plain)
	}
	return string(r)
}

// composeKana joins a voicing mark at the end of a text with its kana, so that ス does not begin ズ.
func composeKana(text []byte) []byte {
	if !bytes.HasSuffix(text, []byte("\u3099")) && !bytes.HasSuffix(text, []byte("\u309a")) {
		return text
	}
	start := len(text) - len("\u3099")
	_, size := utf8.DecodeLastRune(text[:start])
	start -= size
	return append(text[:start], norm.NFC.String(string(text[start:]))...)
}
