//go:build integration && unix

package main

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server"
)

func TestACloneAtTheSamePathDeletesNoBackups(t *testing.T) {
	t.Parallel()
	dir, bucketDir, places := filepath.Join(t.TempDir(), "data"), t.TempDir(), []string{t.TempDir(), "file://" + t.TempDir()}
	b, drop := server.Bucket{URL: "file://" + bucketDir}, []string{"scavenge", "--purge", "--drop-backups"}
	for _, removed := range []string{`"removed":[]}`, `"removed":["`} {
		t.Run("the original", func(t *testing.T) {
			o := startWithBucket(t, dir, b, slog.DiscardHandler)
			o.want(0, "", "append", "person-1", "--type", "T")
			o.await(`"spans":[{`, "bucket", "status")
			o.want(0, `"backups_dropped":true`, drop...)
			for _, place := range places {
				o.want(0, removed, "backup", "create", place, "--keep", "1")
			}
		})
	}
	if err := os.Rename(dir, dir+"-original"); err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(dir, os.DirFS(dir+"-original")); err != nil {
		t.Fatal(err)
	}
	t.Run("the clone", func(t *testing.T) {
		o := startWithBucket(t, dir, b, slog.DiscardHandler)
		o.eraseStream(firn.NewID(), "person-1")
		for _, place := range places {
			o.want(0, `"removed":[],"unproved":["`, "backup", "create", place, "--keep", "1")
			o.want(0, "it came from a copied data directory", "restore", place, "--to", t.TempDir(), "--dry-run")
		}
		o.want(0, "history not recorded", "restore", places[0], "--to", t.TempDir(), "--dry-run")
	})
	t.Run("after its restart", func(t *testing.T) {
		o := startWithBucket(t, dir, b, slog.DiscardHandler)
		o.await(`"spans":[{`, "bucket", "status")
		o.want(exitUnavailable, "moved or copied", drop...)
		o.want(0, "", "bucket", "claim", "--yes")
		o.want(0, `"backups_dropped":true`, drop...)
	})
}
