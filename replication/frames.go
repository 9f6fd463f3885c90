package replication

import (
	"context"

	"github.com/hashicorp/raft"
)

// send sends an AppendEntries in a frame of package peer. Heartbeats use the library's transport.
func (t *transport) send(id raft.ServerID, to raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	if isBeat(args) {
		return t.NetworkTransport.AppendEntries(id, to, args, resp)
	}
	return t.streams.SendEntries(to, t.timeout, args, resp)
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
