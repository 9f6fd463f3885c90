//go:build integration

package main

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/firndb/firn/cmd/firn/internal/local"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
)

// startWithBucket starts the node n1 in dir/n1.
func startWithBucket(t *testing.T, dir string, b server.Bucket, log slog.Handler) *overTCP {
	t.Helper()
	b.Every = 10 * time.Millisecond
	l, err := local.Start(local.WithBucket{Launcher: local.InProcess{}, Bucket: b}, dir, testPlaces(t, 1), slog.New(slog.NewMultiHandler(testenv.NodeLogger(t).Handler(), log)))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := l.Close(); err != nil {
			t.Errorf("stopping the node: %v", err)
		}
	})
	if err := l.Ready(t.Context()); err != nil {
		t.Fatal(err)
	}
	return &overTCP{t: t, Cluster: l, addr: l.Addrs()}
}

// await repeats a command until it prints a text, and returns all that it printed then.
func (o *overTCP) await(part string, args ...string) string {
	o.t.Helper()
	var r result
	testenv.AwaitSuccess(o.t, "firn "+strings.Join(args, " ")+" prints "+part, func() error {
		r = o.run("", args...)
		if !strings.Contains(r.out, part) {
			return fmt.Errorf("it printed\n%s%s", r.out, r.err)
		}
		return nil
	})
	return r.out
}

func historyIn(t *testing.T, line string) string {
	t.Helper()
	var has struct{ History string }
	if err := json.Unmarshal([]byte(line), &has); err != nil {
		t.Fatalf("%v in %q", err, line)
	}
	return has.History
}

func newKeyFile(t *testing.T) (path, key string) {
	t.Helper()
	//lint:ignore SA1019 users have such keys
	identity, err := age.GenerateX25519Identity() //nolint:staticcheck // as above
	if err != nil {
		t.Fatal(err)
	}
	return file(t, identity.String()+"\n"), identity.String()
}

// TestBucket follows a continuous backup through a restore, a purge and the removal of the old history.
func TestBucket(t *testing.T) {
	t.Parallel()
	url, second, temp := "file://"+t.TempDir(), t.TempDir(), t.TempDir()
	o := startWithBucket(t, t.TempDir(), server.Bucket{URL: url}, slog.DiscardHandler)
	o.await(`"spans":[{`, "bucket", "status")
	for range 3 {
		o.want(0, "", "append", "order-1", "--type", "T")
	}
	first := historyIn(t, o.await(`"to":3,`, "bucket", "status"))
	o.want(0, `"bucket":{"url":"`+url+`"`, "status")
	o.want(0, `"to":3,`, "bucket", "status", url, "--addr", "127.0.0.1:1")
	o.want(0, `"position":3,"events":3,`, "bucket", "verify", "--temp-dir", temp)
	o.want(0, `"position":2,"events":2,`, "bucket", "verify", url, "--temp-dir", temp, "--at", "2")
	if left, err := os.ReadDir(temp); err != nil || len(left) > 0 {
		t.Errorf("verify has left %v (%v)", left, err)
	}

	to := filepath.Join(second, "n1")
	o.want(0, `"log_position":3,`, "restore", url, "--to", to, "--dry-run")
	o.want(exitNotFound, "the backup ends at position 3", "restore", url, "--to", to, "--at", "4")
	o.want(0, `"position":2,"events":2,`, "restore", url, "--to", to, "--at", "2")
	o.want(exitUsage, "never overwrites files", "restore", url, "--to", to)

	restored := startWithBucket(t, second, server.Bucket{URL: url}, slog.DiscardHandler)
	restored.await(`"spans":[{`, "bucket", "status")
	o.want(exitUsage, first+"  position 0 to position 3", "restore", url, "--to", to+"x")
	o.want(0, `"position":3,`, "restore", url, "--to", to+"x", "--history", first[:8])
	restored.want(0, `"position":2,`, "bucket", "verify")

	restored.want(0, "", "delete", "order-1", "--tombstone")
	restored.want(0, "the bucket holds what was removed until about", "scavenge", "--purge")
	restored.want(0, `"bucket_holds_until":null,"backups_dropped":true,"other_histories":["`+first, "scavenge", "--purge", "--drop-backups")

	restored.want(0, "", "append", "person-1", "--type", "T")
	restored.want(0, "also has the history "+first, "erase", "--stream", "person-1", "--yes")
	restored.want(0, first+", which may hold the values of 1 erasure", "erase", "list")

	restored.want(0, first+" refuse changes", "bucket", "claim", "--yes")
	o.await("refuses changes", "status")

	o.want(exitUsage, "--yes is required", "bucket", "delete", url, first)
	o.want(exitConflict, "may still be running", "bucket", "delete", url, first, "--yes")
	o.terminal = true
	if r := o.run("n\n", "bucket", "delete", url, first, "--force"); !strings.Contains(r.err, "nothing was done") {
		t.Errorf("a removal that was declined: %+v", r)
	}
	o.terminal = false
	if err := o.Close(); err != nil { // or it would write to its history again
		t.Fatal(err)
	}
	o.want(0, `"removed":true`, "bucket", "delete", url, first, "--yes", "--force")
	o.want(exitNotFound, "holds no history", "bucket", "delete", url, first, "--yes", "--force")
	o.want(0, `{"ok":true,`, "bucket", "verify", url)
}

