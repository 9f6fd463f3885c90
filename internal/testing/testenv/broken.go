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

// Broken reports a break of what the newest release has promised. The test fails, unless the notes of
// a later release have its upgrade step: a row of a table that has each of the names in a code span.
func Broken(t testing.TB, change string, names ...string) {
	t.Helper()
	if !hasUpgradeStep(newNotes(t), names) {
		t.Errorf("%s\nIf users gain by that, add its upgrade step to the release notes: a row that names `%s`, in a table whose last column is %q",
			change, strings.Join(names, "` and `"), stepHeading)
	}
}

// newNotes returns the text of the release notes that the newest release does not have.
func newNotes(t testing.TB) string {
	t.Helper()
	root, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	for root != filepath.Dir(root) && !exists(root, "go.mod") {
		root = filepath.Dir(root)
	}
	pages, err := fs.Glob(os.DirFS(root), path.Join("docs", "releases", "*.md"))
	if err != nil || len(pages) == 0 {
		t.Fatalf("%s has no release notes: %v", root, err)
	}
	var notes strings.Builder
	for _, page := range slices.DeleteFunc(pages, func(page string) bool { return exists(Released(t), page) }) {
		text, err := fs.ReadFile(os.DirFS(root), page)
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
