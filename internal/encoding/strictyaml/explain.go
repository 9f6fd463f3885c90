package strictyaml

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"sort"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"
)

// falseSpace matches what looks like a space, and is none to YAML: a tab in the indentation,
// and the spaces of Unicode that text copied from a web page or a word processor has.
var falseSpace = regexp.MustCompile(`(?m)^ *\t[ \t]*|[\x{a0}\x{2000}-\x{200b}\x{202f}\x{205f}\x{3000}]`)

// explain returns the cause of a syntax error. The library's message names neither a false
// space nor, often, its line. One is the cause if the error goes away or changes when it and
// those before it are spaces; others may well be part of a quoted text.
func explain(text []byte, syntax error) string {
	if bytes.HasPrefix(text, []byte("```")) {
		return "line 1 begins a block of Markdown (```); remove that line and the one that ends the block"
	}
	found := falseSpace.FindAllIndex(text, -1)
	i, _ := slices.BinarySearchFunc(found, syntax.Error(), func(at []int, message string) int {
		mended := append(falseSpace.ReplaceAllFunc(text[:at[1]], asSpaces), text[at[1]:]...)
		if err := yaml.Unmarshal(mended, new(Node)); err != nil && err.Error() == message {
			return -1
		}
		return 1
	})
	if i == len(found) || yaml.Unmarshal(text, new(Node)) == nil { // the error may be in a second document
		message := strings.TrimPrefix(syntax.Error(), "yaml: ")
		if line := BrokenLine(text); line > 0 {
			return fmt.Sprintf("line %d: %s", line, namedLine.ReplaceAllString(message, ""))
		}
		return message
	}
	before := string(text[:found[i][1]])
	line := strings.Count(before, "\n") + 1
	if r, _ := utf8.DecodeLastRuneInString(before); r >= utf8.RuneSelf {
		return fmt.Sprintf("line %d has the character %U, %s; replace it with a plain space", line, r, spaceName(r))
	}
	return fmt.Sprintf("line %d is indented with a tab; indent with spaces", line)
}

var namedLine = regexp.MustCompile(`^line \d+: `)

// BrokenLine returns the line before which a text is YAML, and with which it has the error of the
// whole text; 0 if there is none. The library often names the line before the enclosing block.
func BrokenLine(text []byte) int {
	lines := bytes.SplitAfter(text, []byte("\n"))
	errorUpTo := func(line int) string {
		if err := yaml.Unmarshal(Normalize(bytes.Join(lines[:line], nil)), new(Node)); err != nil {
			return err.Error()
		}
		return ""
	}
	whole := errorUpTo(len(lines))
	line := sort.Search(len(lines), func(n int) bool { return errorUpTo(n) == whole })
	if whole == "" || errorUpTo(line-1) != "" {
		return 0
	}
	return line
}

func asSpaces(b []byte) []byte { return []byte(strings.Repeat(" ", utf8.RuneCount(b))) }

func spaceName(r rune) string {
	if r == '\u00a0' || r == '\u202f' {
		return "a no-break space"
	}
	return "an unusual space"
}
