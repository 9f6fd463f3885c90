//go:build integration && unix

package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"syscall"
	"testing"
)

func TestTemporaryUpOnHangup(t *testing.T) {
	t.Parallel()
	// With a handler here, children do not inherit a nohup of the test run.
	hangups := make(chan os.Signal, 1)
	signal.Notify(hangups, syscall.SIGHUP)
	defer signal.Stop(hangups)
	for _, wrapper := range []string{"env", "nohup"} {
		up := exec.CommandContext(t.Context(), wrapper, commandLink(t), "up", "--temp", "--nodes=1", "--port=0", "--stop-on-stdin-close", "-o", "json")
		var log strings.Builder
		up.Stderr = &log
		in, err := up.StdinPipe()
		if err != nil {
			t.Fatal(err)
		}
		out, err := up.StdoutPipe()
		if err != nil {
			t.Fatal(err)
		}
		if err := up.Start(); err != nil {
			t.Fatal(err)
		}
		var node struct{ Address, Dir string }
		if err := json.NewDecoder(out).Decode(&node); err != nil {
			t.Fatal(err)
		}
		if err := up.Process.Signal(syscall.SIGHUP); err != nil {
			t.Fatal(err)
		}
		survives := wrapper == "nohup"
		if survives {
			cli := &overTCP{t: t, addr: node.Address}
			cli.want(exitDone, "", "append", "order-1", "--type", "Placed", "--timeout", "1m")
			_ = in.Close()
		}
		if err := up.Wait(); err != nil {
			t.Errorf("%s: %v", wrapper, err)
		}
		if _, err := os.Stat(node.Dir); err == nil {
			t.Errorf("%s: %s is left", wrapper, node.Dir)
		}
		if strings.Contains(log.String(), "standard input is closed") != survives {
			t.Errorf("%s: wrong reason for stopping:\n%s", wrapper, &log)
		}
	}
}
