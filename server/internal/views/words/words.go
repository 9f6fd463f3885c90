// Package words splits text into words for search, without case and accents.
//
// A word is a run of letters and digits. Chinese and Japanese have no spaces, so each of their
// characters is a word.
package words

import (
	"iter"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
)

// Version names all that decides the words of a text. An index of another version is useless.
const Version = "1, " + unicode.Version + ", " + norm.Version + ", " + cases.UnicodeVersion

// Splitter has memory that each text uses again. The zero value is ready.
type Splitter struct {
	word, decomposed []byte
	folded           map[rune]string
}

// Words yields the words of a text. Each is valid until the next.
func (s *Splitter) Words(text []byte) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for word, rest := s.next(s.simplified(text)); len(word) > 0 && yield(word); {
			word, rest = s.next(rest)
		}
	}
}

// simplified returns a text in which only ASCII letters have case, and no letter has an accent.
func (s *Splitter) simplified(text []byte) []byte {
	i := 0
	for i < len(text) && text[i] < utf8.RuneSelf {
		i++
	}
	if i == len(text) {
		return text
	}
	s.decomposed = append(s.decomposed[:0], text[:i]...)
	for i < len(text) {
		r, size := utf8.DecodeRune(text[i:])
		if r < utf8.RuneSelf {
			s.decomposed = append(s.decomposed, byte(r))
		} else {
			s.decomposed = append(s.decomposed, s.fold(r)...)
		}
		i += size
	}
	return s.decomposed
}

// next returns the first word of a simplified text, and what follows it.
func (s *Splitter) next(text []byte) (word, rest []byte) {
	s.word = s.word[:0]
	for alone := false; len(text) > 0; {
		r, size := rune(text[0]), 1
		if r >= utf8.RuneSelf {
			r, size = utf8.DecodeRune(text)
		}
		switch class := classOf(r); {
		case class == separator && len(s.word) == 0:
		case class == mark:
			if len(s.word) > 0 {
				s.word = utf8.AppendRune(s.word, r)
			}
		case class == separator, alone, class == ideograph && len(s.word) > 0:
			return s.word, text
		case 'A' <= r && r <= 'Z':
			s.word = append(s.word, byte(r)+'a'-'A')
		default:
			s.word, alone = utf8.AppendRune(s.word, r), class == ideograph
		}
		text = text[size:]
	}
	return s.word, nil
}

type class uint8

const (
	separator class = iota
	letter          // or digit
	ideograph       // or kana
	mark            // that belongs to the letter before it, such as a vowel sign of Hindi
)

// longVowelMark ends many words in kana, but Unicode gives it no script.
const longVowelMark = 'ー'

func classOf(r rune) class {
	switch {
	case 'a' <= r && r <= 'z', 'A' <= r && r <= 'Z', '0' <= r && r <= '9':
		return letter
	case r < utf8.RuneSelf:
		return separator
	case unicode.IsMark(r):
		return mark
	case r == longVowelMark, unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana):
		return ideograph
	case unicode.IsLetter(r), unicode.IsNumber(r):
		return letter
	}
	return separator
}
