//go:build integration

package server

import (
	"log/slog"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
)

// TestVerifyOfASingleNodeReadsTheRaftLog: damage is reported, and the node can be
// started again, with everything that was acknowledged.
func TestVerifyOfASingleNodeReadsTheRaftLog(t *testing.T) {
	t.Parallel()
	synctest.Test(t, testVerifyOfASingleNodeReadsTheRaftLog)
}

func testVerifyOfASingleNodeReadsTheRaftLog(t *testing.T) {
	fs := vfs.NewMem()
	n := single(t, fs)
	for i := range 20 {
		if _, err := n.Store().Append(t.Context(), firn.To("s-1", firn.Any, bulky(i))); err != nil {
			t.Fatal(err)
		}
	}
	spoilLog(t, fs, 7)
	if report, err := n.Verify(t.Context()); err != nil || len(report.Faults) != 1 || !strings.Contains(report.Faults[0].Text, ".segment: the frame at ") {
		t.Errorf("a damaged log: %v, %+v", err, report.Faults)
	}
	if report, err := n.Verify(t.Context()); err != nil || len(report.Faults) > 0 {
		t.Errorf("afterwards: %v, %+v", err, report.Faults)
	}
	if _, err := n.Store().Append(t.Context(), firn.To("s-1", firn.At(19), bulky(20))); err != nil {
		t.Errorf("an append afterwards: %v", err)
	}
	shut(t, n)
	n = single(t, fs)
	defer shut(t, n)
	read := 0
	for _, err := range n.Store().Read(t.Context(), firn.Query{Stream: "s-1"}) {
		if err != nil {
			t.Fatal(err)
		}
		read++
	}
	if read != 21 {
		t.Errorf("%d events are there after a start", read)
	}
}

// TestVerifyOfAMemberReadsTheRaftLog: damage is reported, and the node gets a new log.
func TestVerifyOfAMemberReadsTheRaftLog(t *testing.T) {
	t.Parallel()
	synctest.Test(t, testVerifyOfAMemberReadsTheRaftLog)
}

func testVerifyOfAMemberReadsTheRaftLog(t *testing.T) {
	c := newRotCluster(t, rand.New(rand.NewPCG(testenv.Seed(t), 0)))
	s := c.seats[1]
	c.whole(s)
	spoilLog(t, s.fs, c.count-1)
	if report, err := s.node.Verify(t.Context()); err != nil || len(report.Faults) != 1 || !strings.Contains(report.Faults[0].Text, "the Raft log ") {
		t.Errorf("%v, %+v", err, report.Faults)
	}
	c.mended(s)
	c.compare()
}

// single starts a node that is its whole cluster.
func single(t testing.TB, fs vfs.FS) *Node {
	t.Helper()
	c := Config{
		ID: embeddedID, Dir: rotNode, Bootstrap: []Member{{embeddedID, embeddedID}},
		Listen: Addresses{Peer: embeddedID}, Advertise: Addresses{Peer: embeddedID}, CacheBytes: 16 << 20, Logger: slog.New(slog.DiscardHandler),
	}
	n, err := start(c, Surroundings{FS: fs, Peers: noNetwork{}})
	if err == nil {
		err = n.awaitReady(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// spoilLog flips a bit of an event that [bulky] made where it is in the Raft log.
func spoilLog(t testing.TB, fs vfs.FS, i int) {
	t.Helper()
	part := string(bulky(i).Data[100:116])
	for name, b := range snapshotOf(t, fs, rotNode) {
		if at := strings.Index(string(b), part); at >= 0 && kindOf(name) == "raft/ segment" {
			overwrite(t, fs, name, []byte{b[at] ^ 4}, int64(at))
			return
		}
	}
	t.Fatalf("event %d is not in the Raft log", i)
}
