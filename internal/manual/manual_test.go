package manual

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/firndb/firn"
)

const viewsGuide = "# Views\n\nSee [the rules](../reference/views.md#keys), [items](#line-items), [code](../../view.go)\n" +
	"and `x[0](y.md)`. ![A chart](chart.png)\n\n" +
	"## Line items\n\n```sh\n# no heading\nx[0](y.md)\n```\n\n### Totals\n\nRetries add nothing.\n\n" +
	"## Query\n\n<details><summary>Go</summary>\n\nin Go\n\n</details>\n<details><summary>Python</summary>\n\nin Python\n\n</details>\n\n" +
	"## Query\n\n<details><summary>Go</summary>\n\ngoroutines\n\n</details>\n"

func sample(t *testing.T, version string) *Manual {
	t.Helper()
	files := fstest.MapFS{}
	for name, text := range map[string]string{
		"README.md": "# The manual\n\n## Guides\n\n- [Views](guides/views.md): list and\n  search.\n\n" +
			"## Reference\n\n- [Views](reference/views.md): the rules.\n- [Internals](internals/README.md): how.\n",
		"guides/views.md":     viewsGuide,
		"guides/chart.png":    "\x89PNG](../../a)",
		"reference/views.md":  "# Views\r\n\r\n## Keys\r\n\r\nA retry keeps the key.\r\n",
		"generated/README.md": "# Generated\n",
		"releases/README.md":  "# Releases\n",
		"internals/README.md": "# Internals\n\n- [Keys](keys.md): bytes.\n",
		"internals/keys.md":   "# Format\n\n## Keys\n\nA retry keeps the key.\n",
	} {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}
	m, err := Open(files, version)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func show(t *testing.T, m *Manual, name string, language Language) Excerpt {
	t.Helper()
	excerpt, err := m.Show(name, language)
	if err != nil {
		t.Fatal(err)
	}
	return excerpt
}

func TestNamesAsPeopleTypeThem(t *testing.T) {
	m := sample(t, "v1.0.0")
	for want, names := range map[string][]string{
		"guides/views": {
			"guides/views", "views", "Views", "views.md", "docs/guides/views.md", "./docs/guides/views.md", `docs\guides\views.md`,
			"guides/views.", "guides/views,", "../guides/views.md", "https://github.com/firndb/firn/blob/main/docs/guides/views.md",
		},
		"guides/views#line-items": {"views#line-items", "views#Line items", "guides/views.md#line-items)."},
		"reference/views#keys":    {"views#keys"},
		"reference/views":         {"reference/views"},
		"internals":               {"internals", "internals/", "docs/internals/README.md"},
	} {
		for _, name := range names {
			if got := show(t, m, name, "").Name; got != want {
				t.Errorf("%q is %s, want %s", name, got, want)
			}
		}
	}
	for name, want := range map[string]string{
		"guides/veiws":     "did you mean guides/views?",
		"view":             "did you mean guides/views?",
		"guides/keys":      "did you mean internals/keys?",
		"guides/":          "as in guides/views: views",
		"kafka":            `no page "kafka"; list the pages`,
		"guides/chart":     "no page",
		"views#line-item":  "did you mean guides/views#line-items?",
		"views#no-heading": "it has views, line-items, totals, query, query-1",
	} {
		if _, err := m.Show(name, ""); !errors.Is(err, firn.ErrNotFound) || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", name, err, want)
		}
	}
}

func TestSectionsAndLanguages(t *testing.T) {
	m := sample(t, "v1.0.0")
	for _, c := range []struct {
		name     string
		language Language
		want     string
	}{
		{"views#line-items", "", "## Line items\n\n```sh\n# no heading\nx[0](y.md)\n```\n\n### Totals\n\nRetries add nothing.\n"},
		{"views#query", "", "## Query\n\n**Go**\n\nin Go\n\n**Python**\n\nin Python\n"},
		{"views#query", "Python", "## Query\n\nin Python\n"},
		{"views#query-1", "Python", "## Query\n\n**Go**\n\ngoroutines\n"},
		{"reference/views#keys", "", "## Keys\n\nA retry keeps the key.\n"},
	} {
		if got := show(t, m, c.name, c.language).Text; got != c.want {
			t.Errorf("%s in %q is\n%s\nwant\n%s", c.name, c.language, got, c.want)
		}
	}
}

func TestLinksLeadToNamesOrToTheVersion(t *testing.T) {
	for version, revision := range map[string]string{
		"v1.0.0": "v1.0.0", "v1.0.0-rc.1": "v1.0.0-rc.1", "v1.0.0-dev": "main", "v1.0.0-dev.20270101000000.gabcdef123456+dirty": "abcdef123456",
	} {
		tree := "https://github.com/firndb/firn/blob/" + revision
		want := "See [the rules](reference/views#keys), [items](guides/views#line-items), [code](" + tree + "/view.go)\n" +
			"and `x[0](y.md)`. ![A chart](" + tree + "/docs/guides/chart.png)\n"
		if got := show(t, sample(t, version), "views", "").Text; !strings.Contains(got, want) {
			t.Errorf("%s has\n%s\nwant\n%s", version, got, want)
		}
	}
}

func TestSearch(t *testing.T) {
	m := sample(t, "v1.0.0")
	for query, want := range map[string][]string{
		"key retry":            {"reference/views#keys", "internals/keys#keys", "some:guides/views#totals", "some:internals/keys"},
		"how do I do a total?": {"guides/views#totals"},
		"python":               {"guides/views#query"},
		`"totals NEAR( * -`:    {"some:guides/views#totals"},
		"totals\x00\xff":       {"guides/views#totals"},
	} {
		matches, err := m.Search(query, "")
		var got []string
		for _, match := range matches {
			got = append(got, map[bool]string{true: "some:"}[match.Partial]+match.Name)
		}
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("%q finds %v, %v; want %v", query, got, err, want)
		}
	}
	for query, want := range map[string]firn.Kind{
		"python": firn.ErrNotFound, "details": firn.ErrNotFound, "* ?": firn.ErrInvalid, strings.Repeat("a ", wordsMax+1): firn.ErrInvalid,
	} {
		if _, err := m.Search(query, "Go"); !errors.Is(err, want) {
			t.Errorf("%q in Go: %v, want %v", query, err, want)
		}
	}
}

func TestExport(t *testing.T) {
	m, dir := sample(t, "v1.0.0"), filepath.Join(t.TempDir(), "new", "docs")
	if err := m.Export(dir, "Python"); err != nil {
		t.Fatal(err)
	}
	for file, parts := range map[string][]string{
		"guides/views.md":  {"(../reference/views.md#keys)", "(https://github.com/firndb/firn/blob/v1.0.0/view.go)", "(chart.png)", "## Query\n\nin Python\n\n## Query"},
		"guides/chart.png": {"\x89PNG](../../a)"},
		AssistantIndex:     {"# Firn v1.0.0\n\n> ", "## Guides\n\n- [Views](guides/views.md): list and search\n", "(internals/README.md)"},
	} {
		text, err := os.ReadFile(filepath.Join(dir, file))
		for _, part := range parts {
			if err != nil || !strings.Contains(string(text), part) {
				t.Errorf("%s lacks %q: %v\n%s", file, part, err, text)
			}
		}
	}
	for _, used := range []string{dir, filepath.Join(dir, "README.md")} {
		if err := m.Export(used, ""); !errors.Is(err, firn.ErrInvalid) {
			t.Errorf("export to %s: %v", used, err)
		}
	}
}
