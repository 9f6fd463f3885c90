package main

import (
	"regexp"
	"strings"

	"github.com/firndb/firn/cmd/firn/internal/textwidth"
)

// planBreaks match the parts of a line, from the best place for a break to the worst.
var planBreaks = []*regexp.Regexp{regexp.MustCompile(`.*?(?:[;.?] |$)`), regexp.MustCompile(`.*?(?:[,:] |$)`), regexp.MustCompile(`.*?(?: |$)`)}

// wrapPlanLine breaks a line between clauses if it can, so that a search for one still finds it. Further
// lines are indented more than examples are. The steps to copy into a file stay whole.
func wrapPlanLine(line string, width int) (lines []string) {
	const further, textMin = "        ", 32
	text := strings.TrimLeft(line, " ")
	if textwidth.Of(line) <= width || strings.HasPrefix(text, "- {") {
		return []string{line}
	}
	width = max(width-len(further), textMin)
	indent := line[:len(line)-len(text)]
	for _, filled := range textwidth.Fill(splitToFit(text, width, planBreaks), width) {
		lines, indent = append(lines, indent+filled), further
	}
	return lines
}

func splitToFit(text string, width int, breaks []*regexp.Regexp) (parts []string) {
	if textwidth.Of(text) <= width || len(breaks) == 0 {
		return []string{text}
	}
	for _, part := range breaks[0].FindAllString(text, -1) {
		parts = append(parts, splitToFit(strings.TrimSuffix(part, " "), width, breaks[1:])...)
	}
	return parts
}
