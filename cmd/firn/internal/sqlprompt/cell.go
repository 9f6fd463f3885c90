package sqlprompt

import (
	"io"
	"strings"
	"unicode"

	"github.com/nyaosorg/go-readline-ny/moji"
)

// On some terminals the library joins code points into one cell, and changes them: a zero-width
// non-joiner becomes a joiner. With these settings each cell is one code point, on every terminal.
func init() {
	moji.ZeroWidthJoinSequenceOk, moji.VariationSequenceOk, moji.ModifierSequenceOk = false, false, false
	moji.SurrogatePairOk, moji.AmbiguousIsWide = true, false
}

// tab has a fixed width. The library's tab keeps its column in 16 bits, and panics in a long line.
type tab struct{ moji.RawCodePoint }

func (tab) Width() moji.WidthT  { return 4 }
func (tab) PrintTo(w io.Writer) { _, _ = io.WriteString(w, "    ") }

// legible changes how a cell is shown, and never its text. The library would show a combining mark
// as its number.
func legible(m moji.Moji) moji.Moji {
	switch m := m.(type) {
	case *moji.Tab:
		return tab{'\t'}
	case moji.EscCodePoint:
		if unicode.In(rune(m), unicode.Letter, unicode.Mark, unicode.Join_Control) {
			return moji.RawCodePoint(m)
		}
	}
	return m
}

// printable spells out the control characters in a text.
func printable(text string) string {
	var shown strings.Builder
	for _, m := range moji.StringToMoji(text) {
		legible(m).PrintTo(&shown)
	}
	return shown.String()
}
