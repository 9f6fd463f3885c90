package archtest

import (
	"fmt"
	"go/version"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn/engine/command"
)

// firstRelease is the oldest release that has a cluster version. Clients admit a node by that
// version, so they must work with every release from this one on.
var firstRelease = map[uint64]string{command.Version7: "0.6"}

// fallback begins the comment on code that is there only for nodes up to a release.
var fallback = regexp.MustCompile(`For Firn (\d+\.\d+):`)

func TestClientsShareTheOldestRelease(t *testing.T) {
	release, lowest := oldestRelease(t), command.VersionMin
	for file, want := range map[string]string{
		"client/version.go":                  fmt.Sprintf("const oldestRelease = %q\n", release),
		"client/python/src/firn/_version.py": fmt.Sprintf("OLDEST_RELEASE = %q\nCLUSTER_VERSION_MIN = %d\n", release, lowest),
		"client/typescript/src/version.ts":   fmt.Sprintf("const oldestRelease = %q;\nconst clusterVersionMin = %d;\n", release, lowest),

		"client/java/firn-client/src/main/java/io/github/firndb/internal/http/Discovery.java": fmt.Sprintf(
			"OLDEST_RELEASE = %q;\n  private static final int CLUSTER_VERSION_MIN = %d;\n", release, lowest),
	} {
		text, err := os.ReadFile(filepath.Join(root, file))
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(string(text), want) {
			t.Errorf("%s does not agree with command.VersionMin; write\n%s", file, want)
		}
	}
}

func TestNoFallbackIsDead(t *testing.T) {
	oldest, files := oldestRelease(t), os.DirFS(root)
	visit := func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains(notOurs, entry.Name()):
			return fs.SkipDir
		case !slices.Contains([]string{".go", ".py", ".ts", ".java"}, path.Ext(name)):
			return nil
		}
		text, err := fs.ReadFile(files, name)
		for i, line := range strings.Split(string(text), "\n") {
			if found := fallback.FindStringSubmatch(line); found != nil && isBefore(found[1], oldest) {
				t.Errorf("%s:%d is for Firn %s, but clients refuse nodes before %s; delete it", name, i+1, found[1], oldest)
			}
		}
		return err
	}
	for _, dir := range []string{"client", "cmd", "internal", "replication", "server"} {
		if err := fs.WalkDir(files, dir, visit); err != nil {
			t.Fatal(err)
		}
	}
}

func oldestRelease(t *testing.T) string {
	release, known := firstRelease[command.VersionMin]
	if !known {
		t.Fatalf("add the release that introduced cluster version %d to firstRelease", command.VersionMin)
	}
	return release
}

// isBefore compares releases such as 0.9 and 0.10. Go numbers its own in the same way.
func isBefore(a, b string) bool { return version.Compare("go"+a, "go"+b) < 0 }
