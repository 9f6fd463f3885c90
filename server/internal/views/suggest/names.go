package suggest

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"

	"golang.org/x/text/unicode/norm"

	"github.com/firndb/firn/server/internal/views/definition"
)

var (
	wordStart = regexp.MustCompile(`([a-z0-9])([A-Z])|([A-Z])([A-Z][a-z])`)
	plainJQ   = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9_]*$`)
	plainYAML = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9_ .-]*[A-Za-z0-9]$`)
)

// identifier turns text such as OrderPlaced into a plain name in SQL and jq: order_placed.
func identifier(text, otherwise string) string {
	const bytesMax = 48
	text = strings.Map(func(c rune) rune {
		if unicode.IsMark(c) {
			return -1
		}
		return c
	}, norm.NFD.String(text))
	words := strings.FieldsFunc(strings.ToLower(wordStart.ReplaceAllString(text, "$1$3 $2$4")), func(c rune) bool {
		return (c < 'a' || c > 'z') && (c < '0' || c > '9')
	})
	if len(words) == 0 || words[0][0] <= '9' {
		words = append([]string{otherwise}, words...)
	}
	for len(words) > 1 && len(strings.Join(words, "_")) > bytesMax {
		words = words[:len(words)-1]
	}
	return fmt.Sprintf("%.*s", bytesMax, strings.Join(words, "_"))
}

// viewName returns the plural of a category, which is also no keyword as order and group are.
func viewName(category string) string {
	name := identifier(category, "stream")
	switch stem, endsWithY := strings.CutSuffix(name, "y"); {
	case endsWithY && !strings.ContainsAny(stem[max(0, len(stem)-1):], "aeiou"):
		name = stem + "ies"
	case slices.ContainsFunc([]string{"ss", "x", "ch", "sh"}, func(end string) bool { return strings.HasSuffix(name, end) }):
		name += "es"
	case !strings.HasSuffix(name, "s"):
		name += "s"
	}
	if definition.IsReservedName(name) || slices.Contains([]string{"values", "exists", "as", "is"}, name) {
		return "all_" + name
	}
	return name
}

// yamlText quotes text unless YAML reads it as it is.
func yamlText(text string) string {
	if plainYAML.MatchString(text) && !strings.EqualFold(text, "null") {
		return text
	}
	return strconv.Quote(text)
}

// jqKey returns a field's name as it is written after a dot, and in an object.
func jqKey(name string) string {
	if plainJQ.MatchString(name) {
		return name
	}
	return jqString(name)
}

// jqString quotes text. It also escapes what YAML would refuse in a block, or take for a line's end.
func jqString(text string) string {
	var b strings.Builder
	for _, c := range text {
		switch {
		case c == '"' || c == '\\':
			b.WriteString(`\` + string(c))
		case unicode.IsPrint(c):
			b.WriteRune(c)
		default:
			for _, unit := range utf16.Encode([]rune{c}) {
				fmt.Fprintf(&b, `\u%04x`, unit)
			}
		}
	}
	return `"` + b.String() + `"`
}
