//go:build integration

package main

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn/cmd/firn/internal/local"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

// overTCP is a command line against nodes that run in this process.
type overTCP struct {
	settings string // the configuration directory; "": none

	ahead time.Duration // of the commands' clock
	t     *testing.T
	*local.Cluster
	addr     string
	terminal bool      // what stdin, stdout and stderr are
	width    int       // of the terminal
	watch    io.Writer // unless nil, also gets standard error, as it is written
}

func startNodes(t *testing.T, nodes int) *overTCP {
	t.Helper()
	l, err := local.Start(local.InProcess{}, t.TempDir(), testPlaces(t, nodes), testenv.NodeLogger(t))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := l.Close(); err != nil {
			t.Errorf("stopping the nodes: %v", err)
		}
	})
	if err := l.Ready(t.Context()); err != nil {
		t.Fatal(err)
	}
	return &overTCP{t: t, Cluster: l, addr: l.Addrs()}
}

// testPlaces returns addresses on loopback that no other test is given.
func testPlaces(t *testing.T, nodes int) []server.Addresses {
	t.Helper()
	places := make([]server.Addresses, nodes)
	for i := range places {
		places[i] = server.Addresses{Client: servertest.FreeAddress(t), Peer: servertest.FreeAddress(t), HTTP: servertest.FreeAddress(t)}
	}
	return places
}

// relauncher starts real nodes, also at addresses that a command has just closed.
type relauncher struct {
	local.InProcess
	t *testing.T
}

func (l relauncher) Start(c server.Config) (local.Node, error) {
	testenv.AwaitClosed(l.t, c.Listen.Client, c.Listen.Peer, c.Listen.HTTP)
	return l.InProcess.Start(c)
}

func (o *overTCP) run(stdin string, args ...string) result {
	var out, errs bytes.Buffer
	said := io.Writer(&errs)
	if o.watch != nil {
		said = io.MultiWriter(&errs, o.watch)
	}
	c := &console{
		in: strings.NewReader(stdin), out: &out, err: said,
		env: func(name string) string {
			return map[string]string{"FIRN_ADDR": o.addr, "FIRN_CONFIG_DIR": o.settings}[name]
		},
		now: func() time.Time { return time.Now().Add(o.ahead) }, launch: relauncher{t: o.t},

		terminalIn: o.terminal, terminalOut: o.terminal, terminalErr: o.terminal, width: o.width,
	}
	c.dial = c.dialCluster
	status := run(o.t.Context(), args, c)
	return result{status, out.String(), errs.String()}
}

func (o *overTCP) want(status int, part string, args ...string) {
	o.t.Helper()
	r := o.run("", args...)
	if r.status != status || !strings.Contains(r.out+r.err, part) {
		o.t.Errorf("firn %s: exit %d, want %d with %s\n%s%s", strings.Join(args, " "), r.status, status, part, r.out, r.err)
	}
}

