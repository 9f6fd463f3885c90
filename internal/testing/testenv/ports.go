package testenv

import (
	"net"
	"strings"
	"testing"

	"github.com/firndb/firn/internal/loopback"
)

// Address reserves an address on loopback for the test. No other test gets it, so a server
// can restart there, and a client that retries cannot reach another test's server.
func Address(t testing.TB) string {
	t.Helper()
	address, release, err := loopback.Reserve()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(release)
	return address
}

// Listen listens on a new [Address].
func Listen(t testing.TB) net.Listener {
	t.Helper()
	listener, err := net.Listen("tcp", Address(t))
	if err != nil {
		t.Fatal(err)
	}
	return listener
}

// AwaitClosed waits until listeners that this process has closed are gone. A process that a
// parallel test is starting keeps them open between fork and exec. It ignores addresses that are
// empty or of a simulated network.
func AwaitClosed(t testing.TB, addresses ...string) {
	t.Helper()
	for _, address := range addresses {
		if strings.HasPrefix(address, "127.0.0.1:") {
			AwaitSuccess(t, address+" is closed", func() error { return loopback.CheckFree(address) })
		}
	}
}
