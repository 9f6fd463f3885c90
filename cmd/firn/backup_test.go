//go:build integration

package main

import (
	"context"
	"io"
	"iter"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/cmd/firn/internal/local"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
)

// TestBackup takes backups over TCP, restores one, and starts a node with it.
func TestBackup(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	dir, to := filepath.Join(t.TempDir(), "backups"), filepath.Join(t.TempDir(), "n1")
	o.want(exitNotFound, "holds no backups", "backup", "list", dir)
	o.want(exitNotFound, "holds no backups", "restore", dir, "--to", to)
	o.want(0, "", "append", "order-1", "--type", "T", "--data", "1")
	o.want(0, `"position":1,`, "backup", "create", dir, "--rate", "64MiB/s")
	o.want(0, "", "append", "order-1", "--type", "T", "--data", "2")
	o.want(0, `"position":2,`, "backup", "create", dir, "--rate", "0", "--local")
	o.want(0, "", "append", "order-1", "--type", "T", "--data", "3")
	lines := strings.Split(strings.TrimSpace(o.run("", "backup", "list", dir).out), "\n")
	if len(lines) != 2 || !strings.Contains(lines[0], `"position":1,`) || !strings.Contains(lines[1], `"position":2,`) || !strings.Contains(lines[1], `"node":"n1"`) {
		t.Fatalf("the backups are\n%s", strings.Join(lines, "\n"))
	}
	first, _, _ := strings.Cut(strings.TrimPrefix(lines[0], `{"backup":"`), `"`)
	o.want(0, `{"ok":true,"backups":2,"faults":[],"depth":{"base":"read",`, "backup", "verify", dir)

	o.want(exitUsage, "without a node", "backup", "list", dir, "--addr", "127.0.0.1:1")
	o.want(exitUsage, "must be at least 1", "backup", "create", dir, "--keep", "0")
	o.want(exitUsage, "is not a valid size", "backup", "create", dir, "--rate", "fast")
	o.want(exitUsage, "DIR", "backup")
	o.want(exitUsage, "without file://", "backup", "create", "file://"+dir)
	o.want(exitUsage, "--to is required", "restore", dir)
	o.want(exitNotFound, "has no backup", "restore", dir, "--to", to, "--backup", "yesterday")
	o.want(exitUsage, "never overwrites files", "restore", dir, "--to", o.Configs[0].Dir)
	o.want(exitUsage, "a separate directory", "backup", "create", o.Configs[0].Dir)

	o.want(0, `"dry_run":true`, "restore", dir, "--to", to, "--dry-run")
	if _, err := os.Stat(to); err == nil {
		t.Error("a dry run has made the directory")
	}
	o.want(0, `"position":1,"events":1,`, "restore", dir, "--to", to, "--backup", first)
	o.want(exitUsage, "never overwrites files", "restore", dir, "--to", to)

	// As of a point in time.
	past := filepath.Join(t.TempDir(), "past")
	o.want(exitNotFound, "(position 2) was taken", "restore", dir, "--to", past, "--at", "3")
	o.want(exitNotFound, "(position 1) was taken", "restore", dir, "--to", past, "--at", "2", "--backup", first)
	o.want(exitNotFound, "before", "restore", dir, "--to", past, "--at", "2020-01-01")
	o.want(exitUsage, "in the future", "restore", dir, "--to", past, "--at", "2999-01-01")
	o.want(exitUsage, "a position or a time", "restore", dir, "--to", past, "--at", "end")
	o.want(0, "as of @1; consumer groups resume from their positions in backup "+first, "restore", dir, "--to", past, "--at", "1", "--dry-run")
	o.want(0, `"position":1,"events":1,`, "restore", dir, "--to", past, "--at", "1")

	// Its own cluster, which it begins alone.
	places := testPlaces(t, 1)
	config := server.Config{ID: "r1", Dir: to, Listen: places[0], Join: o.addr, Logger: testenv.NodeLogger(t)}
	if _, err := server.Start(config); err == nil || !strings.Contains(err.Error(), "--bootstrap r1="+places[0].Peer) {
		t.Errorf("a restored store that is to join: %v", err)
	}
	config.Join, config.Bootstrap = "", []server.Member{{ID: "r1", Peer: places[0].Peer}}
	for range 2 { // the second start finds nothing special
		testenv.AwaitClosed(t, config.Listen.Client, config.Listen.Peer, config.Listen.HTTP)
		n, err := server.Start(config)
		if err != nil {
			t.Fatal(err)
		}
		if err := local.WaitReady(t.Context(), n); err != nil {
			t.Fatal(err)
		}
		restored := &overTCP{t: t, addr: places[0].Client}
		restored.want(0, `"data":1`, "read", "order-1")
		restored.want(exitConflict, `"actual":0`, "append", "order-1", "--type", "T", "--expect", "1", "-o", "json")
		if err := n.Close(); err != nil {
			t.Fatal(err)
		}
	}

	// Damage is found, and named.
	files, err := filepath.Glob(filepath.Join(dir, "files", "*"))
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range files {
		b, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if len(b) > 0 {
			b[len(b)/2] ^= 1
			if err := os.WriteFile(path, b, 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	o.want(exitDamaged, "is corrupt", "backup", "verify", dir)
	o.want(exitDamaged, "is corrupt", "restore", dir, "--to", to+"x")
	if left, _ := filepath.Glob(to + "x*/*"); len(left) != 1 || filepath.Base(left[0]) != "LOCK" {
		t.Errorf("a restore of damaged files has left %q", left)
	}
	for _, path := range files {
		if err := os.Remove(path); err != nil {
			t.Fatal(err)
		}
	}
	o.want(exitDamaged, "is missing", "restore", dir, "--to", to+"x", "--dry-run")
	o.want(0, `"removed":["`+first, "backup", "create", dir, "--keep", "1")
	o.want(0, `{"ok":true,"backups":1,"faults":[],"depth":{"base":"read",`, "backup", "verify", dir)
}

// heldBackups is a node that first reads for a minute what the client has already.
type heldBackups struct {
	backups
	silent bool // it does not report that
}

func (b heldBackups) Backup(ctx context.Context, _ string, o client.BackupOptions, take func(client.Node, uint64, io.Reader) error) error {
	return take(client.Node{}, 1, readerFunc(func([]byte) (int, error) {
		for i := range uint64(60) {
			if sleep.For(ctx, time.Second) != nil {
				return 0, ctx.Err()
			}
			if !b.silent {
				o.Progress(i)
			}
		}
		return 0, firn.Errorf(firn.ErrNotFound, "nothing new")
	}))
}

// noErasures is a store in which nothing was erased.
type noErasures struct{ eraseCalls }

func (noErasures) Erasures(context.Context, firn.Consistency) iter.Seq2[firn.Erasure, error] {
	return func(func(firn.Erasure, error) bool) {}
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(p []byte) (int, error) { return f(p) }

// TestBackupIsPatient: --timeout is for a node that is silent, not for one that has
// much to read.
func TestBackupIsPatient(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		c := newCLI(t)
		c.db.noBackups, c.db.eraseCalls = heldBackups{}, noErasures{}
		c.fails(exitNotFound, "nothing new", "backup", "create", dir)
		c.db.noBackups = heldBackups{silent: true}
		c.fails(exitUnavailable, "no response within 11s", "backup", "create", dir)
	})
}
