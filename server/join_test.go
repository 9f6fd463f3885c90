//go:build integration

package server

import (
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/replication/peer/peertest"
)

// TestStartAfterAnInterruptedJoin: a node that was stopped before it had a copy of the
// store has to be told again where to get it.
func TestStartAfterAnInterruptedJoin(t *testing.T) {
	t.Parallel()
	synctest.Test(t, testStartAfterAnInterruptedJoin)
}

func testStartAfterAnInterruptedJoin(t *testing.T) {
	host := peertest.NewSim().Host("n4")
	env := Surroundings{FS: vfs.NewMem(), Peers: host, Clients: host}
	c := Config{
		ID: "n4", Dir: rotNode, Listen: Addresses{Peer: "n4:7410"}, Advertise: Addresses{Peer: "n4:7410"},
		CacheBytes: 16 << 20, DiskReserve: 1, Logger: slog.New(slog.DiscardHandler), Join: "n1:7400",
	}
	for range 2 {
		n, err := start(c, env)
		if err != nil {
			t.Fatal(err)
		}
		shut(t, n)
	}
	c.Join = ""
	if _, err := start(c, env); !errors.Is(err, firn.ErrInvalid) || !strings.Contains(err.Error(), "--join") {
		t.Errorf("a start without --join: %v", err)
	}
}
