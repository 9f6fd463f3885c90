package sqlfunc

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/ncruces/go-sqlite3"
	"golang.org/x/text/collate"
	"golang.org/x/text/language"
)

// Unicode is the collation for people's names. It orders by letters, then by accents, then by case.
// With the code of a language, as in unicode_sv, it follows that language's alphabet.
const Unicode = "unicode"

// collatedBytesMax bounds the time and memory of one comparison.
const collatedBytesMax = 1024

// createUnicode creates a collation when a statement first names it.
func createUnicode(c *sqlite3.Conn, name string) {
	tag, ok := languageOf(strings.ToLower(name))
	if !ok {
		return
	}
	collator := collate.New(tag)
	_ = c.CreateCollation(name, numbersFirst(func(a, b []byte) int { // if it fails, SQLite reports the collation as missing
		if order := collator.Compare(a[:min(len(a), collatedBytesMax)], b[:min(len(b), collatedBytesMax)]); order != 0 {
			return order
		}
		return bytes.Compare(a, b) // only the same text is equal, so paging skips no row
	}))
}

func languageOf(collation string) (language.Tag, bool) {
	code, hasLanguage := strings.CutPrefix(collation, Unicode+"_")
	if !hasLanguage {
		return language.Und, collation == Unicode
	}
	tags := collate.Supported()
	if i := slices.IndexFunc(tags, func(t language.Tag) bool { return t.String() == code }); i >= 0 {
		return tags[i], true
	}
	return language.Und, false
}

// compareFolded is the collation NOCASE, for all letters.
func compareFolded(a, b []byte) int {
	for len(a) > 0 && len(b) > 0 {
		x, xSize := rune(lowerASCII(a[0])), 1
		y, ySize := rune(lowerASCII(b[0])), 1
		if x|y >= utf8.RuneSelf {
			x, xSize = folded(a)
			y, ySize = folded(b)
		}
		if x != y {
			return cmp.Compare(x, y)
		}
		a, b = a[xSize:], b[ySize:]
	}
	return cmp.Compare(len(a), len(b))
}
