// Package words splits text into terms for search, without case and accents.
//
// A word is a run of letters and digits. In scripts without spaces, such as Chinese, each character
// is a word. Words that touch, or have only a joiner between them, form a run. A text has a term
// from the start of each word to the end of its run, and a search looks for prefixes of terms:
//
//	node.js    nodejs js
//	東京都     東京都 京都 都
//	C++ 5 €    c++ 5 €
package words

import (
	"iter"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
)

// Version names all that decides the entries of a text. An index of another version is useless.
const Version = "2, " + unicode.Version + ", " + norm.Version + ", " + cases.UnicodeVersion

const (
	// termBytesMax ends a term, unless its first word is longer. Terms overlap, so comparing them
	// whole could take quadratic time.
	termBytesMax = 512

	entryBytesMax         = 32
	entryUnspacedBytesMax = 9 // three characters, since each of them begins an entry
)

// Splitter has memory that each text uses again. The zero value is ready.
type Splitter struct {
	run        []byte // without its joiners
	starts     []wordStart
	decomposed []byte
	folded     map[rune]string
}

// wordStart is where a word begins in its run.
type wordStart struct {
	offset      int
	afterJoiner bool
	endsPhrase  bool // it is the last of several characters before a space, as 東 is in 関東 京都
}

// Entries yields what an index must have for a text: the beginning of each term. Each is valid until
// the next.
func (s *Splitter) Entries(text []byte) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for term := range s.terms(s.simplified(text)) {
			if !yield(entryOf(term)) {
				return
			}
		}
	}
}

// entryOf shortens a term. The entry of a term begins with that of each of its prefixes.
func entryOf(term []byte) []byte {
	term = term[:min(len(term), entryBytesMax)]
	for i := range len(term) - entryUnspacedBytesMax {
		if term[i] < utf8.RuneSelf || !utf8.RuneStart(term[i]) {
			continue
		}
		if r, _ := utf8.DecodeRune(term[i:]); isUnspaced(r) {
			return term[:i+entryUnspacedBytesMax]
		}
	}
	return term
}

// terms yields the terms of a simplified text, each with the part of it that a search may match. The
// index needs the whole term, because a search looks up its inner characters too. Each is valid until
// the next.
func (s *Splitter) terms(text []byte) iter.Seq2[[]byte, []byte] {
	return func(yield func(term, matchable []byte) bool) {
		for len(text) > 0 {
			text = s.nextRun(text, false)
			for i, start := range s.starts {
				end := min(len(s.run), max(s.wordEnd(i), start.offset+termBytesMax))
				matchEnd := end
				if start.endsPhrase {
					matchEnd = s.wordEnd(i)
				}
				if !yield(s.run[start.offset:end], s.run[start.offset:matchEnd]) {
					return
				}
			}
		}
	}
}

func (s *Splitter) wordEnd(i int) int {
	if i+1 < len(s.starts) {
		return s.starts[i+1].offset
	}
	return len(s.run)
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
			s.decomposed = composeKana(append(s.decomposed, s.fold(r)...))
		}
		i += size
	}
	return s.decomposed
}

// noGap is the gap between characters that touch.
const noGap rune = -1

// nextRun reads the first run of a simplified text, and returns what follows it. There is none if
// the text has no word. isSearch says that somebody has typed the text to find others.
func (s *Splitter) nextRun(text []byte, isSearch bool) (rest []byte) {
	s.run, s.starts = s.run[:0], s.starts[:0]
	last, gap := character{class: separator}, noGap
	for len(text) > 0 {
		c, size := firstCharacter(text)
		touches := gap == noGap && last.class != separator
		if touches && c.isSignAfter(last) {
			c.class = sign
			// The + in ann+bob only separates, unlike those in C++ and C++17.
			if next, _ := firstCharacter(text[size:]); isSearch && last.class == letter && next.class == letter {
				return text
			}
		}
		switch {
		case c.class == mark:
			if touches && last.class != symbol {
				s.run = utf8.AppendRune(s.run, c.r)
			}
		case c.class == separator && last.class == separator:
		case c.class == separator && gap == noGap:
			gap = c.r
		case c.class == sign, touches && c.class == letter && last.class == letter:
			s.run, last = utf8.AppendRune(s.run, c.r), c
		case last.class == separator, continuesRun(last, gap, c, isSearch):
			skipsSpace := gap == ' ' && last.class == unspaced && c.class == unspaced
			if n := len(s.starts); skipsSpace && n > 1 {
				s.starts[n-1].endsPhrase = !s.starts[n-1].afterJoiner
			}
			s.starts = append(s.starts, wordStart{offset: len(s.run), afterJoiner: gap != noGap})
			s.run, last, gap = utf8.AppendRune(s.run, c.r), c, noGap
		default:
			return text
		}
		if text = text[size:]; last.class == letter && gap == noGap {
			text, last = s.addPlainLetters(text, last)
		}
	}
	return nil
}

// addPlainLetters continues a word with the small ASCII letters that begin a text. It only saves time.
func (s *Splitter) addPlainLetters(text []byte, last character) (rest []byte, _ character) {
	n := 0
	for n < len(text) && 'a' <= text[n] && text[n] <= 'z' {
		last.r = rune(text[n])
		n++
	}
	s.run = append(s.run, text[:n]...)
	return text[n:], last
}
