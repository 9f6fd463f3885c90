package reasons

import (
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/rangetable"
)

// quoted is %q as of Unicode 15.0: it escapes every character that was assigned later.
func quoted(name string) string {
	var b strings.Builder
	for _, r := range strconv.Quote(name) {
		if unicode.Is(rangetable.Assigned("15.0.0"), r) {
			b.WriteRune(r)
		} else {
			b.WriteString(strings.Trim(strconv.QuoteRuneToASCII(r), "'"))
		}
	}
	return b.String()
}
