package manual

import (
	"fmt"
	"iter"
	"regexp"
	"strings"
)

// section is a heading, and the text up to the next heading of any level.
type section struct {
	level         int
	title, anchor string
	text          string // begins with the heading's line
}

var (
	heading     = regexp.MustCompile(`^(#{1,6}) (.+)`)
	notInAnchor = regexp.MustCompile(`[^\pL\pN _-]`)
	link        = regexp.MustCompile(`!?\[([^][]*)\]\([^)\s]+\)`)

	// targetOrCode also matches inline code, so that a link's target is never looked for inside it.
	targetOrCode = regexp.MustCompile("`[^`]*`|\\]\\(([^)\\s]+)\\)")
)

// lines yields each line, and whether it is part of a code block.
func lines(text string) iter.Seq2[string, bool] {
	return func(yield func(string, bool) bool) {
		inCode := false
		for line := range strings.Lines(text) {
			isFence := strings.HasPrefix(strings.TrimLeft(line, " "), "```")
			if isFence {
				inCode = !inCode
			}
			if !yield(line, inCode || isFence) {
				return
			}
		}
	}
}

// sectionsOf splits a page at its headings, and gives them the anchors that GitHub does.
func sectionsOf(text string) []section {
	var sections []section
	var starts []int
	offset, seen := 0, map[string]int{}
	for line, isCode := range lines(text) {
		if match := heading.FindStringSubmatch(line); match != nil && !isCode {
			title := plain(match[2])
			anchor := anchorOf(title)
			if seen[anchor]++; seen[anchor] > 1 {
				anchor = fmt.Sprint(anchor, "-", seen[anchor]-1)
			}
			sections = append(sections, section{level: len(match[1]), title: title, anchor: anchor})
			starts = append(starts, offset)
		}
		offset += len(line)
	}
	starts = append(starts, len(text))
	for i := range sections {
		sections[i].text = text[starts[i]:starts[i+1]]
	}
	return sections
}

func anchorOf(title string) string {
	return strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(title), ""), " ", "-")
}

var markup = strings.NewReplacer("`", "", "**", "")

// plain returns Markdown as one line of text, without links and emphasis.
func plain(text string) string {
	return strings.Join(strings.Fields(markup.Replace(link.ReplaceAllString(text, "$1"))), " ")
}

// retarget replaces the target of each link that is not in code.
func retarget(text string, replace func(target string) string) string {
	var done, prose strings.Builder
	flush := func() {
		done.WriteString(targetOrCode.ReplaceAllStringFunc(prose.String(), func(match string) string {
			if match[0] == '`' {
				return match
			}
			return "](" + replace(match[len("]("):len(match)-1]) + ")"
		}))
		prose.Reset()
	}
	for line, isCode := range lines(text) {
		if !isCode {
			prose.WriteString(line)
			continue
		}
		flush()
		done.WriteString(line)
	}
	flush()
	return done.String()
}
