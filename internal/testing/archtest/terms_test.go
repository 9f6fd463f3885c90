package archtest

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"
)

// pageOfTerm has the terms that people search the manual for, and the page that each must find.
var pageOfTerm = map[string]string{
	"optimistic concurrency":       "learn/concepts.md",
	"CQRS":                         "guides/read-models.md",
	"Dynamic Consistency Boundary": "guides/tags.md",
	"materialized view":            "guides/views.md",
	"pagination":                   "reference/sql.md",
	"multi-tenan":                  "guides/multi-tenancy.md",
	"dead letter":                  "guides/groups.md",
	"schema evolution":             "guides/upcasters.md",
	"migrating":                    "guides/importing.md",
	"quorum":                       "guides/operations.md",
	"retention":                    "guides/retention.md",
	"point-in-time recovery":       "guides/restoring.md",
	"tiered storage":               "guides/archive.md",
	"GDPR":                         "guides/erasing-data.md",
	"permissions":                  "guides/users.md",
	"throughput":                   "reference/benchmarks.md",
}

// usualWord has words that the code uses, and what the manual says instead.
var usualWord = map[string]string{
	`members? of|JSON members?`: "field or node",
	`rights`:                    "permissions",
	`figures?`:                  "benchmark or statistic",
	`(?:is|are|was|were) away`:  "unreachable",
	`mend(?:s|ed|ing)?`:         "repair",
	`judg(?:e|es|ed|ing)`:       "evaluate",
	`doors?`:                    "protocol",
	`small letters`:             "lowercase",
}

func TestTermsAreInTheHeadingsOfTheirPages(t *testing.T) {
	for term, name := range pageOfTerm {
		headings := strings.Join(heading.FindAllString(prose(t, "docs/"+name), -1), "\n")
		if !strings.Contains(strings.ToLower(headings), strings.ToLower(term)) {
			t.Errorf("no heading of docs/%s has %q", name, term)
		}
	}
}

func TestManualUsesTheUsualWords(t *testing.T) {
	for _, pattern := range []string{"README.md", "docs/*.md", "docs/learn/*.md", "docs/guides/*.md", "docs/reference/*.md", "docs/generated/*.md", "docs/generated/cli/*.md", "docs/releases/*.md"} {
		names, err := fs.Glob(os.DirFS(root), pattern)
		if err != nil || len(names) == 0 {
			t.Fatalf("no page matches %s: %v", pattern, err)
		}
		for _, name := range names {
			text := inlineCode.ReplaceAllString(prose(t, name), "")
			for word, instead := range usualWord {
				if found := regexp.MustCompile(`(?i)\b(?:` + word + `)\b`).FindString(text); found != "" {
					t.Errorf("%s says %q; write %s", name, found, instead)
				}
			}
		}
	}
}

// prose returns a page without its code. A block without a language, such as a command's help, stays.
func prose(t *testing.T, name string) string {
	text, err := fs.ReadFile(os.DirFS(root), name)
	if err != nil {
		t.Fatal(err)
	}
	return fencedCode.ReplaceAllStringFunc(string(text), func(block string) string {
		if body, isText := strings.CutPrefix(block, "```\n"); isText {
			return strings.TrimSuffix(body, "```")
		}
		return ""
	})
}
