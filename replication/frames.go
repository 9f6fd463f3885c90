package replication

import (
	"context"
	"errors"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn/replication/peer"
)

// send sends an AppendEntries in a frame of package peer. Heartbeats use the
// library's transport, and so does everything for a node that has refused frames.
// That node is asked again in the next term, or after an error, because it may
// have been restarted with a later release.
func (t *transport) send(id raft.ServerID, to raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	if !isBeat(args) && !t.rules.noFrames && t.refusedFramesIn(id) != args.Term {
		if err := t.streams.SendEntries(to, t.timeout, args, resp); !errors.Is(err, peer.ErrNoFrames) {
			return err
		}
		t.noteRefusedFrames(id, args.Term)
	}
	err := t.NetworkTransport.AppendEntries(id, to, args, resp)
	if err != nil {
		t.noteRefusedFrames(id, 0)
	}
	return err
}

func (t *transport) refusedFramesIn(id raft.ServerID) (term uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.refused[id]
}

func (t *transport) noteRefusedFrames(id raft.ServerID, term uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.refused[id] = term
}

// takeEntries passes a request from a frame to Raft. It does what deliver does, but
// on the connection's goroutine, which saves two hand-overs.
func (t *transport) takeEntries(ctx context.Context, request *raft.AppendEntriesRequest) (*raft.AppendEntriesResponse, error) {
	if err := t.checkIncoming(request); err != nil {
		return nil, err
	}
	t.correct(request)
	answer := make(chan raft.RPCResponse, 1)
	select {
	case t.rpcs <- raft.RPC{Command: request, RespChan: answer}:
	case <-ctx.Done():
		return nil, raft.ErrTransportShutdown
	}
	if !t.rules.beatsWait {
		t.inbox.noteHandled(request)
		defer t.inbox.handled.CompareAndSwap(request, nil)
	}
	select {
	case a := <-answer:
		response, _ := a.Response.(*raft.AppendEntriesResponse)
		return response, a.Error
	case <-ctx.Done():
		return nil, raft.ErrTransportShutdown
	}
}
