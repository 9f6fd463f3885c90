//go:build integration

package servertest_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/replication/peer/peertest"
	"github.com/firndb/firn/server"
)

// While a node was down, it and all others got new addresses. It knows nobody's, and
// nobody knows its own. It is started with --join, and is back.
func TestMovedNodeJoinsAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sim := peertest.NewSim()
		ids := []string{"n1", "n2", "n3"}
		disks, nodes := map[string]vfs.FS{}, map[string]*server.Node{}
		start := func(id, port string, set func(*server.Config)) {
			t.Helper()
			if disks[id] == nil {
				disks[id] = vfs.NewMem()
			}
			c := server.Config{
				ID: id, Dir: "data", Listen: server.Addresses{Client: id + port + "00", Peer: id + port + "10"},
				Insecure: true, CacheBytes: 16 << 20, Logger: testenv.NodeLogger(t),
			}
			set(&c)
			n, err := server.StartIn(c, server.Surroundings{FS: disks[id], Peers: sim.Host(id), Clients: sim.Host(id), LogFile: 256 << 10})
			if err != nil {
				t.Fatal(err)
			}
			nodes[id] = n
		}
		stop := func(id string) {
			if err := nodes[id].Close(); err != nil {
				t.Error(err)
			}
		}
		ready := func(id string) {
			t.Helper()
			for range 600 {
				if nodes[id].Ready(t.Context()) == nil {
					return
				}
				time.Sleep(100 * time.Millisecond)
			}
			t.Fatalf("%s is not ready: %v", id, nodes[id].Ready(t.Context()))
		}
		first := func(c *server.Config) {
			for _, id := range ids {
				c.Bootstrap = append(c.Bootstrap, server.Member{ID: id, Peer: id + ":7410"})
			}
		}
		for _, id := range ids {
			start(id, ":74", first)
		}
		ready("n1")
		written := 0
		for _, id := range ids { // one of them leads
			if _, err := nodes[id].Store().Append(t.Context(), firn.To("s", firn.None, firn.Draft{Type: "T"})); err == nil {
				written++
			}
		}
		stop("n3")
		for _, id := range []string{"n1", "n2"} {
			stop(id)
			start(id, ":75", func(*server.Config) {})
			ready(id)
			time.Sleep(10 * time.Second) // until its address is recorded
		}
		start("n3", ":75", func(c *server.Config) { c.Join = "n1:7500" })
		ready("n3")
		if info, err := nodes["n3"].Store().Stream(t.Context(), "s", firn.Point{}); err != nil || written != 1 || info.Events != 1 {
			t.Errorf("%d events were written, n3 has %+v, %v", written, info, err)
		}
		for _, id := range ids {
			stop(id)
		}
	})
}
