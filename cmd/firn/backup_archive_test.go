//go:build integration

package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

// startArchiving starts a node that archives layers of ten events, and waits until it has two.
func startArchiving(t *testing.T, bucketDir, keyFile string) (o *overTCP, node *server.Node, objects []string) {
	t.Helper()
	listen := server.Addresses{Client: servertest.FreeAddress(t), Peer: servertest.FreeAddress(t)}
	node, err := server.StartIn(server.Config{
		ID: "n1", Dir: t.TempDir(), Listen: listen, Bootstrap: []server.Member{{ID: "n1", Peer: listen.Peer}},
		CacheBytes: 16 << 20, DiskReserve: 1 << 20, Heartbeat: 100 * time.Millisecond, Logger: testenv.NodeLogger(t),
		Bucket: server.Bucket{URL: "file://" + bucketDir, KeyFile: keyFile, Every: 10 * time.Millisecond}, Archive: server.Archive{AboveBytes: 1},
	}, server.Surroundings{Store: engine.Settings{LayerEvents: 10, Window: 5}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = node.Close() }) // the test may have closed it
	o = &overTCP{t: t, addr: listen.Client}
	o.await(`"spans":[{`, "bucket", "status")
	for i := range 27 {
		o.want(0, "", "append", fmt.Sprint("order-", i), "--type", "T")
	}
	o.await(`"local_layers":0,`, "bucket", "status")
	o.want(0, "", "append", "order-0", "--type", "T")
	o.await(`"to":28,`, "bucket", "status")
	if objects, err = filepath.Glob(filepath.Join(bucketDir, "*", "layers", "*")); err != nil || len(objects) != 2 {
		t.Fatalf("the bucket has the layers %q (%v)", objects, err)
	}
	return o, node, objects
}

func rename(t *testing.T, from, to string) {
	t.Helper()
	if err := os.Rename(from, to); err != nil {
		t.Fatal(err)
	}
}

func TestSingleBackupsHaveTheArchive(t *testing.T) {
	t.Parallel()
	bucketDir := filepath.Join(t.TempDir(), "bucket")
	key, _ := newKeyFile(t) // which only the node needs
	o, _, _ := startArchiving(t, bucketDir, key)
	dir, other := t.TempDir(), "file://"+t.TempDir()
	for _, place := range []string{dir, other} {
		o.want(0, `"position":28,`, "backup", "create", place)
	}
	rename(t, bucketDir, bucketDir+".away")
	o.want(0, "", "append", "order-0", "--type", "T")
	for _, place := range []string{dir, other} {
		o.want(0, `"position":29,`, "backup", "create", place, "--keep", "1") // which fetches nothing again
		o.want(0, `{"ok":true,"backups":1,`, "backup", "verify", place)
		for at, events := range map[string]string{"29": "29", "15": "15"} {
			r := o.run("", "restore", place, "--to", filepath.Join(t.TempDir(), "n1"), "--at", at)
			if !strings.Contains(r.out, `"events":`+events+",") || strings.Contains(r.out, "archived_layers") {
				t.Errorf("restoring %s as of %s: %+v", place, at, r)
			}
		}
	}
}

func TestAnInterruptedBackupKeepsItsCopies(t *testing.T) {
	t.Parallel()
	o, _, objects := startArchiving(t, t.TempDir(), "")
	dir, aside := t.TempDir(), filepath.Join(t.TempDir(), "aside")
	rename(t, objects[1], aside)
	damaged, err := os.ReadFile(aside)
	if err == nil {
		damaged[len(damaged)/2] ^= 1
		err = os.WriteFile(objects[1], damaged, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	o.want(exitDamaged, filepath.Base(objects[1]), "backup", "create", dir)
	rename(t, aside, objects[1])
	rename(t, objects[0], aside)
	o.want(0, `"position":28,`, "backup", "create", dir)
	o.want(0, `"events":28,`, "restore", dir, "--to", filepath.Join(t.TempDir(), "n1"))
}

func TestARestoreHoldsTheArchive(t *testing.T) {
	t.Parallel()
	bucketDir := t.TempDir()
	url := "file://" + bucketDir
	o, node, objects := startArchiving(t, bucketDir, "")
	o.want(0, `"position":28,`, "backup", "create", url) // which shares the objects
	if err := node.Close(); err != nil {
		t.Fatal(err)
	}
	restore := func(flags ...string) result {
		return o.run("", append([]string{"restore", url, "--to", filepath.Join(t.TempDir(), "n1")}, flags...)...)
	}
	if r := restore("--unarchive"); !strings.Contains(r.out, `"events":28,`) || strings.Contains(r.out, "archived_layers") {
		t.Errorf("with --unarchive: %+v", r)
	}
	o.want(0, `{"ok":true,`, "bucket", "verify", url)

	rename(t, objects[0], filepath.Join(t.TempDir(), "lost"))
	o.want(exitDamaged, filepath.Base(objects[0]), "bucket", "verify", url)
	o.want(exitDamaged, filepath.Base(objects[0]), "backup", "verify", url)
	var done struct {
		History string `json:"history"`
		Parent  string `json:"history_before"`
		Layers  int    `json:"archived_layers"`
	}
	r := restore()
	if err := json.Unmarshal([]byte(r.out), &done); err != nil || done.Layers != 2 || r.status != exitDamaged {
		t.Fatalf("with a lost object: %+v", r)
	}

	o.want(0, `"holds":["`+done.History+`"]`, "bucket", "status", url)
	o.want(exitConflict, "has archived layers", "bucket", "delete", url, done.Parent, "--yes")
	o.want(exitConflict, done.History, "bucket", "delete", url, done.Parent, "--yes", "--force")
	o.want(exitConflict, "has archived layers", "bucket", "delete", url, done.History, "--yes")
	o.want(0, `"removed":true`, "bucket", "delete", url, done.History, "--yes", "--force")
	o.want(0, `"removed":true`, "bucket", "delete", url, done.Parent, "--yes", "--force")
}
