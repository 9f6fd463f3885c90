//go:build unix

package testenv

import (
	"context"
	"net"
	"os/exec"
	"sync"
	"testing"
)

// Child processes inherit copies of sockets, which must keep no server from its port.
func TestServersRestartWhileProcessesStart(t *testing.T) {
	var starters sync.WaitGroup
	defer starters.Wait()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	for range 2 {
		starters.Go(func() {
			for ctx.Err() == nil {
				if err := exec.Command("true").Run(); err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	seen := map[string]bool{}
	for range 600 { // more than a block of ports
		address := Address(t)
		if seen[address] {
			t.Fatalf("%s was given out twice", address)
		}
		seen[address] = true
		for range 2 {
			listener, err := net.Listen("tcp", address)
			if err != nil {
				t.Fatal(err)
			}
			listener.Close()
			AwaitClosed(t, address)
		}
	}
}
