package namecheck

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/firndb/firn/internal/spelling"
)

// Wildcards are what users take for such in a name.
const Wildcards = "*%"

// ListedIn returns the names of which a text may be a list.
func ListedIn(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(",;|", r) })
}

// Hint says what may have been meant by a name that is not among some; "" if nothing suggests a mistake.
func Hint(name string, names []string) string {
	exists := func(other string) bool { return slices.Contains(names, other) }
	if parts := ListedIn(name); len(parts) > 1 && (strings.Contains(name, ",") || slices.ContainsFunc(parts, exists)) {
		return fmt.Sprintf("it is read as one name, not as the list %q", parts)
	}
	if i := strings.IndexAny(name, Wildcards); i >= 0 {
		hint := name[i:i+1] + " is not a wildcard here"
		start, end := name[:i], name[strings.LastIndexAny(name, Wildcards)+1:]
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
