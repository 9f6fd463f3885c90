package output

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

const (
	listWidth   = 100 // where no terminal says how wide a line may be
	namedAtMost = 10
)

// SeparatedBy marks a field as a list, which a table continues on further lines if it is long.
func (f Field) SeparatedBy(separator string) Field {
	f.separator = separator
	return f
}

// WrapList breaks a long list after its separators. The list starts in the column indent, counted
// from 0, and so does each further line.
func WrapList(list, separator string, indent int) string {
	var lines []string
	line := ""
	for item := range strings.SplitAfterSeq(list, separator) {
		if line != "" && indent+utf8.RuneCountInString(line+item) > listWidth {
			lines, line = append(lines, strings.TrimRight(line, " ")), ""
		}
		line += item
	}
	return strings.Join(append(lines, line), "\n"+strings.Repeat(" ", indent))
}

// FirstFew joins the first names of a list, and counts the rest. It is for use in a sentence.
func FirstFew(names []string) string {
	if len(names) <= namedAtMost {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:namedAtMost], ", "), len(names)-namedAtMost)
}
