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

const olderReleasesPage = "docs/reference/older-releases.md"

// releaseRow captures a release's number, and the shortest form of its commit hash.
var releaseRow = regexp.MustCompile("(?m)^\\| ([\\d.]+) \\| `([0-9a-f]{7})[0-9a-f]*` \\|")

func TestPagesNameReleasesByNumber(t *testing.T) {
	releases := releaseRow.FindAllStringSubmatch(prose(t, olderReleasesPage), -1)
	if len(releases) == 0 {
		t.Fatalf("%s has no table of releases and their commits", olderReleasesPage)
	}
	files := os.DirFS(root)
	err := fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains(notOurs, entry.Name()):
			return fs.SkipDir
		case path.Ext(name) != ".md" || name == olderReleasesPage:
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
