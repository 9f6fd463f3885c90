package peer_test

import (
	"bytes"
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn/replication/peer"
	"github.com/firndb/firn/replication/peer/peertest"
)

func TestSendEntriesWithTLS(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sim, ours := peertest.NewSim(), newAuthority(t)
		secure := func(o *peer.Options) { o.Security = ours.node(o.Node) }
		from, to := listen(t, sim, "a", secure).Raft(nil), listen(t, sim, "b", secure)
		data := bytes.Repeat([]byte("entry"), 300_000)
		const takes, refuses, hangs = 1, 2, 3
		send := func(term uint64) (answer raft.AppendEntriesResponse, err error) {
			request := &raft.AppendEntriesRequest{Term: term, PrevLogEntry: 6, Entries: []*raft.Log{{Index: 7, Data: data}}}
			err = from.SendEntries("b@b:7410", time.Second, request, &answer)
			return answer, err
		}
		if _, err := send(takes); err == nil {
			t.Errorf("without a replica: %v", err)
		}
		to.Raft(func(ctx context.Context, r *raft.AppendEntriesRequest) (*raft.AppendEntriesResponse, error) {
			switch r.Term {
			case refuses:
				return nil, errors.New("not now")
			case hangs:
				<-ctx.Done()
			}
			return &raft.AppendEntriesResponse{LastLog: r.Entries[0].Index, Success: bytes.Equal(r.Entries[0].Data, data)}, nil
		})
		for _, term := range []uint64{takes, refuses, takes, hangs, takes} {
			answer, err := send(term)
			if (err == nil) != (term == takes) || err == nil && (!answer.Success || answer.LastLog != 7) {
				t.Errorf("term %d: %+v, %v", term, answer, err)
			}
		}
	})
}
