//go:build unix

package target_test

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/restore/target"
	"github.com/firndb/firn/internal/testing/strictfs"
)

func TestMain(m *testing.M) {
	strictfs.Install()
	m.Run()
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// create makes directories ("a/"), links ("a>b") and files.
func create(t *testing.T, entries ...string) {
	t.Helper()
	for _, entry := range entries {
		name, to, isLink := strings.Cut(entry, ">")
		check(t, os.MkdirAll(filepath.Dir(name), 0o700))
		if isLink {
			check(t, os.Symlink(to, name))
		} else if !strings.HasSuffix(name, "/") {
			check(t, os.WriteFile(name, nil, 0o600))
		}
	}
}

func tree(t *testing.T) (paths []string) {
	t.Helper()
	check(t, filepath.WalkDir(".", func(path string, _ os.DirEntry, err error) error {
		paths = append(paths, path)
		return err
	}))
	return paths
}

func fill(t *testing.T, name string, meanwhile func() error) error {
	t.Helper()
	to, err := target.Resolve(name)
	if err != nil {
		return err
	}
	return to.Fill(func(work string) error {
		create(t, work+"/engine/table", work+"/restored")
		return meanwhile()
	})
}

func succeed() error { return nil }

const (
	history      = "b6d295f4-9c62-bd88-cad7-143452b1a69b"
	bucketMarker = "b/histories/" + history + "." + history
)

func TestUsableTargets(t *testing.T) {
	for _, c := range []struct{ before, name, want string }{
		{"", "new", "new"},
		{"", "new//", "new"},
		{"", "a/b/new/.", "a/b/new"},
		{"", ".", "."},
		{"vol/", "vol/", "vol"},
		{"vol/ data>vol", "data", "vol"},
		{"vol/ data>vol", "data/n1", "vol/n1"},
		{"mnt/vol/ data>mnt/vol", "data/../n1", "mnt/n1"},
		{"b/FIRN-BACKUPS", "b/trial/files", "b/trial/files"},
		{bucketMarker, "b/trial", "b/trial"},
		{"b/histories/notes.txt", "b/histories/n1", "b/histories/n1"},
		{"vol/lost+found/", "vol", "vol"},
		{"new.restoring/engine/stale", "new", "new"},
		{"new.restoring/store/engine/stale new.restoring/store/restored", "new", "new"},
		{"new.restoring/.DS_Store new.restoring/._LOCK", "new", "new"},
		{"vol/.DS_Store vol.restoring/.DS_Store", "vol", "vol"},
		{"vol/engine/stale vol/.restoring/restored vol/.restoring/.DS_Store", "vol", "vol"},
		{"vol/LOCK vol.restoring/engine/stale", "vol", "vol"},
		{"vol/ vol.restoring/LOCK vol.restoring/store/engine/stale", "vol", "vol"},
		{"vol/.restoring/engine/stale vol/.restoring/restored", "vol", "vol"},
		{"vol/engine/stale vol/.restoring/restored", "vol", "vol"},
	} {
		t.Chdir(t.TempDir())
		create(t, strings.Fields(c.before)...)
		was, missing := os.Stat(c.want)
		check(t, fill(t, c.name, succeed))
		paths := tree(t)
		isComplete := slices.Contains(paths, filepath.Join(c.want, "restored")) && slices.Contains(paths, filepath.Join(c.want, "engine/table"))
		if all := strings.Join(paths, " "); !isComplete || strings.Contains(all, "stale") || strings.Contains(all, "restoring") {
			t.Errorf("%+v: %s", c, all)
		}
		if is, _ := os.Stat(c.want); missing == nil && !os.SameFile(was, is) {
			t.Errorf("%+v: the directory was replaced", c)
		}
	}
}

func TestAFileManagerShowsTheWorkDirectoryDuringARestore(t *testing.T) {
	t.Chdir(t.TempDir())
	check(t, fill(t, "new", func() error { return os.WriteFile("new.restoring/.DS_Store", nil, 0o600) }))
	check(t, os.RemoveAll("new"))
	check(t, target.CheckFinished("new"))
}

func TestUnusableTargets(t *testing.T) {
	for _, c := range []struct{ before, name, want string }{
		{"", "", "is required"},
		{"file", "file", "is a file"},
		{"file", "file/n1", "not a directory"},
		{"data>vol", "data/", "a link to vol"},
		{"data>vol", "data/n1", "a link to vol"},
		{"loop>loop", "loop", "cannot restore"},
		{"vol/notes", "missing/../vol", "cannot restore"},
		{"vol/.hidden", "vol", "never overwrites files"},
		{"vol/engine/table vol/.restoring/", "vol", "never overwrites files"},
		{"new.restoring/notes", "new", "contains other files"},
		{"vol/engine/table new.restoring>vol", "new", "contains other files"},
		{"b/FIRN-BACKUPS b/backups/", "b/backups/x", "belongs to the backups"},
		{"b/FIRN-BACKUPS", "b/unfinished", "belongs to the backups"},
		{"b/FIRN-BACKUPS b/files/ data>b/files", "data/x/n1", "belongs to the backups"},
		{bucketMarker, "b/" + history + "/x", "belongs to the backups"},
		{bucketMarker, "b/.uploads", "belongs to the backups"},
		{"", strings.Repeat("n", 250), "too long"},
	} {
		t.Chdir(t.TempDir())
		create(t, strings.Fields(c.before)...)
		before := tree(t)
		_, err := target.Resolve(c.name)
		if !errors.Is(err, firn.ErrInvalid) || !strings.Contains(err.Error(), c.want) || !slices.Equal(tree(t), before) {
			t.Errorf("%+v: %v, and there is %q", c, err, tree(t))
		}
	}
}

func TestASecondRestoreIsRefusedAndAFailureLeavesOnlyAMark(t *testing.T) {
	t.Chdir(t.TempDir())
	create(t, "vol/")
	for _, name := range []string{"new", "vol"} {
		err := fill(t, name, func() error {
			if err := target.CheckFinished(name); !errors.Is(err, firn.ErrUnavailable) {
				t.Errorf("while %s is restored: %v", name, err)
			}
			return fill(t, name+"/", succeed)
		})
		if !errors.Is(err, firn.ErrUnavailable) || slices.ContainsFunc(tree(t), regexp.MustCompile(`restoring/.*engine`).MatchString) {
			t.Errorf("%s: %v, and there is %q", name, err, tree(t))
		}
		if err := target.CheckFinished(name); !errors.Is(err, firn.ErrInvalid) {
			t.Errorf("after the restore of %s has failed: %v", name, err)
		}
		check(t, fill(t, name, succeed))
		check(t, target.CheckFinished(name))
	}
}

func TestCheckFinished(t *testing.T) {
	for _, c := range []struct{ before, name, remove string }{
		{"n1.restoring/", "n1", "n1.restoring"},
		{"n1.restoring/engine/table", "./n1//", "n1.restoring"},
		{"n1.restoring/store/engine/table", "n1", "n1.restoring"},
		{"n1.restoring/LOCK", "n1/.", "n1.restoring"},
		{"n1.restoring/ n1/LOCK", "n1", "n1.restoring"},
		{"n1.restoring/ n1/ data>n1", "data/", "n1.restoring"},
		{"mnt/n1.restoring/ a/data>../mnt/n1 link>a/data", "link", "mnt/n1.restoring"},
		{"mnt/n1.restoring/ mnt/vol/ data>mnt/vol", "data/../n1", "mnt/n1.restoring"},
		{"data.restoring/ vol/ data>vol", "data", "data.restoring"},
		{"n1/.restoring/", "n1", "n1/.restoring"},
		{".restoring/", ".", ".restoring"},
		{"n1/engine/table n1/.restoring/restored", "n1", "n1/engine n1/.restoring"},

		{"", "n1", ""},
		{"n2.restoring/", "n1", ""},
		{"n1.restoring/notes", "n1", ""},
		{"n1.restoring", "n1", ""},
		{"loop>loop", "loop", ""},
		{"n1.restoring/ n1/firn.json.copy", "n1", ""},
		{"n1/.restoring/ n1/engine/table n1/restored", "n1", ""},
	} {
		t.Chdir(t.TempDir())
		create(t, strings.Fields(c.before)...)
		before := tree(t)
		err := target.CheckFinished(c.name)
		isAdvised := errors.Is(err, firn.ErrInvalid) && strings.HasSuffix(err.Error(), c.remove)
		if c.remove == "" && err != nil || c.remove != "" && !isAdvised || !slices.Equal(tree(t), before) {
			t.Errorf("%+v: %v, and there is %q", c, err, tree(t))
		}
	}
}
