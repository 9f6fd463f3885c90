//go:build integration

package main

import (
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/aggregate"
	"github.com/firndb/firn/client/aggregate/aggregatetest"
	"github.com/firndb/firn/client/firntest"
)

// The tests of package firntest are here, because this test binary can be the firn command.

// commandLink returns a path under which this binary runs as the command; see TestMain.
func commandLink(t *testing.T) string {
	t.Helper()
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	link := filepath.Join(t.TempDir(), commandLinkName)
	if err := os.Symlink(program, link); err != nil {
		t.Fatal(err)
	}
	return link
}

func definitionsDir(t *testing.T, source string) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "all.yaml"), []byte(source), 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}

// fatalCatcher keeps the message with which a helper would end the test.
type fatalCatcher struct {
	testing.TB
	message string
}

func (f *fatalCatcher) Fatal(args ...any) {
	f.message = fmt.Sprint(args...)
	runtime.Goexit()
}

type givenState struct {
	N int `json:"n"`
}

// givenVectors are the cases that all clients share.
type givenVectors struct {
	Definitions string
	Cases       []struct {
		Past []struct {
			Type string
			Data json.RawMessage
		}
		State givenState
	}
}

func readGivenVectors(t *testing.T) (v givenVectors) {
	t.Helper()
	text, err := os.ReadFile("../../client/scenarios/vectors/given.json")
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(text, &v); err != nil || len(v.Cases) == 0 {
		t.Fatalf("given.json has %d cases (%v)", len(v.Cases), err)
	}
	return v
}

func TestFixtureAndGivenUseOnlyTheirOwnServer(t *testing.T) {
	t.Setenv("FIRN_BIN", commandLink(t))
	other := firntest.Start(t, firntest.Options{})
	t.Setenv("FIRN_ADDR", other.Addr)
	t.Setenv("FIRN_CLUSTER_ID", firn.NewID().String())
	t.Setenv("FIRN_TLS_CA", filepath.Join(t.TempDir(), "absent.crt"))
	vectors := readGivenVectors(t)
	dir := definitionsDir(t, vectors.Definitions)

	_, port, _ := net.SplitHostPort(other.Addr)
	caught := &fatalCatcher{TB: t}
	var starting sync.WaitGroup
	starting.Go(func() { firntest.Start(caught, firntest.Options{Definitions: dir, Args: []string{"--port", port}}) })
	starting.Wait()
	if !strings.Contains(caught.message, "in use") {
		t.Errorf("a start on a port that is taken: %q", caught.message)
	}

	kind := aggregate.Type[givenState]{Category: "tally", Fold: "tally"}
	for _, c := range vectors.Cases {
		var past []firn.Draft
		for _, e := range c.Past {
			past = append(past, firn.Draft{Type: e.Type, Data: e.Data})
		}
		if got := aggregatetest.GivenFold(t, dir, kind, past...).State(); got != c.State {
			t.Errorf("the state after %s is %v; want %v", c.Past, got, c.State)
		}
	}
	if head, _, err := other.DB.Head(t.Context(), firn.Consistency{}); err != nil || head != 0 {
		t.Errorf("the other server has %d events (%v)", head, err)
	}
	cli := &overTCP{t: t, addr: other.Addr}
	cli.want(exitOther, "--test-clock", "clock")
	cli.want(exitOther, "--test-clock", "clock", "advance", "1d")
}

func TestFixtureStopsWhenItsTestDies(t *testing.T) {
	t.Parallel()
	const dirVariable, died = "FIRN_TEST_DIES_IN", 42
	if dir := os.Getenv(dirVariable); dir != "" {
		os.Setenv("TMPDIR", dir)
		firntest.Start(t, firntest.Options{})
		if hasTemporaryStore(dir) {
			os.Exit(died) // runs no cleanup
		}
		return
	}
	dir := t.TempDir()
	test := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	test.Env = append(os.Environ(), dirVariable+"="+dir, "FIRN_BIN="+commandLink(t))
	if out, err := test.CombinedOutput(); test.ProcessState.ExitCode() != died {
		t.Fatalf("%v: %s", err, out)
	}
	for began := time.Now(); hasTemporaryStore(dir); time.Sleep(10 * time.Millisecond) {
		if time.Since(began) > time.Minute {
			t.Fatal("the server has not removed its data")
		}
	}
	if left, err := os.ReadDir(dir); len(left) > 0 || err != nil {
		t.Errorf("the fixture has left %v (%v)", left, err)
	}
}

func hasTemporaryStore(dir string) bool {
	found, _ := filepath.Glob(filepath.Join(dir, "firn-up-*"))
	return len(found) > 0
}
