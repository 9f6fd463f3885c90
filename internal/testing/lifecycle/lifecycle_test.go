//go:build integration

// Package lifecycle has the test that also runs on macOS and Windows.
package lifecycle

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestLifecycle is a developer's first day. It needs no signal and no shell, so it runs on every system.
func TestLifecycle(t *testing.T) {
	root := filepath.Join(t.TempDir(), "Zoë's files")
	store, backups, restored := browsedDir(t, root, "store"), browsedDir(t, root, "backups"), browsedDir(t, root, "restored")
	const secret = "a8f3c1-only-this-person"

	t.Log("start, and append more than one file of the log takes")
	cluster := up(t, "--example", "--dir", store)
	line := `{"type":"Noted","data":{"text":"` + strings.Repeat("x", 1000) + `"}}` + "\n"
	for range 3 {
		cluster.pipe(strings.Repeat(line, 500), "append", "notes-1", "--stdin")
	}
	cluster.run("append", "person-1", "--type", "Registered", "--data", `{"name":"`+secret+`"}`)
	notes := cluster.run("read", "notes-1")

	t.Log("stop and start, then kill and start")
	for _, end := range []func(*devCluster){(*devCluster).stop, (*devCluster).kill} {
		end(cluster)
		browse(t, root)
		if len(filesWith(t, root, secret)) == 0 {
			t.Fatal("the search does not find the name before it is erased")
		}
		cluster = up(t, "--example", "--dir", store)
		cluster.expectNotes(notes)
	}

	t.Log("back up, erase and purge")
	earlier := t.TempDir()                              // outside the search: this backup keeps the name
	cluster.run("backup", "create", earlier)            // its checkpoint has hard links to the store's open files
	browsedDir(t, store, filepath.Join("n1", "outbox")) // a purge waits until it has no older copies
	cluster.run("erase", "--stream", "person-1", "--purge", "--yes")
	cluster.run("verify")

	t.Log("back up again, and twice to a new place")
	cluster.run("backup", "create", earlier)
	for range 2 {
		cluster.run("backup", "create", backups)
		browse(t, backups)
	}
	cluster.stop()
	if files := filesWith(t, root, secret); len(files) > 0 {
		t.Errorf("the erased name is still in %q", files)
	}

	t.Log("restore into a directory that exists, and serve a copy from a new one")
	cli{t: t}.run("restore", backups, "--to", browsedDir(t, restored, "n1"))
	browse(t, restored)
	for _, args := range [][]string{{"--nodes", "1", "--dir", restored}, {"--from", backups, "--dir", filepath.Join(root, "copy")}} {
		cluster = up(t, args...)
		cluster.expectNotes(notes)
		cluster.run("append", "notes-1", "--type", "Noted", "--expect", "1499")
		cluster.stop()
	}
}

// browsedDir creates a directory that a file manager has shown.
func browsedDir(t *testing.T, parent, name string) string {
	t.Helper()
	dir := filepath.Join(parent, name)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	browse(t, dir)
	return dir
}

// browse leaves in each directory of a tree what the file managers of macOS and Windows do.
func browse(t *testing.T, root string) {
	t.Helper()
	walk(t, root, func(path string, entry fs.DirEntry) error {
		if !entry.IsDir() {
			return nil
		}
		for _, name := range []string{".DS_Store", "desktop.ini"} {
			if err := os.WriteFile(filepath.Join(path, name), []byte("view settings"), 0o600); err != nil {
				return err
			}
		}
		return nil
	})
}

func filesWith(t *testing.T, root, text string) (files []string) {
	t.Helper()
	walk(t, root, func(path string, entry fs.DirEntry) error {
		if !entry.Type().IsRegular() {
			return nil
		}
		content, err := os.ReadFile(path)
		if strings.Contains(string(content), text) {
			files = append(files, path)
		}
		return err
	})
	return files
}

func walk(t *testing.T, root string, visit func(path string, entry fs.DirEntry) error) {
	t.Helper()
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		return visit(path, entry)
	})
	if err != nil {
		t.Fatal(err)
	}
}
