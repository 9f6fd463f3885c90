package peer_test

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn/replication/peer"
	"github.com/firndb/firn/replication/peer/peertest"
)

func TestStartingNodeDoesNotWarnOfItsPeers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		sim := peertest.NewSim()
		a := listen(t, sim, "a")
		starting := listen(t, sim, "b", func(o *peer.Options) { o.Logger = slog.New(slog.NewTextHandler(&log, nil)) })
		if _, err := a.Raft(nil).Dial("b:7410", time.Second); err == nil || !strings.Contains(err.Error(), "is not running") {
			t.Fatalf("dialling a port without a replica: %v", err)
		}
		time.Sleep(time.Minute)
		if err := starting.Close(); err != nil || log.Len() > 0 {
			t.Errorf("%v; the log has: %s", err, &log)
		}
	})
}
