//go:build integration

package bucket_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
)

func TestDirectoryNeedsItsParent(t *testing.T) {
	for url, words := range map[string]string{t.TempDir() + "/unmounted/shop": "mount it", write(t, ""): "not a directory"} {
		for _, err := range everyCall(t.Context(), open(t, bucket.Options{URL: "file://" + url})) {
			wantError(t, err, firn.ErrInvalid, words)
		}
	}
}

// unmounting is a body during whose upload the bucket's root disappears.
type unmounting struct{ root string }

func (u unmounting) ReadAt(p []byte, _ int64) (int, error) {
	return len(p), os.Rename(u.root, u.root+".away")
}

func TestDirectoryIsNotMadeAgain(t *testing.T) {
	root := filepath.Join(t.TempDir(), "shop")
	b := open(t, bucket.Options{URL: "file://" + root})
	wantError(t, b.Put(t.Context(), "a/b", unmounting{root}, 1), firn.ErrUnavailable)
	for _, err := range everyCall(t.Context(), b) {
		wantError(t, err, firn.ErrUnavailable, "mount it")
	}
	if _, err := os.Stat(root); err == nil {
		t.Fatal("the root was made again")
	}
	must(t, os.Rename(root+".away", root))
	put(t, b, "a/b", nil)
}

func TestDirectoryIsPrivateAndTidy(t *testing.T) {
	root := filepath.Join(t.TempDir(), "shop")
	abandoned, running := filepath.Join(root, ".uploads", "1"), filepath.Join(root, ".uploads", "2")
	must(t, os.MkdirAll(filepath.Dir(abandoned), 0o700))
	must(t, os.WriteFile(abandoned, nil, 0o600))
	must(t, os.WriteFile(running, nil, 0o600))
	must(t, os.Chtimes(abandoned, time.Time{}, time.Now().Add(-48*time.Hour)))

	b := open(t, bucket.Options{URL: "file://" + root})
	for _, name := range []string{"a/b", "a-b", "a0", "old/log/1"} {
		put(t, b, name, nil)
	}
	must(t, b.Delete(t.Context(), "old/log/1"))
	wantNames(t, b, "", "", "a-b", "a/b", "a0") // '-' < '/' < '0'
	for path, want := range map[string]bool{abandoned: false, running: true, filepath.Join(root, "old"): false} {
		if _, err := os.Stat(path); (err == nil) != want {
			t.Errorf("%s: %v", path, err)
		}
	}
	must(t, filepath.Walk(root, func(path string, info fs.FileInfo, err error) error {
		if err == nil && info.Mode().Perm()&0o077 != 0 {
			t.Errorf("%s has the mode %v", path, info.Mode())
		}
		return err
	}))
}
