//go:build integration

package main

import (
	"encoding/json"
	"net/netip"
	"os/exec"
	"testing"
)

// upOnFreePorts runs three nodes while use does, and then closes their standard input.
func upOnFreePorts(t *testing.T, dir string, use func(address string)) {
	t.Helper()
	up := exec.CommandContext(t.Context(), commandLink(t), "up", "--dir", dir, "--port", "0", "--stop-on-stdin-close", "-o", "json")
	up.Stderr = t.Output()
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
	defer func() {
		_ = in.Close()
		if err := up.Wait(); err != nil {
			t.Error(err)
		}
	}()
	lines := json.NewDecoder(out)
	for range 3 {
		var node struct{ Address, HTTP netip.AddrPort }
		if err := lines.Decode(&node); err != nil {
			t.Fatal(err)
		}
		if node.HTTP.Port() != node.Address.Port()+20 {
			t.Errorf("the HTTP port is not the client port plus 20: %v", node)
		}
		use(node.Address.String())
	}
}

func TestUpRestartsOnFreePorts(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for _, typ := range []string{"BeforeRestart", "AfterRestart"} {
		upOnFreePorts(t, dir, func(address string) {
			cli := &overTCP{t: t, addr: address}
			cli.want(exitDone, "", "append", "order-1", "--type", typ, "--timeout", "1m")
			cli.want(exitDone, "BeforeRestart", "read", "order-1", "--timeout", "1m")
		})
	}
}
