//go:build integration

package main

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/firndb/firn/cmd/firn/internal/demo"
	"github.com/firndb/firn/internal/testing/testenv"
)

// commandLinkName is for callers that pass on no FIRN_ variables.
const commandLinkName = "firn-as-command"

// TestMain lets the test binary stand in for the command, so that a test can
// start what it tests as a process of its own.
func TestMain(m *testing.M) {
	lookupTimeout = time.Minute
	if os.Getenv("FIRN_TEST_AS_COMMAND") != "" || filepath.Base(os.Args[0]) == commandLinkName {
		demo.Timeout = 5 * time.Minute
		main()
	}
	dir, err := os.MkdirTemp("", "firn-test-*")
	if err != nil {
		panic(err)
	}
	os.Setenv("TMPDIR", dir) // for what commands leave there, such as lines to repeat
	// A developer's current context may be production.
	if err := errors.Join(os.Setenv("FIRN_CONFIG_DIR", filepath.Join(dir, "config")), os.Unsetenv(contextVariable)); err != nil {
		panic(err)
	}
	testenv.Parallel(8)
	status := m.Run()
	os.RemoveAll(dir)
	os.Exit(status)
}

// command is a command line in a process of its own.
func command(t *testing.T, args ...string) *exec.Cmd {
	t.Helper()
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Env = append(os.Environ(), "FIRN_TEST_AS_COMMAND=1", "TMPDIR="+t.TempDir())
	if len(args) > 0 && slices.Contains([]string{"bench", "demo", "up", "test"}, args[0]) { // their nodes must ignore the real node's variables
		cmd.Env = append(cmd.Env, "FIRN_REQUIRE_USERS=true", "FIRNDB_SERVE_TLS=/tls", "FIRN_SERVE_JOIN=nowhere")
	}
	return cmd
}

// TestTheProcessOutlivesItsReader is the same with a real pipe: no signal ends
// the process before it can say that all is well.
func TestTheProcessOutlivesItsReader(t *testing.T) {
	t.Parallel()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	r.Close()
	cmd := command(t, "version")
	cmd.Stdout = w
	if err := cmd.Run(); err != nil {
		t.Errorf("firn version into a closed pipe: %v", err)
	}
}

// TestServeStopsOnSIGTERM holds that a node told to stop does so, with exit
// status 0, and leaves its directory to the next.
func TestServeStopsOnSIGTERM(t *testing.T) {
	t.Parallel()
	places := testPlaces(t, 1)
	dir := t.TempDir()
	for range 2 {
		cmd := command(t, "serve", "--id", "n1", "--dir", dir, "--listen", places[0].Client, "--peer", places[0].Peer, "--bootstrap", "n1="+places[0].Peer)
		var log strings.Builder
		cmd.Stderr = &log
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		o := &overTCP{t: t, addr: places[0].Client}
		for begun := time.Now(); o.run("", "append", "a-1", "--type", "T", "--timeout", "2s").status != exitDone; {
			if time.Since(begun) > time.Minute {
				cmd.Process.Kill()
				t.Fatalf("the node does not answer; it logged\n%s", &log)
			}
		}
		cmd.Process.Signal(syscall.SIGTERM)
		if err := cmd.Wait(); err != nil || !strings.Contains(log.String(), "stopping") {
			t.Fatalf("after SIGTERM: %v; it logged\n%s", err, &log)
		}
	}
}

// TestDemo runs the demo, which ends with exit status 0 only if every step held.
func TestDemo(t *testing.T) {
	t.Parallel()
	out, err := command(t, "demo").CombinedOutput()
	if err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
