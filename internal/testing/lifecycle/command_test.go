//go:build integration

package lifecycle

import (
	"encoding/json"
	"flag"
	"io"
	"os/exec"
	"strings"
	"testing"

	"github.com/firndb/firn/server/servertest"
)

var givenBinary = flag.String("firn", "", "the command to test, instead of one that is built from these sources")

func TestMain(m *testing.M) { servertest.Main(m) }

// cli runs the firn command.
type cli struct {
	t     *testing.T
	flags []string
}

func (c cli) command(args ...string) *exec.Cmd {
	binary := *givenBinary
	if binary == "" {
		binary = servertest.Binary(c.t)
	}
	cmd := exec.CommandContext(c.t.Context(), binary, append(args, c.flags...)...)
	cmd.Stderr = c.t.Output()
	return cmd
}

func (c cli) run(args ...string) (output string) {
	c.t.Helper()
	return c.pipe("", args...)
}

func (c cli) pipe(input string, args ...string) (output string) {
	c.t.Helper()
	cmd := c.command(args...)
	cmd.Stdin = strings.NewReader(input)
	stdout, err := cmd.Output()
	if err != nil {
		c.t.Fatalf("firn %q: %v", args, err)
	}
	return string(stdout)
}

// devCluster is a process of firn up.
type devCluster struct {
	cli
	cmd   *exec.Cmd
	stdin io.Closer
}

func up(t *testing.T, args ...string) *devCluster {
	t.Helper()
	c := &devCluster{cli: cli{t: t}}
	c.cmd = c.command(append([]string{"up", "--port", "0", "--stop-on-stdin-close", "-o", "json"}, args...)...)
	var err error
	if c.stdin, err = c.cmd.StdinPipe(); err != nil {
		t.Fatal(err)
	}
	stdout, err := c.cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := c.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.cmd.Wait() }) // the test's context has killed it
	var node struct{ Address string }
	if err := json.NewDecoder(stdout).Decode(&node); err != nil {
		t.Fatalf("firn up %q has printed no address: %v", args, err)
	}
	c.flags = []string{"--addr", node.Address, "--timeout", "3m"} // room for a busy machine
	return c
}

func (c *devCluster) stop() {
	c.t.Helper()
	if err := c.stdin.Close(); err != nil {
		c.t.Fatal(err)
	}
	if err := c.cmd.Wait(); err != nil {
		c.t.Fatalf("firn up has not stopped cleanly: %v", err)
	}
}

func (c *devCluster) kill() {
	c.t.Helper()
	if err := c.cmd.Process.Kill(); err != nil {
		c.t.Fatal(err)
	}
	_ = c.cmd.Wait() // it reports the kill
}

func (c *devCluster) expectNotes(want string) {
	c.t.Helper()
	if got := c.run("read", "notes-1"); got != want {
		c.t.Fatalf("notes-1 has changed: it has %d events, and had %d", strings.Count(got, "\n"), strings.Count(want, "\n"))
	}
}
