package manual

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn/docs"
)

func firnManual(t *testing.T) *Manual {
	t.Helper()
	m, err := Open(docs.Files, "v1.0.0")
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestEachPageIsListedOnce(t *testing.T) {
	m := firnManual(t)
	if names := m.Names(); len(names) != len(m.byFile) {
		t.Errorf("the indexes have %d lines for %d pages", len(names), len(m.byFile))
	}
	err := fs.WalkDir(docs.Files, ".", func(file string, _ fs.DirEntry, err error) error {
		if path.Ext(file) == ".md" && m.byFile[file] == nil {
			t.Errorf(`add "- [Title](…): summary." for %s to the README.md of its part`, file)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestEachLinkOfEachPageOpens(t *testing.T) {
	m := firnManual(t)
	opened := map[string]bool{}
	for _, name := range m.Names() {
		text := show(t, m, name, "").Text
		if regexp.MustCompile(`(?m)^</?details`).MatchString(text) {
			t.Errorf("%s has <details> that do not match %s", name, variantPattern)
		}
		retarget(text, func(target string) string {
			if !strings.Contains(target, "://") && !opened[target] {
				opened[target] = true
				if got, err := m.Show(target, ""); err != nil || got.Name != target {
					t.Errorf("%s links to %s, which opens %q: %v", name, target, got.Name, err)
				}
			}
			return target
		})
	}
	if len(opened) < len(m.Names()) {
		t.Errorf("found only %d targets", len(opened))
	}
}

func TestTutorialIsShortAndHasOneLanguage(t *testing.T) {
	m := firnManual(t)
	fences := map[Language]string{"Go": "```go\n", "Python": "```python\n", "TypeScript": "```ts\n"}
	for language := range fences {
		text := show(t, m, "tutorial", language).Text
		if words := len(strings.Fields(text)); words > 6000 {
			t.Errorf("the tutorial has %d words in %s", words, language)
		}
		for other, fence := range fences {
			if strings.Contains(text, fence) != (other == language) || strings.Contains(text, "**"+string(other)+"**\n") {
				t.Errorf("the tutorial in %s is wrong about showing %s", language, other)
			}
		}
	}
}

func TestSearchFindsWhatPeopleLookFor(t *testing.T) {
	t.Parallel()
	m := firnManual(t)
	for query, want := range map[string]string{
		"row security":              "reference/views",
		"dead letter queue":         "guides/groups",
		"time travel":               "guides/time-travel",
		"backup":                    "guides/backups",
		"how do I restore a backup": "guides/restoring",
		"GDPR":                      "guides/erasing-data",
		"disk full":                 "guides/troubleshooting",
		"point-in-time recovery":    "guides/restoring",
		"firn_view_lag_positions":   "generated/metrics",
	} {
		matches, err := m.Search(query, "")
		isWanted := func(match Match) bool { return strings.HasPrefix(match.Name+"#", want+"#") }
		if err != nil || !slices.ContainsFunc(matches[:min(3, len(matches))], isWanted) {
			t.Errorf("%q does not find %s among the first three: %v, %v", query, want, matches, err)
		}
	}
}
