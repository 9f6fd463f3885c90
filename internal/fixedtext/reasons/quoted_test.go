package reasons

import (
	"testing"
	"unicode"
	"unicode/utf8"
)

// %q itself escapes what Go's version of Unicode does not call printable.
func TestQuotingIsUnchanged(t *testing.T) {
	const printableInUnicode15 = 148998
	printable := 0
	for r := range rune(unicode.MaxRune + 1) {
		if q := quoted(string(r)); utf8.ValidRune(r) && (q == `"`+string(r)+`"` || r == '"' || r == '\\') {
			printable++
		}
	}
	if printable != printableInUnicode15 {
		t.Errorf("%d characters are not escaped, and in earlier releases %d", printable, printableInUnicode15)
	}
	if got, want := quoted("\u00e9\u2ffc\U0001fae9\xff\n"), `"é\u2ffc\U0001fae9\xff\n"`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
