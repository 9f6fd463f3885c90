//go:build integration

package main

import (
	"bytes"
	"context"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/firndb/firn/cmd/firn/internal/local"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

func TestATakenPortLeavesKurrentDBOut(t *testing.T) {
	t.Parallel()
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	places := []server.Addresses{{Client: servertest.FreeAddress(t), Peer: servertest.FreeAddress(t)}}
	var notes strings.Builder
	l, err := local.StartWithKurrentDB(local.InProcess{}, t.TempDir(), places, slog.New(slog.DiscardHandler), taken.Addr().(*net.TCPAddr).Port, &notes)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	l.OfferKurrentDB(t.Context(), &notes)
	if said := notes.String(); !strings.Contains(said, taken.Addr().String()+" is taken") || strings.Contains(said, "://") {
		t.Errorf("it said: %s", said)
	}
}

func TestTheExampleHasItsOwnDirectory(t *testing.T) {
	t.Parallel()
	c, dir := newCLI(t), t.TempDir()
	if r := c.runUntilReady(&fakeLauncher{}, "up", "--dir", dir); r.status != exitDone {
		t.Fatal(r.err)
	}
	c.fails(exitUsage, "the example needs a directory of its own", "up", "--example", "--dir", dir)

	dir = t.TempDir()
	for range 2 { // an interrupted start leaves the directory to the next one
		if filled, err := claimExampleDir(dir); filled || err != nil {
			t.Fatalf("filled: %v, %v", filled, err)
		}
	}
	if err := os.WriteFile(filepath.Join(dir, exampleFile), []byte("filled\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	r := c.runUntilReady(&fakeLauncher{}, "up", "--example", "--dir", dir)
	if r.status != exitDone || strings.Contains(r.err, "filling") || !strings.Contains(r.err, "firn log order-42") {
		t.Errorf("exit %d: %s", r.status, r.err)
	}
}

func TestLiveImpliesTheExample(t *testing.T) {
	t.Parallel()
	c, dir := newCLI(t), t.TempDir()
	c.fails(exitUsage, "cannot be combined with --example=false", "up", "--live", "--example=false")
	c.fails(exitUsage, "applies only to the example shop", "up", "--live", "--from", dir)
	if err := os.WriteFile(filepath.Join(dir, exampleFile), []byte("filled\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	r := c.runUntilReady(&fakeLauncher{}, "up", "--live", "--dir", dir)
	if r.status != exitDone || !strings.Contains(r.err, "The shop is live") || strings.Contains(r.err, "has stopped") {
		t.Errorf("exit %d: %s", r.status, r.err)
	}
}

func TestDirectoriesOfOtherCommandsAreRefused(t *testing.T) {
	t.Parallel()
	c, cluster := newCLI(t), servertest.Start(t, 1)
	backups, bucket, copied := t.TempDir(), t.TempDir(), t.TempDir()
	restored := filepath.Join(copied, "n1")
	for _, args := range [][]string{
		{"backup", "create", backups, "--addr", cluster.Addresses},
		{"backup", "create", "file://" + filepath.ToSlash(bucket), "--addr", cluster.Addresses},
		{"restore", backups, "--to", restored},
	} {
		var said bytes.Buffer
		console := c.console("", &said, &said)
		console.dial = func(context.Context, string) (store, error) { return cluster.Dial(), nil }
		if run(t.Context(), args, console) != exitDone {
			t.Fatal(args, said.String())
		}
	}
	for dir, advice := range map[string]string{
		restored: "holds a restored store", copied: "use --nodes 1", cluster.Dir(0): "firn serve", backups: "firn restore", bucket: "firn restore",
	} {
		if r := c.runUntilReady(&fakeLauncher{}, "up", "--dir", dir); r.status != exitUsage || !strings.Contains(r.err, advice) {
			t.Errorf("up: got exit %d: %s; want %q", r.status, r.err, advice)
		}
	}
	if r := c.runUntilReady(&fakeLauncher{}, "up", "--dir", copied, "--nodes", "1"); r.status != exitDone {
		t.Fatal(r.err)
	}
	at := server.Addresses{Client: servertest.FreeAddress(t), Peer: servertest.FreeAddress(t)}
	for dir, advice := range map[string]string{copied: "firn up", backups: "firn restore", bucket: "firn restore"} {
		_, err := server.Start(server.Config{ID: "n1", Dir: dir, Listen: at, Bootstrap: []server.Member{{ID: "n1", Peer: at.Peer}}})
		if err == nil || !strings.Contains(err.Error(), advice) {
			t.Errorf("serve: got %v, want %q", err, advice)
		}
	}
}

// warningLauncher starts nodes that warn at once, as a node does whose peers are not there yet.
type warningLauncher struct{ *fakeLauncher }

func (l warningLauncher) Start(c server.Config) (local.Node, error) {
	c.Logger.Warn("these members do not respond")
	c.Logger.Error("the disk is damaged")
	return l.fakeLauncher.Start(c)
}

func TestUpStartsWithoutFalseAlarms(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	c := newCLI(t)
	c.launch = warningLauncher{&fakeLauncher{ready: cancel}}
	var out, said bytes.Buffer
	run(ctx, []string{"up", "--temp"}, c.console("", &out, &said))
	if strings.Contains(said.String(), "do not respond") || !strings.Contains(said.String(), "damaged") {
		t.Errorf("it said: %s", &said)
	}
}
