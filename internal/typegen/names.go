package typegen

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf16"

	"golang.org/x/text/unicode/norm"
)

// isLetter reports whether both languages take a character at the start of a name, and leave it as it is.
func isLetter(r rune) bool {
	return unicode.IsLetter(r) && r <= 0xFFFF && !unicode.Is(unicode.Pattern_Syntax, r) && norm.NFKC.IsNormalString(string(r))
}

func isDigit(r rune) bool { return '0' <= r && r <= '9' }

// isIdentifier reports whether a name needs no change and no quotes.
func isIdentifier(name string) bool {
	isOther := func(r rune) bool { return !isLetter(r) && !isDigit(r) && r != '_' }
	return name != "" && !isDigit(rune(name[0])) && !strings.HasPrefix(name, "__") && !strings.ContainsFunc(name, isOther) && norm.NFKC.IsNormalString(name)
}

// wordsOf splits a name at whatever is no letter or digit. It returns at least one word.
func wordsOf(name string) []string {
	words := strings.FieldsFunc(norm.NFKC.String(name), func(r rune) bool { return !isLetter(r) && !isDigit(r) })
	if len(words) == 0 || isDigit(rune(words[0][0])) {
		return append([]string{"n"}, words...)
	}
	return words
}

func pascalCase(name string) string {
	var b strings.Builder
	for _, word := range wordsOf(name) {
		letters := []rune(word)
		letters[0] = unicode.ToUpper(letters[0])
		b.WriteString(string(letters))
	}
	return b.String()
}

func camelCase(name string) string {
	letters := []rune(pascalCase(name))
	letters[0] = unicode.ToLower(letters[0])
	return string(letters)
}

func snakeCase(name string) string {
	var b strings.Builder
	previous := '_'
	for _, r := range strings.Join(wordsOf(name), "_") {
		if unicode.IsUpper(r) && (unicode.IsLower(previous) || isDigit(previous)) {
			b.WriteByte('_')
		}
		b.WriteRune(unicode.ToLower(r))
		previous = r
	}
	return b.String()
}

// scope has the names that are taken.
type scope map[string]bool

func newScope(reserved string) scope {
	s := scope{}
	for name := range strings.FieldsSeq(reserved) {
		s[name] = true
	}
	return s
}

// claim returns a name, or if that is taken the first free one of name_, name_2 and so on.
func (s scope) claim(name string) string {
	free := name
	for n := 1; s[free]; n++ {
		if free = name + "_"; n > 1 {
			free += fmt.Sprint(n)
		}
	}
	s[free] = true
	return free
}

// visible returns a text in which each invisible character is a space, so that it cannot end a comment's line.
func visible(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return ' '
	}, text)
}

// commentLines returns the lines of a user's description.
func commentLines(text string) (lines []string) {
	for line := range strings.Lines(strings.TrimSpace(text)) {
		lines = append(lines, strings.TrimSpace(visible(line)))
	}
	return lines
}

// escaped returns a text for a string literal, with a backslash before each of special. wide writes an
// invisible character.
func escaped(text, special string, wide func(rune) string) string {
	var b strings.Builder
	for _, r := range text {
		switch {
		case r == '\\' || strings.ContainsRune(special, r):
			b.WriteString(`\` + string(r))
		case r == '\n':
			b.WriteString(`\n`)
		case unicode.IsPrint(r):
			b.WriteRune(r)
		default:
			b.WriteString(wide(r))
		}
	}
	return b.String()
}

func typeScriptEscape(r rune) (text string) {
	for _, unit := range utf16.AppendRune(nil, r) {
		text += fmt.Sprintf(`\u%04x`, unit)
	}
	return text
}

func pythonEscape(r rune) string {
	if r > 0xFFFF {
		return fmt.Sprintf(`\U%08x`, r)
	}
	return fmt.Sprintf(`\u%04x`, r)
}

// list returns some items on one line between open and end, or else each on a line of its own. margin is
// the number of columns that the line may take after the indentation.
func list(open string, items []string, end string, margin int, indent, step string) string {
	if line := open + strings.Join(items, ", ") + end; len(indent)+len(line) <= margin && !strings.Contains(line, "\n") {
		return line
	}
	text := strings.TrimRight(open, " ") + "\n"
	for _, item := range items {
		text += indent + step + item + ",\n"
	}
	return text + indent + strings.TrimLeft(end, " ")
}
