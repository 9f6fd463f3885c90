//go:build integration

package main

import (
	"bytes"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket/buckettest"
	"github.com/firndb/firn/cmd/firn/internal/local"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
)

func TestProofsOfAnAuditor(t *testing.T) {
	t.Parallel()
	o, dir := startNodes(t, 1), filepath.Join(t.TempDir(), "audit")
	boss := "--token-file=" + o.addUser("boss", "--role", "admin")
	auditor := "--token-file=" + o.addUser("auditor", "--allow", "read,backup", boss)
	o.want(exitNotFound, "firn proof create", "proof", "seal", dir, auditor)
	o.want(exitUsage, `"a b" is not a valid name`, "proof", "create", dir, "--name", "a b")
	created := o.run("", "proof", "create", dir, "--name", "shop.example/firn")
	o.want(exitConflict, "is not empty", "proof", "create", dir, "--name", "other")
	for range 3 {
		o.want(0, "", "append", "order-1", "--type", "Placed", "--data", `{"cents": 4200}`, boss)
	}
	for name, rules := range map[string][]string{
		"reader":   {"--role", "read"},
		"tenant":   {"--allow", "read:order-", "--allow", "backup"},
		"excepted": {"--allow", "read,backup", "--deny", "read:secret-"},
	} {
		partial := "--token-file=" + o.addUser(append(rules, name, boss)...)
		for _, verb := range []string{"seal", "check"} {
			o.want(exitForbidden, "the backup permission and read on every stream", "proof", verb, dir, partial)
		}
	}
	o.want(exitNotFound, "not sealed yet", "proof", "event", dir, "order-1", "2", auditor)
	o.want(0, `{"position":8,"events":8,"unseen":0,"erased":0,"name":"shop.example/firn","tree_size":9,`, "proof", "seal", dir, auditor)

	proof := o.run("", "proof", "event", dir, "order-1", "2", auditor).out
	proofFile := file(t, "\uFEFF"+strings.ReplaceAll(proof, "\n", "\r\n"))
	key, err := os.ReadFile(filepath.Join(dir, "key.pub"))
	if err != nil {
		t.Fatal(err)
	}
	for _, key := range []string{filepath.Join(dir, "key.pub"), file(t, created.out), strings.TrimSpace(string(key))} {
		o.want(0, `"data":{"cents":4200},"metadata":null,"actor":"boss"}`, "proof", "verify", proofFile, "--key", key)
	}
	stranger := o.run("", "proof", "create", t.TempDir(), "--name", "shop.example/firn").out
	o.want(exitDamaged, "is signed by the key", "proof", "verify", proofFile, "--key", file(t, stranger))
	o.want(exitDamaged, "not in the signed tree", "proof", "verify", file(t, strings.Replace(proof, "index 5", "index 4", 1)), "--key", string(key))
	o.want(exitUsage, "it is the private key", "proof", "verify", proofFile, "--key", filepath.Join(dir, "private/key"))
	o.want(exitUsage, "create one with firn proof event", "proof", "verify", filepath.Join(dir, "checkpoint"), "--key", string(key))

	o.want(0, "", "truncate", "order-1", "--before", "2", boss)
	const row = `{"verdict":"removed","stream":"order-1","events":2,"first_revision":0,"last_revision":1,"first_position":3,"last_position":4,"record":9,"record_sealed":true,"actor":"boss",`
	o.want(0, row, "proof", "check", dir, "--since", proofFile, auditor)
	o.want(0, `{"ok":true,"first_position":5,"last_position":6,"same":2,`, "proof", "check", dir, "--from", "5", "--at", "6", "--strict", auditor)
	o.want(0, `"first_position":1,"last_position":9,"same":7,`, "proof", "check", dir, "--from", "2001-01-01", "--at", "0s", auditor)
	o.want(exitNotFound, "nothing was checked", "proof", "check", dir, "--from", "end", auditor)
	o.want(exitDamaged, "2 removed", "proof", "check", dir, "--strict", auditor)

	reader, closed := io.Pipe()
	reader.Close()
	c := &console{out: closed, err: new(bytes.Buffer), env: func(string) string { return "" }, now: time.Now}
	c.dial = c.dialCluster
	if status := run(t.Context(), []string{"proof", "check", dir, "--strict", auditor, "--addr", o.addr}, c); status != exitDamaged {
		t.Errorf("a failed check whose reader has gone ends with status %d", status)
	}
}

// archivingTo starts nodes that move layers of four events to a bucket in memory, and cache none.
type archivingTo struct {
	local.InProcess
	bucket *buckettest.Memory
}

