//go:build integration && unix

package server

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
)

func TestNodeStopsWithoutItsDirectory(t *testing.T) {
	t.Parallel()
	remove := func(pattern string) func(string) error {
		return func(dir string) error {
			paths, err := filepath.Glob(filepath.Join(dir, pattern))
			for _, path := range paths { // in one step, because the node may create files meanwhile
				err = errors.Join(err, os.Rename(path, dir+"-trash"), os.RemoveAll(dir+"-trash"))
			}
			return err
		}
	}
	for name, c := range map[string]struct {
		mistake func(dir string) error
		hitsLog bool
	}{
		"deleted":          {remove(""), true},
		"the log's folder": {remove(raftDir), true},
		"the log's files":  {remove("raft/*.segment"), true},
		"the store":        {remove(engineDir), false},
		"moved":            {func(dir string) error { return os.Rename(dir, dir+"-moved") }, true},
		"replaced": {func(dir string) error {
			_ = os.Remove(filepath.Join(dir, ballastFile)) // it is large
			_ = os.CopyFS(dir+"-copy", os.DirFS(dir))      // files may come and go
			return errors.Join(os.Rename(dir, dir+"-moved"), os.Rename(dir+"-copy", dir))
		}, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := filepath.Join(t.TempDir(), "n1")
			db, err := Embed(dir, EmbedOptions{})
			if err != nil {
				t.Fatal(err)
			}
			defer db.Close()
			appendOne := func() error {
				_, err := db.Append(t.Context(), firn.To("a-1", firn.Any, firn.Draft{Type: "T"}))
				return err
			}
			if err := errors.Join(appendOne(), c.mistake(dir)); err != nil {
				t.Fatal(err)
			}
			tables := func() []string {
				names, _ := filepath.Glob(filepath.Join(dir, "engine/data/*.sst"))
				return names
			}
			before := tables()
			time.Sleep(30 * time.Millisecond) // the log checks at most every 20 ms
			if c.hitsLog && appendOne() == nil {
				t.Error("an append was acknowledged")
			}
			<-db.Failed()
			if err := db.Err(); !strings.Contains(err.Error(), "was deleted, moved or replaced") || appendOne() == nil {
				t.Errorf("the node appends, or has stopped with: %v", err)
			}
			if _ = db.Close(); name == "replaced" && !slices.Equal(before, tables()) {
				t.Errorf("the store was flushed into the other directory: %q", tables())
			}
		})
	}
}