// TestOverTCP runs every command that asks a cluster against a real one: that
// what the stories hold in memory is what nodes answer.
func TestOverTCP(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	const id = "11111111-1111-4111-8111-111111111111"
	o.want(0, `"first_revision":0,"last_revision":0,"first_position":1,"last_position":1,`, "append", "order-1", "--type", "T", "--data", `{"n": 1.50}`, "--expect", "none", "--id", id)
	o.want(0, `"repeated":true`, "append", "order-1", "--type", "T", "--data", `{"n": 1.50}`, "--expect", "none", "--id", id)
	o.want(exitConflict, `"expected":7,"actual":0`, "append", "order-1", "--type", "T", "--expect", "7", "-o", "json")
	o.want(exitConflict, `"kind":"id-reused"`, "append", "order-1", "--type", "T", "--id", id, "-o", "json")
	o.want(exitUsage, "begins with '$'", "append", "order-1", "--type", "$T")
	o.want(exitUsage, "belongs to the system", "append", "$order-1", "--type", "T")
	o.want(0, `"data":{"n":1.50},"metadata":null}`, "read", "order-1")
	o.want(0, `"position":1,`, "read", "--id", id)
	o.want(exitNotFound, `the stream "order-9" does not exist`, "read", "order-9")
	o.want(exitNotFound, "before", "read", "--all", "--at", "2020-01-01")
	o.want(0, "position 1", "read", "--all", "--at", "0s", "-o", "text")
	o.want(0, `{"stream":"order-1","category":"order","revision":0,"events":1,`, "streams")
	o.want(0, `{"events":`, "stats")
	o.want(0, `"subject":"order-1"`, "export", "--local")
	o.want(0, `"events":1,"position":2}`, "delete", "order-1")
	o.want(exitNotFound, "deleted at position 2", "read", "order-1")
	o.want(0, `"first_revision":1,`, "append", "order-1", "--type", "T", "--expect", "none")
	o.want(0, `"before":1,"events":0,`, "truncate", "order-1", "--before", "1")
	o.want(0, `"max_count":5`, "limit", "order-1", "--max-count", "5")
	o.want(0, `"max_age":"36h0m0s","max_count":null`, "limit", "--category", "order", "--max-age", "36h")
	o.want(0, `"max_age":"36h0m0s","max_count":3`, "limit", "--category", "order", "--max-count", "3")
	o.want(0, `"life":"tombstoned"`, "delete", "order-1", "--tombstone")
	o.want(exitConflict, "tombstoned", "append", "order-1", "--type", "T")
	o.want(0, `{"leader":"n1",`, "status")
	o.want(0, `{"ok":true,`, "verify")
	o.want(0, "$$order-1", "read", "--all", "--system", "-o", "text")
	o.want(exitUnavailable, "in use", "verify", "--dir", o.Configs[0].Dir)
	o.want(exitUnavailable, "127.0.0.1:1", "stats", "--addr", "127.0.0.1:1", "--timeout", "300ms")
	o.want(exitUnavailable, "", "read", "order-1", "--wait-for", "999", "--timeout", "100ms")
}

func TestImportOverTCP(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	path := file(t, cloudEvents(300))
	o.want(0, `"events":300,"appended":300,`, "import", path)
	o.want(0, "already imported", "import", path)
	o.want(0, `"appended":0,"already_stored":300,`, "import", path, "--again", "--name", "twice")
	first := o.run("", "export").out
	if got := strings.Count(o.run("", "streams").out, "\n"); got != 4 {
		t.Errorf("%d streams are listed; the imports' own are the system's", got)
	}
	other := startNodes(t, 1)
	copied := filepath.Join(t.TempDir(), "copy.ndjson")
	if err := os.WriteFile(copied, []byte(first), 0o600); err != nil {
		t.Fatal(err)
	}
	other.want(0, `"appended":300,`, "import", copied)
	second := other.run("", "export").out
	if firntime.ReplaceAllString(first, "") != firntime.ReplaceAllString(second, "") {
		t.Error("exported, imported and exported again: more than firntime has changed")
	}
}

// TestVerifyDir verifies a node that was stopped, and changes nothing. (A table that
// the store's manifest does not name, since a bit of it was flipped, was removed.)
func TestVerifyDir(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	o.want(0, "", "append", "order-1", "--type", "T")
	dir := o.Configs[0].Dir
	if err := o.Nodes[0].Close(); err != nil {
		t.Fatal(err)
	}
	unnamed := filepath.Join(dir, "engine", "data", "999999.sst")
	if err := os.WriteFile(unnamed, []byte("a table"), 0o644); err != nil {
		t.Fatal(err)
	}
	o.want(0, `{"ok":true,"events":1,"streams":1,`, "verify", "--dir", dir)
	if _, err := os.Stat(unnamed); err != nil {
		t.Errorf("after it: %v", err)
	}
	o.want(exitUsage, "not the data directory of a node", "verify", "--dir", t.TempDir())
}
