package dryrun

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/firndb/firn/internal/spelling"
)

const wildcards = "*%"

// listedIn returns the names of which a text may be a list.
func listedIn(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(",;|", r) })
}

// hintAt says what may have been meant by a name that is not among some; "" if nothing suggests a mistake.
func hintAt(name string, names []string) string {
	exists := func(other string) bool { return slices.Contains(names, other) }
	if parts := listedIn(name); len(parts) > 1 && (strings.Contains(name, ",") || slices.ContainsFunc(parts, exists)) {
		return fmt.Sprintf("it is read as one name, not as the list %q", parts)
	}
	if i := strings.IndexAny(name, wildcards); i >= 0 {
		hint := name[i:i+1] + " is not a wildcard here"
		start, end := name[:i], name[strings.LastIndexAny(name, wildcards)+1:]
		matches := slices.DeleteFunc(slices.Clone(names), func(other string) bool {
			return !strings.HasPrefix(other, start) || !strings.HasSuffix(other, end)
		})
		if len(matches) > 0 {
			hint += fmt.Sprintf(", so it does not match %q", slices.Min(matches))
		}
		return hint
	}
	if near := spelling.Nearest(name, names); near != "" {
		return fmt.Sprintf("did you mean %q?", near)
	}
	return ""
}
