//go:build integration

package replication

import (
	"bytes"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/firndb/firn/internal/logrepeat"
)

// Raft's messages arrive with their values, and none is repeated all the time.
func TestLogger(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		counted, _ := logrepeat.Logger(slog.New(slog.NewTextHandler(&out, &slog.HandlerOptions{ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
			if a.Key == slog.TimeKey || a.Key == "last_at" {
				return slog.Attr{}
			}
			return a
		}})))
		l := newLogger(counted)
		for i := range 100 {
			l.Error("failed to heartbeat to", "peer", "n2:7410", "error", "refused", "attempt", i)
			l.Info("a step of Raft's")
			l.Error("failed to make requestVote RPC", "error", errGate)
			time.Sleep(50 * time.Millisecond)
		}
		l.Error("failed to heartbeat to", "peer", "n3:7410", "error", "refused")
		l.With("part", "raft").Warn("servers", "list", hclog.Fmt("%d of %d", 2, 3))
		l.Error("failed to get log", "index", 7, "error", raft.ErrLogNotFound)
		l.Warn("failed to get log entry", "index", 8, "error", raft.ErrLogNotFound)
		time.Sleep(time.Hour)
		synctest.Wait()
		want := `level=WARN msg="failed to heartbeat to" peer=n2:7410 error=refused attempt=0
level=WARN msg="failed to heartbeat to" peer=n3:7410 error=refused
level=INFO msg=servers part=raft list="2 of 3"
level=INFO msg="failed to get log entry" index=8 error="log not found"
level=WARN msg="failed to heartbeat to" peer=n2:7410 error=refused attempt=99 repeated=99
`
		if got := out.String(); got != want {
			t.Errorf("got\n%swant\n%s", got, want)
		}
	})
}
