//go:build integration

package continuous_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/bucket/buckettest"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
)

// startWithFlags starts a node on the real disk that opens its bucket itself, and so saves its flags.
func startWithFlags(t *testing.T, flags server.Bucket) *cluster {
	c := newWorld(t).start(1, t.TempDir())
	check(c.db.Close())
	c.stop(0)
	c.configs[0].Dir, c.configs[0].Bucket, c.buckets[0] = t.TempDir(), flags, nil
	c.runCopy()
	return c
}

// appendAndRestore appends, and waits until the bucket of some flags restores that.
func (c *cluster) appendAndRestore(flags server.Bucket) {
	c.t.Helper()
	last := c.append(1, "x").Position
	b := must(bucket.Open(bucket.Options{URL: flags.URL, KeyFile: flags.KeyFile}))
	testenv.Await(c.t, "the backup in "+flags.URL, func() bool {
		time.Sleep(time.Second)
		_, done, err := restoreAt(c.t, b, "", end, "")
		return err == nil && done.Position == last
	})
}

func TestChangedFlagsWaitForTheirConfirmation(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*server.Bucket){
		"no --bucket":      withoutBucket,
		"another --bucket": func(b *server.Bucket) { b.URL += "-new" },
		"no --bucket-key":  func(b *server.Bucket) { b.KeyFile = "" },
	} {
		t.Run(name, func(t *testing.T) {
			inVirtualTime(t, func(t *testing.T) {
				earlier := server.Bucket{URL: "file://" + filepath.Join(t.TempDir(), "b"), KeyFile: buckettest.KeyFile(t)}
				c := startWithFlags(t, earlier)
				c.appendAndRestore(earlier)
				for range 2 {
					c.restartWith(0, func(b *server.Bucket) {
						*b = earlier
						change(b)
					})
					c.pass(48 * time.Hour)
					c.appendAndRestore(earlier)
					c.awaitWarning("run firn bucket confirm")
				}
				if purged := must(c.db.PurgeAndDropBackups(t.Context(), firn.ID{}, nil)).Bucket; purged.Dropped {
					t.Error("a node with changed flags has dropped the backups")
				}
				flags := c.configs[0].Bucket
				if flags.URL == earlier.URL {
					return // the prefix must be decrypted first
				}
				c.confirm()
				if warnings := c.settled(); warnings != "" {
					t.Errorf("after the confirmation: %s", warnings)
				}
				c.restartWith(0, func(*server.Bucket) {})
				if flags.URL != "" {
					c.appendAndRestore(flags)
				} else if c.append(1, "x"); must(c.db.Status(t.Context(), "")).Bucket != nil {
					t.Error("the backup continues")
				}
			})
		})
	}
}

func TestACopiedDirectoryDoesNotUseTheSavedFlags(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		flags := server.Bucket{URL: "file://" + t.TempDir()}
		c := startWithFlags(t, flags)
		c.appendAndRestore(flags)
		c.stop(0)
		copied := t.TempDir()
		check(os.CopyFS(copied, os.DirFS(c.configs[0].Dir)))
		c.configs[0].Dir = copied
		c.restartWith(0, withoutBucket)
		c.wantRefusal("no node has --bucket")
	})
}