func TestSingleBackupsInBucket(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	dir := t.TempDir()
	key, _ := newKeyFile(t)
	want := func(status int, part string, args ...string) {
		t.Helper()
		o.want(status, part, append(args, "file://"+dir, "--bucket-key", key)...)
	}
	o.want(exitNotFound, "no continuous backup", "bucket", "status")
	o.want(exitUsage, "no backups to drop", "scavenge", "--purge", "--drop-backups")
	want(exitNotFound, "holds no backups", "backup", "list")
	o.want(0, "", "append", "order-1", "--type", "T")
	want(0, `"position":1,`, "backup", "create", "--rate", "0")
	o.await(`"last_backup":"`, "status")
	o.want(0, "", "append", "order-1", "--type", "T")
	want(0, `-single"]}`, "backup", "create", "--local", "--keep", "1")
	want(0, `"position":2,`, "backup", "list")
	want(0, `{"ok":true,"backups":1,"faults":[],"depth":{"base":"read",`, "backup", "verify")
	want(0, `"position":1,"events":1,`, "restore", "--to", filepath.Join(t.TempDir(), "n1"), "--at", "1")
	o.want(exitUsage, "--bucket-key", "bucket", "verify", "file://"+dir)
	o.want(exitUsage, "use file://"+dir, "backup", "list", dir)

	files, err := filepath.Glob(filepath.Join(dir, "*", "files", "*"))
	if err != nil || len(files) == 0 {
		t.Fatalf("the bucket has the files %q (%v)", files, err)
	}
	if err := os.Remove(files[0]); err != nil {
		t.Fatal(err)
	}
	want(exitDamaged, filepath.Base(files[0]), "backup", "verify")
	want(exitDamaged, filepath.Base(files[0]), "bucket", "verify")
}

func TestBucketFlagsReachNodes(t *testing.T) {
	t.Parallel()
	want := server.Bucket{URL: "file:///backups", KeyFile: "key", Every: time.Second, Keep: 7 * 24 * time.Hour}
	for _, command := range []string{"up --temp", "serve --id n1 --dir D --listen 127.0.0.1:7400 --peer 127.0.0.1:7410"} {
		l := &fakeLauncher{}
		r := newCLI(t).runUntilReady(l, strings.Fields(command+" --bucket file:///backups --bucket-key key --bucket-keep 7d")...)
		if r.status != exitDone || l.started[len(l.started)-1].Bucket != want {
			t.Errorf("%s: exit %d, %s, started %+v", command, r.status, r.err, l.started)
		}
	}
}

func TestVerifyFindsALostEndOfTheLog(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	url := "file://" + dir
	t.Run("the cluster", func(t *testing.T) {
		o := startWithBucket(t, t.TempDir(), server.Bucket{URL: url}, slog.DiscardHandler)
		o.await(`"spans":[{`, "bucket", "status")
		o.want(0, "", "append", "order-1", "--type", "T")
		o.await(`"position":1,`, "bucket", "verify")
	})
	o := &overTCP{t: t}
	o.want(0, "can restore up to position 1", "bucket", "verify", url)
	log, err := filepath.Glob(filepath.Join(dir, "*", "log", "*"))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(log[len(log)-1]); err != nil {
		t.Fatal(err)
	}
	o.want(exitDamaged, "the end of the log is missing", "bucket", "verify", url)
}
