package servertest

import (
	"context"
	"net"
	"net/http"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/firndb/firn/replication/peer"
	"github.com/firndb/firn/replication/peer/peertest"
)

// virtualNetworks maps each test that runs in [Virtual] to its virtualNetwork.
var virtualNetworks sync.Map

// virtualNetwork replaces loopback, because virtual time stops while a goroutine waits for a socket.
type virtualNetwork struct {
	peer.Network
	http *http.Client
}

// Virtual runs a test in virtual time, which passes only while all its goroutines wait. A busy
// machine or a slow disk then causes no election and no timeout.
//
// A [Cluster] of that test has real files, and a network in memory. Reach it with [Dial],
// [HTTPClient] or [Network]. The test cannot have subtests or start processes, and a loop that
// waits for something must sleep.
func Virtual(t *testing.T, test func(*testing.T)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		host := peertest.NewSim().Host("127.0.0.1")
		transport := &http.Transport{DialContext: func(ctx context.Context, _, address string) (net.Conn, error) {
			return host.Dial(ctx, address)
		}}
		virtualNetworks.Store(t, virtualNetwork{host, &http.Client{Transport: transport}})
		t.Cleanup(func() {
			transport.CloseIdleConnections()
			virtualNetworks.Delete(t)
		})
		test(t)
	})
}

func virtualNetworkOf(t testing.TB) (virtualNetwork, bool) {
	stored, _ := virtualNetworks.Load(t)
	network, ok := stored.(virtualNetwork)
	return network, ok
}

// Network returns the network on which the test's clusters listen.
func Network(t testing.TB) peer.Network {
	if network, ok := virtualNetworkOf(t); ok {
		return network
	}
	return peer.TCP{}
}

// HTTPClient returns a client that reaches the test's clusters.
func HTTPClient(t testing.TB) *http.Client {
	if network, ok := virtualNetworkOf(t); ok {
		return network.http
	}
	return http.DefaultClient
}
