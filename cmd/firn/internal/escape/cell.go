package escape

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// Invisible spells out the characters by which two names can differ unseen: those
// without width, those that change the direction of writing, and unusual spaces.
func Invisible(s string) string {
	return replace(s, func(r rune) bool {
		return r >= utf8.RuneSelf && unicode.In(r, unicode.Cf, unicode.Z, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point)
	})
}

// Cell spells out what would end a cell or a row, or reorder the cells after it.
func Cell(s string) string { return replace(s, isControl) }

// Line makes one line of a message that may repeat what others wrote.
func Line(s string) string { return Invisible(Cell(s)) }

func replace(s string, escaped func(rune) bool) string {
	if !strings.ContainsFunc(s, escaped) {
		return s
	}
	var out []byte
	for _, r := range s {
		if escaped(r) {
			out = appendEscaped(out, r)
		} else {
			out = utf8.AppendRune(out, r)
		}
	}
	return string(out)
}

func appendEscaped(dst []byte, r rune) []byte {
	for _, unit := range utf16.AppendRune(nil, r) {
		dst = fmt.Appendf(dst, `\u%04x`, unit)
	}
	return dst
}
