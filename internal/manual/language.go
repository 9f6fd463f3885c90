package manual

import (
	"regexp"
	"slices"
	"strings"

	"github.com/firndb/firn"
)

// Language is a programming language of the examples, as the pages spell it. Empty means all languages.
type Language string

var languages = map[string]Language{
	"go": "Go", "golang": "Go",
	"python": "Python", "py": "Python",
	"typescript": "TypeScript", "ts": "TypeScript", "javascript": "TypeScript", "js": "TypeScript",
	"java": "Java", "kotlin": "Java",
}

// ParseLanguage returns the language with a usual name, in any case.
func ParseLanguage(name string) (Language, error) {
	language, ok := languages[strings.ToLower(name)]
	if !ok && name != "" {
		return "", firn.Errorf(firn.ErrInvalid, "the manual has no examples in %q; use go, python, typescript or java, or see firn docs guides/http", name)
	}
	return language, nil
}

// A page gives the same step in several languages as consecutive variants.
const variantPattern = `<details><summary>(Go|Python|TypeScript|Java)</summary>\n+((?s:.*?))\n+</details>\n`

var (
	variant  = regexp.MustCompile(variantPattern)
	variants = regexp.MustCompile(`(?:` + variantPattern + `)+`)
)

// only removes the variants in other languages. A step that lacks the language keeps all that it has.
func (l Language) only(text string) string {
	return variants.ReplaceAllStringFunc(text, func(step string) string {
		all := variant.FindAllStringSubmatch(step, -1)
		if i := slices.IndexFunc(all, func(v []string) bool { return v[1] == string(l) }); i >= 0 {
			return all[i][2] + "\n"
		}
		return step
	})
}

// labelled replaces the HTML around each variant with a line that names its language.
func labelled(text string) string {
	return variants.ReplaceAllStringFunc(text, func(step string) string {
		return strings.TrimSuffix(variant.ReplaceAllString(step, "**$1**\n\n$2\n\n"), "\n")
	})
}
