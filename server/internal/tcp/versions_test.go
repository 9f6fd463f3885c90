//go:build integration

package tcp_test

import (
	"slices"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/server/internal/tcp"
	"github.com/firndb/firn/server/internal/tcp/tcptest"
	"github.com/firndb/firn/server/wire"
)

// TestVersions connects as clients of the previous release, of this one, and of a later one.
func TestVersions(t *testing.T) {
	t.Parallel()
	backend := tcptest.New(firn.Memory())
	backend.OnStatus = func() wire.ClusterStatus {
		return wire.ClusterStatus{Nodes: []wire.NodeStatus{{ID: "n1", HoldVersion: 7}}}
	}
	door := tcptest.Serve(t, backend, tcp.Options{})
	for highest, want := range map[wire.Version]wire.Version{1: 1, 2: 2, 99: wire.ProtocolVersion} {
		r := rawDial(t, door)
		r.write([]byte(wire.Magic))
		r.send(0, &wire.Hello{VersionMin: 1, VersionMax: highest})
		welcome := r.receive().(*wire.Welcome)
		if welcome.Version != want || slices.Contains(welcome.Features, "prefetch") != (want == 1) {
			t.Errorf("a client of versions 1 to %d gets version %d and the features %q", highest, welcome.Version, welcome.Features)
		}
		r.send(1, &wire.Plain{Is: wire.KindStatus})
		if held := r.receive().(*wire.ClusterStatus).Nodes[0].HoldVersion; (held == 7) != (want > 1) {
			t.Errorf("at version %d, a field of version 2 is %d", want, held)
		}
	}
}

// TestUnknownField sends an append with a field of a later release, which might ask for a dry run.
func TestUnknownField(t *testing.T) {
	t.Parallel()
	store := firn.Memory()
	r := connected(t, tcptest.Serve(t, tcptest.New(store), tcp.Options{}))
	event := record.AppendDraft(nil, &firn.Draft{ID: firn.NewID(), Type: "Paid"})
	frame := wire.AppendFrame(nil, 7, &wire.Append{Writes: []wire.Write{{Stream: "order-1", Records: [][]byte{event}}}})
	frame[wire.HeaderBytes] += 2
	frame = append(frame, 0xc0, 0xc3) // no command, and true
	wire.EndFrame(frame, 0)
	r.write(frame)
	_ = r.refused(7, firn.ErrUnsupported)
	if head, _, err := store.Head(t.Context(), firn.Consistency{}); head != 0 || err != nil {
		t.Errorf("the head is %d (%v)", head, err)
	}
	r.works()
}
