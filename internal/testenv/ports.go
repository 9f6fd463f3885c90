package testenv

import (
	"math/rand/v2"
	"net"
	"strconv"
	"sync"
	"testing"
)

// Ports are taken from here: below those that systems give to outgoing
// connections, one of which could otherwise take a node's port while the node
// is away.
const portMin, portMax, blockPorts = 10_000, 32_000, 500

// Several test binaries run at once, so each takes whole blocks of ports for
// itself: it listens on a block's first port for as long as it lives. Within a
// block no port is given out twice: between being chosen and being listened on,
// or while its node is away, it would be anybody's.
var block struct {
	mu         sync.Mutex
	next, last int // ports that are left; none where next > last
	guards     []net.Listener
}

// port returns a port that no other test, in this process or another one, is
// given.
func port(t testing.TB) int {
	t.Helper()
	block.mu.Lock()
	defer block.mu.Unlock()
	if len(block.guards) == 0 || block.next > block.last {
		for _, k := range rand.Perm((portMax - portMin) / blockPorts) {
			first := portMin + k*blockPorts
			guard, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(first)))
			if err == nil {
				block.guards = append(block.guards, guard)
				block.next, block.last = first+1, first+blockPorts-1
				break
			}
		}
		if block.next > block.last || len(block.guards) == 0 {
			t.Fatalf("no block of %d ports between %d and %d is free", blockPorts, portMin, portMax)
		}
	}
	block.next++
	return block.next - 1
}

// Listen listens on a port of loopback that stays reserved after it is closed, so
// that a client that retries cannot reach another test's server.
func Listen(t testing.TB) net.Listener {
	t.Helper()
	var last error
	for range 100 {
		l, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port(t))))
		if err == nil {
			return l
		}
		last = err
	}
	t.Fatalf("no port between %d and %d can be listened on: %v", portMin, portMax, last)
	return nil
}
