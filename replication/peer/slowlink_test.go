package peer_test

import (
	"bytes"
	"context"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/firndb/firn/replication/peer"
	"github.com/firndb/firn/replication/peer/peertest"
)

// Each kind of large message passes a slow link, and fails soon if the link is cut.
func TestSlowLink(t *testing.T) {
	const timeout, stallMax, rate = 2 * time.Second, 10 * time.Second, 10_000
	data := make([]byte, 600_000)
	transport := func(t *testing.T, p *peer.Port) *raft.NetworkTransport {
		trans := raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{Stream: p.Raft(nil), MaxRPCsInFlight: 1, Timeout: timeout, Logger: hclog.NewNullLogger()})
		t.Cleanup(func() { trans.Close() })
		return trans
	}
	for name, send := range map[string]func(t *testing.T, a, b *peer.Port) error{
		"entries": func(t *testing.T, a, b *peer.Port) error {
			b.Raft(func(context.Context, *raft.AppendEntriesRequest) (*raft.AppendEntriesResponse, error) {
				return &raft.AppendEntriesResponse{}, nil
			})
			request := &raft.AppendEntriesRequest{Entries: []*raft.Log{{Index: 1, Data: data}}}
			return a.Raft(nil).SendEntries("b@b:7410", timeout, request, new(raft.AppendEntriesResponse))
		},
		"image": func(t *testing.T, a, b *peer.Port) error {
			requests := transport(t, b).Consumer()
			go func() {
				select {
				case rpc := <-requests:
					_, err := io.Copy(io.Discard, rpc.Reader)
					rpc.Respond(&raft.InstallSnapshotResponse{}, err)
				case <-t.Context().Done():
				}
			}()
			request := &raft.InstallSnapshotRequest{Size: int64(len(data))}
			return transport(t, a).InstallSnapshot("b", "b@b:7410", request, new(raft.InstallSnapshotResponse), bytes.NewReader(data))
		},
		"answer to a call": func(t *testing.T, a, b *peer.Port) error {
			a.Handle(1, func(context.Context, string, []byte) ([]byte, error) { return data, nil })
			_, err := b.Fetch(t.Context(), "a", "a:7410", 1, nil)
			return err
		},
	} {
		run := func(when string, check func(t *testing.T, sim *peertest.Sim, send func() error)) {
			t.Run(name+when, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					sim, ours := peertest.NewSim(), newAuthority(t)
					secure := func(o *peer.Options) { o.Security = ours.node(o.Node) }
					a, b := listen(t, sim, "a", secure), listen(t, sim, "b", secure)
					sim.Throttle("a", "b", rate)
					check(t, sim, func() error { return send(t, a, b) })
				})
			})
		}
		run("", func(t *testing.T, _ *peertest.Sim, send func() error) {
			if err := send(); err != nil {
				t.Error(err)
			}
		})
		run(" and a cut", func(t *testing.T, sim *peertest.Sim, send func() error) {
			const cutAfter = 20 * time.Second
			time.AfterFunc(cutAfter, func() { sim.Part("a", "b") })
			began := time.Now()
			if err, took := send(), time.Since(began); err == nil || took < cutAfter || took > cutAfter+stallMax {
				t.Errorf("after %v: %v", took, err)
			}
		})
	}
}
