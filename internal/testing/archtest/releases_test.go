package archtest

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const releasesPage = "docs/releases/README.md"

// releaseRow captures a release's number, and the shortest form of its commit hash.
var releaseRow = regexp.MustCompile("(?m)^\\| ([\\d.]+) \\| `([0-9a-f]{7})[0-9a-f]*` \\|")

func TestPagesNameReleasesByNumber(t *testing.T) {
	releases := releaseRow.FindAllStringSubmatch(prose(t, releasesPage), -1)
	if len(releases) == 0 {
		t.Fatalf("%s has no table of releases and their commits", releasesPage)
	}
	files := os.DirFS(root)
	err := fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains(notOurs, entry.Name()):
			return fs.SkipDir
		case path.Ext(name) != ".md" || name == releasesPage:
			return nil
		}
		text, err := fs.ReadFile(files, name)
		if err != nil {
			return err
		}
		for _, release := range releases {
			if number, commit := release[1], release[2]; strings.Contains(string(text), commit) {
				t.Errorf("%s names the commit %s; write %s", name, commit, number)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// notesLine captures the release of a line in the list of notes, from which the navigation is made.
var notesLine = regexp.MustCompile(`(?m)^- \[[^]]+\]\(([\d.]+)\.md\): `)

func TestEachReleaseHasNotes(t *testing.T) {
	page := prose(t, releasesPage)
	var listed []string
	for _, line := range notesLine.FindAllStringSubmatch(page, -1) {
		listed = append(listed, line[1])
	}
	major, rest, _ := strings.Cut(prose(t, "internal/version/VERSION"), ".")
	minor, _, _ := strings.Cut(rest, ".")
	want := []string{major + "." + minor}
	for _, row := range releaseRow.FindAllStringSubmatch(page, -1) {
		want = append(want, row[1])
	}
	// The version in the sources has a commit in the table once it is released.
	if want = slices.Compact(want); !slices.Equal(listed, want) {
		t.Errorf("%s lists the notes of %v, want %v", releasesPage, listed, want)
	}
}
