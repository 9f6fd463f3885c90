// Package textwidth measures, cuts and wraps text by the columns that it takes on a terminal.
package textwidth

import (
	"strings"

	"github.com/rivo/uniseg"
)

// Of returns the columns that a line takes. A CJK character or an emoji takes two.
func Of(line string) int {
	if !strings.ContainsFunc(line, func(r rune) bool { return r > '~' }) {
		return len(line)
	}
	return uniseg.StringWidth(line)
}

// Pad appends spaces up to a width.
func Pad(line string, width int) string {
	return line + strings.Repeat(" ", max(0, width-Of(line)))
}

// Cut shortens a line that is wider than width, and ends it with "…". It does not cut inside a
// number, whose first digits would read as a smaller one.
func Cut(line string, width int) string {
	const numeric = "0123456789."
	end := 0
	for rest, used, state := line, 0, -1; used <= width; {
		if rest == "" {
			return line
		}
		if used < width {
			end = len(line) - len(rest)
		}
		var columns int
		_, rest, columns, state = uniseg.FirstGraphemeClusterInString(rest, state)
		used += columns
	}
	if strings.IndexAny(line[end:], numeric) == 0 {
		return strings.TrimRight(line[:end], numeric) + "…"
	}
	return line[:end] + "…"
}

// Wrap breaks a line at spaces. A word that is wider than width stays whole, so that it can be copied.
func Wrap(line string, width int) []string { return Fill(strings.Split(line, " "), width) }

// Fill joins words with spaces, into lines that are at most width wide or have only one word.
func Fill(words []string, width int) []string {
	var lines []string
	first, used := 0, 0
	for i, word := range words {
		if i > first && used+Of(word) > width {
			lines = append(lines, strings.Join(words[first:i], " "))
			first, used = i, 0
		}
		used += Of(word) + 1
	}
	return append(lines, strings.Join(words[first:], " "))
}

// Hang wraps text after a prefix, and indents the further lines as far as the prefix is wide.
func Hang(prefix, text string, width int) string {
	indent := Of(prefix)
	return prefix + strings.Join(Wrap(text, width-indent), "\n"+Pad("", indent))
}
