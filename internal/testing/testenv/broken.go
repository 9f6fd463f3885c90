package testenv

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// stepHeading heads the last column of a table of upgrade steps in the release notes.
const stepHeading = "What to do"

// breaksFile lists the intended breaks. Without it, a row about one change would excuse every change
// of the names that it mentions.
const breaksFile = "internal/testing/promises/testdata/breaks.txt"

// Broken reports a break of what the newest release has promised. The test fails, unless the first
// line of change is in [breaksFile], and the notes of a later release have its upgrade step: a row of
// a table that has each of the names in a code span.
func Broken(t testing.TB, change string, names ...string) {
	t.Helper()
	sources := moduleRoot(t)
	intended, err := fs.ReadFile(sources, breaksFile)
	if err != nil {
		t.Fatal(err)
	}
	if !isIntended(string(intended), change) || !hasUpgradeStep(newNotes(t, sources), names) {
		t.Errorf("%s\nIf users gain by that, add the first line to %s, and the upgrade step to the release notes: a row that names `%s`, in a table whose last column is %q",
			change, breaksFile, strings.Join(names, "` and `"), stepHeading)
	}
}

func isIntended(list, change string) bool {
	first, _, _ := strings.Cut(change, "\n")
	return slices.Contains(strings.Split(list, "\n"), first)
}

func moduleRoot(t testing.TB) fs.FS {
	t.Helper()
	root, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	for root != filepath.Dir(root) && !exists(root, "go.mod") {
		root = filepath.Dir(root)
	}
	return os.DirFS(root)
}

// newNotes returns the text of the release notes that the newest release does not have.
func newNotes(t testing.TB, sources fs.FS) string {
	t.Helper()
	pages, err := fs.Glob(sources, path.Join("docs", "releases", "*.md"))
	if err != nil || len(pages) == 0 {
		t.Fatalf("the sources have no release notes: %v", err)
	}
	var notes strings.Builder
	for _, page := range slices.DeleteFunc(pages, func(page string) bool { return exists(Released(t), page) }) {
		text, err := fs.ReadFile(sources, page)
		if err != nil {
			t.Fatal(err)
		}
		notes.Write(append(text, '\n'))
	}
	return notes.String()
}

func exists(dir, name string) bool {
	_, err := os.Stat(filepath.Join(dir, name))
	return err == nil
}

func hasUpgradeStep(notes string, names []string) bool {
	inSteps := false
	for line := range strings.Lines(notes) {
		row, isRow := strings.CutSuffix(strings.TrimSpace(line), "|")
		if !isRow {
			inSteps = false
			continue
		}
		last := strings.LastIndex(row, "|") + 1
		change, step := row[:last], strings.TrimSpace(row[last:])
		lacks := func(name string) bool { return !strings.Contains(change, "`"+name+"`") }
		if inSteps && step != "" && !slices.ContainsFunc(names, lacks) {
			return true
		}
		inSteps = inSteps || step == stepHeading
	}
	return false
}
