//go:build integration

package servertest_test

import (
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/storetest"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

// newest waits until a new cluster is at the newest version, as it soon is when all
// of its nodes are up.
func newest(t *testing.T, db *client.Client) *client.Client {
	t.Helper()
	testenv.Await(t, "the cluster has the newest version", func() bool {
		status, err := db.Status(t.Context(), "")
		return err == nil && status.Version == command.VersionNow
	})
	return db
}

// calm starts three nodes that leave a busy machine time before they elect: what
// is tested is what answers say. Where a leader is lost, a call over HTTP is
// refused, and a client repeats it and gets an answer that says so.
func calm(t *testing.T) *servertest.Cluster {
	return servertest.StartInMemory(t, 3, func(_ int, c *server.Config) { c.Heartbeat = time.Second })
}

// TestStoreOverTCP gives each part of the suite a cluster of its own. A sample of the
// parts gets three nodes, and the others get one.
func TestStoreOverTCP(t *testing.T) {
	t.Parallel()
	part, stride := testenv.Sample(t, 4)
	storetest.Run(t, func(t *testing.T) firn.Store {
		part++
		three := part%stride == 0
		t.Parallel()
		if three {
			return newest(t, calm(t).Dial())
		}
		return newest(t, servertest.StartInMemory(t, 1, func(int, *server.Config) {}).Dial())
	})
}

// TestThreeNodesOverTCPRandom also stops a node and starts it again, at
// random, each in turn, the leader not excepted.
func TestThreeNodesOverTCPRandom(t *testing.T) {
	t.Parallel()
	var c *servertest.Cluster
	next := 0
	storetest.Random(t,
		func(t *testing.T) firn.Store {
			c = calm(t)
			return newest(t, c.Dial())
		},
		testenv.Rounds(150, 400),
		storetest.Retries(), storetest.Restart(50, func(t *testing.T) firn.Store {
			c.Stop(next)
			c.Run(next)
			c.AwaitReady()
			next = (next + 1) % 3
			return c.Dial()
		}))
}
