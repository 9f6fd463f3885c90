// Package loopback reserves ports for servers that must know their addresses before they
// listen, and get them again after a restart: the nodes of tests, benchmarks and the demo.
//
// Listening on port 0 and closing the listener is not enough. Three others could hold the
// port when its server wants it:
//
//   - Another user of this package. Each process owns whole blocks of ports, and gives out
//     no port twice.
//   - A socket whose port the system chose. The blocks are below the usual ephemeral ports.
//     On Linux, where that range is often widened, a reserved port also stays bound.
//   - A child of this process, which has a copy of each socket between fork and exec. No
//     child inherits a socket from this package that would keep a server out.
package loopback

import (
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"sync"
)

const portMin, portMax, blockPorts = 10_000, 32_000, 500

var block struct {
	mu        sync.Mutex
	next, end int            // the ports in [next, end) are left
	locks     []net.Listener // on the first port of each block that this process owns
}

// Reserve returns an address on 127.0.0.1 that refuses connections until the caller, or a
// process of its choice, listens there. The listener must set SO_REUSEADDR, as those of Go and
// most servers do. The reservation ends with release or with this process.
func Reserve() (address string, release func(), err error) {
	block.mu.Lock()
	defer block.mu.Unlock()
	for range 100 {
		if block.next == block.end {
			if err := claimBlock(); err != nil {
				return "", nil, err
			}
		}
		candidate := addressOf(block.next)
		block.next++
		release, err = bind(candidate)
		if err == nil {
			return candidate.String(), release, nil
		}
	}
	return "", nil, fmt.Errorf("no free port between %d and %d: %w", portMin, portMax, err)
}

// CheckFree returns nil if a server can listen on a reserved address. After a listener was
// closed that may take a moment, because a child process can still have a copy of it.
func CheckFree(address string) error {
	parsed, err := netip.ParseAddrPort(address)
	if err != nil {
		return err
	}
	release, err := bind(parsed)
	if err != nil {
		return err
	}
	release()
	return nil
}

func claimBlock() (err error) {
	for _, i := range rand.Perm((portMax - portMin) / blockPorts) {
		first := portMin + i*blockPorts
		var lock net.Listener
		lock, err = net.Listen("tcp", addressOf(first).String())
		if err == nil {
			block.locks = append(block.locks, lock)
			block.next, block.end = first+1, first+blockPorts
			return nil
		}
	}
	return fmt.Errorf("no free block of %d ports between %d and %d: %w", blockPorts, portMin, portMax, err)
}

func addressOf(port int) netip.AddrPort {
	return netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), uint16(port))
}