func (a archivingTo) Start(c server.Config) (local.Node, error) {
	c.Bucket, c.Archive = server.Bucket{URL: "s3://firn/shop", Every: 10 * time.Millisecond}, server.Archive{After: time.Nanosecond, CacheBytes: 1}
	return server.StartIn(c, server.Surroundings{Bucket: a.bucket, Store: engine.Settings{LayerEvents: 4, Window: 4}})
}

func TestProofsWithoutTheArchive(t *testing.T) {
	t.Parallel()
	bucket, dir := buckettest.NewMemory(time.Now), filepath.Join(t.TempDir(), "audit")
	l, err := local.Start(archivingTo{bucket: bucket}, t.TempDir(), testPlaces(t, 1), testenv.NodeLogger(t))
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if err := l.Ready(t.Context()); err != nil {
		t.Fatal(err)
	}
	o := &overTCP{t: t, Cluster: l, addr: l.Addrs()}
	o.want(0, "", "proof", "create", dir, "--name", "shop.example/firn")
	for range 9 {
		o.want(0, "", "append", "order-1", "--type", "Placed")
		o.want(0, "", "proof", "seal", dir)
	}
	o.await(`"local_layers":1,"archived_layers":1,"archived_position":4,`, "stats")
	bucket.SetFault(func(op, key string) error { return firn.Errorf(firn.ErrUnavailable, "the bucket does not answer") })
	if r := o.run("", "proof", "check", dir, "--timeout", "1s"); r.status != exitUnavailable || r.out != "" {
		t.Errorf("without the archive: %+v", r)
	}
	o.want(0, `"same":5,`, "proof", "check", dir, "--from", "5")
	bucket.SetFault(nil)
	o.await(`"same":9,`, "proof", "check", dir)
}

// A backup has an event as it is erased, also when it is cut back to before the erasure. The restore
// repeats or resumes that erasure, but no record then names the event.
func TestProofsAfterARestoreToBeforeAnErasure(t *testing.T) {
	t.Parallel()
	o, dir, backups := startNodes(t, 1), filepath.Join(t.TempDir(), "audit"), t.TempDir()
	o.want(0, "", "upcaster", "create", file(t, `{upcaster: personal, personal: [{type: Placed, subject: customer, replace: {/name: ""}}]}`))
	for _, stream := range []string{"order-1", "gone-1"} {
		o.want(0, "", "append", stream, "--type", "Placed", "--tag", "customer:78", "--data", `{"name": "Ada Vale"}`)
	}
	o.want(0, "", "delete", "gone-1")
	o.want(0, "", "proof", "create", dir, "--name", "shop.example/firn")
	o.want(0, `"position":4,`, "proof", "seal", dir)
	o.want(0, "", "erase", "--subject", "customer:78", "--yes")
	o.want(0, "", "backup", "create", backups)
	for _, at := range []string{"4", "5", "6"} { // before the erasure, after its request, and within its step
		t.Run(at, func(t *testing.T) {
			t.Parallel()
			copied := filepath.Join(t.TempDir(), "audit")
			if err := os.CopyFS(copied, os.DirFS(dir)); err != nil {
				t.Fatal(err)
			}
			checkRestoredProofs(t, copied, backups, at)
		})
	}
}

func checkRestoredProofs(t *testing.T, dir, backups, at string) {
	o, to := &overTCP{t: t}, t.TempDir()
	var restore struct{ History string }
	if r := o.run("", "restore", backups, "--at", at, "--to", filepath.Join(to, "n1")); json.Unmarshal([]byte(r.out), &restore) != nil {
		t.Fatalf("%+v", r)
	}
	l, err := local.Start(local.InProcess{}, to, testPlaces(t, 1), testenv.NodeLogger(t))
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if err := l.Ready(t.Context()); err != nil {
		t.Fatal(err)
	}
	o = &overTCP{t: t, Cluster: l, addr: l.Addrs()}
	const row = `"detail":"customer:78; in Placed: /name = \"\"`
	o.want(0, row, "proof", "check", dir)
	o.want(exitOther, "--history "+restore.History, "proof", "seal", dir)
	o.want(0, `"erased":2,`, "proof", "seal", dir, "--history", restore.History)
	o.want(0, row, "proof", "check", dir)
	o.want(exitDamaged, row, "proof", "check", dir, "--from", "5", "--strict")
	o.want(0, "c2sp.org/tlog-proof", "proof", "event", dir, "order-1", "0")
}
