//go:build integration

package main

import (
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	logged "github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/group"
	"github.com/firndb/firn/internal/shell"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

// serveRestored restores, and starts the result.
func (o *overTCP) serveRestored(b server.Bucket, prints string, args ...string) *overTCP {
	o.t.Helper()
	dir := o.t.TempDir()
	o.want(0, prints, append([]string{"restore", "--to", filepath.Join(dir, "n1")}, args...)...)
	if b.URL == "" {
		b.URL = "file://" + o.t.TempDir()
	}
	return startWithBucket(o.t, dir, b, slog.DiscardHandler)
}

// contentsOf returns all files below some directories.
func contentsOf(t *testing.T, dirs ...string) map[string]string {
	t.Helper()
	all := map[string]string{}
	for _, dir := range dirs {
		err := filepath.WalkDir(dir, func(path string, entry os.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return err
			}
			content, err := os.ReadFile(path)
			all[path] = string(content)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return all
}

func TestACopyLeavesItsParentAlone(t *testing.T) {
	t.Parallel()
	bucketDir, dir := filepath.Join(t.TempDir(), "bucket"), t.TempDir()
	url := "file://" + bucketDir
	o, node, _ := startArchiving(t, bucketDir, "")
	o.want(0, "", "group", "create", "mail", "--category", "order")
	o.want(0, "", "backup", "create", dir)
	o.await(`"to":29,`, "bucket", "status")
	if err := node.Close(); err != nil {
		t.Fatal(err)
	}
	before := contentsOf(t, bucketDir, dir)
	for _, from := range []string{url, dir} {
		staging := o.serveRestored(server.Bucket{URL: url}, `"copy":true,"groups_paused":1`, from, "--copy")
		staging.await("its own prefix", "bucket", "status")
		staging.want(0, "schedules are paused", "status")
		staging.want(0, "consumer groups are paused (1)", "status")
		staging.want(0, "", "group", "update", "mail", "--lease", "1m")
		staging.want(0, `"paused":true`, "group", "list")
		staging.want(0, `"paused":false`, "group", "resume", "--all")
		staging.want(0, `"order-3"`, "consume", "mail", "--until-caught-up")
		staging.want(0, "", "erase", "--stream", "order-1", "--yes")
		staging.want(exitUsage, "a separate directory for each cluster", "backup", "create", dir, "--keep", "1")
		staging.want(exitUsage, "a separate prefix", "backup", "create", url, "--keep", "1")
	}
	if !maps.Equal(before, contentsOf(t, bucketDir, dir)) {
		t.Error("a copy has changed its parent's backups")
	}
}

func TestUpFromCopiesOnce(t *testing.T) {
	t.Parallel()
	o, c, dir, url := startNodes(t, 1), newCLI(t), t.TempDir(), "file://"+t.TempDir()
	key, _ := newKeyFile(t)
	o.want(0, "", "append", "order-1", "--type", "T")
	o.want(0, "", "backup", "create", url, "--bucket-key", key)
	c.fails(exitUsage, "is encrypted", "up", "--from", url, "--dir", dir)
	for _, says := range []string{"it is a copy", "continuing with the copy"} {
		r := c.runUntilReady(&fakeLauncher{}, "up", "--from", url, "--bucket-key", key, "--dir", dir)
		if r.status != exitDone || !strings.Contains(r.err, says) {
			t.Errorf("exit %d, want %q in: %s", r.status, says, r.err)
		}
	}
	c.fails(exitUsage, "contains a copy that was made with", "up", "--from", url, "--at", "1", "--dir", dir)
	c.fails(exitUsage, "holds other data", "up", "--from", url, "--dir", filepath.Dir(key))
	c.fails(exitUsage, "requires --from", "up", "--at", "1", "--dir", dir)
}

func TestACopyOfAnOlderClusterVersion(t *testing.T) {
	t.Parallel()
	listen, dir := testPlaces(t, 1)[0], t.TempDir()
	config := server.Config{
		ID: "n1", Dir: t.TempDir(), Listen: listen, Bootstrap: []server.Member{{ID: "n1", Peer: listen.Peer}},
		CacheBytes: 16 << 20, DiskReserve: 1 << 20, Logger: testenv.NodeLogger(t),
	}
	o := &overTCP{t: t, addr: listen.Client}
	start := func() *server.Node {
		node, err := server.StartIn(config, server.Surroundings{Knows: 2, LogFile: 256 << 10})
		if err != nil {
			t.Fatal(err)
		}
		o.await(`"cluster_version":2`, "status")
		return node
	}
	if err := start().Close(); err != nil {
		t.Fatal(err)
	}
	body := group.Encode(&firn.Group{Name: "mail", All: true}, 0)
	servertest.AppendToLog(t, vfs.Default, config.Dir, &logged.Define{ID: firn.NewID(), Class: logged.ClassGroup, Name: []byte("mail"), Expect: firn.Any, Body: body})
	defer start().Close()
	o.want(0, "", "backup", "create", dir)
	staging := o.serveRestored(server.Bucket{}, "", dir, "--copy")
	staging.want(0, `"paused":true`, "group", "show", "mail")
	staging.want(0, "schedules are paused", "status")
}

func TestTheServeCommandHasTheBucketsFlags(t *testing.T) {
	t.Parallel()
	key, _ := newKeyFile(t)
	url := "file://" + t.TempDir()
	o := startWithBucket(t, t.TempDir(), server.Bucket{URL: url, KeyFile: key, Keep: 9000 * time.Hour}, slog.DiscardHandler)
	o.await(`"spans":[{`, "bucket", "status")
	o.want(0, "", "append", "order-1", "--type", "T")
	want := " --bucket " + shell.Quote(url) + " --bucket-key " + shell.Quote(key) + " --bucket-keep 9000h0m0s "
	testenv.Await(t, "a restore that prints"+want, func() bool {
		return strings.Contains(o.run("", "restore", url, "--bucket-key", key, "--to", t.TempDir()).err, want)
	})
	o.want(0, "n1 --listen", "restore", url, "--bucket-key", key, "--to", filepath.Join(t.TempDir(), "n1"), "--copy")
}

// The parent does not remember the prefix, like a store from before cluster version 5.
func TestACopyDoesNotTakeItsParentsDamagedPrefix(t *testing.T) {
	t.Parallel()
	o, dir, copied := startNodes(t, 1), t.TempDir(), t.TempDir()
	url := "file://" + dir
	o.want(0, "", "backup", "create", url)
	o.want(0, "", "restore", url, "--copy", "--to", filepath.Join(copied, "n1"))
	if err := os.RemoveAll(filepath.Join(dir, "histories")); err != nil {
		t.Fatal(err)
	}
	staging := startWithBucket(t, copied, server.Bucket{URL: url}, slog.DiscardHandler)
	staging.await("that this one was copied from", "bucket", "status") // only then it surely knows its cluster
	staging.want(exitUsage, "holds the backups of cluster", "backup", "create", url)
	o.want(0, "", "backup", "create", url)
}
