package replication

import (
	"bytes"
	"io"
	"slices"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn/internal/testing/planted"
)

// Raft handles one request after the other. While it writes the entries of one,
// which takes long if they are large or the disk is slow, a heartbeat would wait, and
// the leader would take this node for lost. So during that time heartbeats of the same
// leader and term are answered here. This is as true as Raft's own answer: the node is
// in this term, and it follows this leader. It can neither vote nor stand for election
// before it has finished the request.

// inbox has the requests of other nodes that Raft has not taken yet.
type inbox struct {
	waiting  []*letter                                 // owned by deliver
	handled  atomic.Pointer[raft.AppendEntriesRequest] // the one that Raft is handling, if it may take long
	occupied atomic.Bool                               // a request may be waiting; set before handled is read for it
	recheck  chan struct{}                             // wakes deliver to answer the heartbeats that wait
}

// noteHandled notes that Raft has taken a request that did not pass the inbox.
func (in *inbox) noteHandled(request *raft.AppendEntriesRequest) {
	in.handled.Store(request)
	if in.occupied.Load() {
		select {
		case in.recheck <- struct{}{}:
		default:
		}
	}
}

// letter is a request in the inbox.
type letter struct {
	raft.RPC
	ready  bool                    // it was prepared
	answer chan<- raft.RPCResponse // to the sender
	raft   chan raft.RPCResponse   // Raft's answer, where it is watched; else nil
}

// deliver passes requests to Raft, in the order in which they have come.
func (t *transport) deliver() {
	from, in := t.NetworkTransport.Consumer(), &t.inbox
	for {
		for len(in.waiting) > 0 && !t.prepare(in.waiting[0]) {
			in.waiting = in.waiting[1:]
		}
		var to chan raft.RPC
		var next raft.RPC
		if len(in.waiting) > 0 {
			to, next = t.rpcs, in.waiting[0].RPC
		}
		in.occupied.Store(to != nil)
		select {
		case <-in.recheck:
			in.waiting = slices.DeleteFunc(in.waiting, t.answerBeat)
		case rpc := <-from:
			in.occupied.Store(true)
			if l := (&letter{RPC: rpc, answer: rpc.RespChan}); !t.answerBeat(l) {
				in.waiting = append(in.waiting, l)
			}
		case to <- next:
			t.watch(in.waiting[0])
			in.waiting = slices.DeleteFunc(in.waiting[1:], t.answerBeat)
		case <-t.done:
			for _, l := range in.waiting {
				l.answer <- raft.RPCResponse{Error: raft.ErrTransportShutdown}
			}
			return
		}
	}
}

// prepare prepares the next request for Raft. One that must not pass is answered, and
// prepare returns false.
func (t *transport) prepare(l *letter) bool {
	if l.ready {
		return true
	}
	if err := t.checkIncoming(l.Command); err != nil {
		if l.Reader != nil {
			_, _ = io.Copy(io.Discard, l.Reader) // the next request follows after these bytes
		}
		l.Respond(nil, err)
		return false
	}
	if _, ok := l.Command.(*raft.TimeoutNowRequest); ok && t.mute {
		l.Respond(nil, errMute)
		return false
	}
	if request, ok := l.Command.(*raft.RequestVoteRequest); ok && !t.rules.addressVotes {
		t.identify(request)
	}
	if request, ok := l.Command.(*raft.AppendEntriesRequest); ok {
		t.correct(request)
		if !isBeat(request) && !t.rules.beatsWait {
			l.raft = make(chan raft.RPCResponse, 1)
			l.RespChan = l.raft
		}
	}
	l.ready = true
	return true
}

// correct counts a leader's request, and changes it where the library would handle it wrongly.
func (t *transport) correct(request *raft.AppendEntriesRequest) {
	if !isBeat(request) {
		t.requests.Add(1)
	}
	if !t.rules.uncovered {
		cover(t.log, request)
	}
	if !planted.Is(planted.CommitAhead) {
		limitToMatched(request)
	}
}

// isBeat reports whether a request is a heartbeat, which names no entry.
func isBeat(r *raft.AppendEntriesRequest) bool {
	return len(r.Entries) == 0 && r.PrevLogEntry == 0 && r.LeaderCommitIndex == 0
}

// watch notes that Raft is handling a request, until it has answered.
func (t *transport) watch(l *letter) {
	if l.raft == nil {
		return
	}
	request := l.Command.(*raft.AppendEntriesRequest)
	t.inbox.handled.Store(request)
	go func() {
		select {
		case answer := <-l.raft:
			t.inbox.handled.CompareAndSwap(request, nil)
			l.answer <- answer
		case <-t.done:
		}
	}()
}

// answerBeat answers a heartbeat if Raft is handling a request of the same leader.
func (t *transport) answerBeat(l *letter) bool {
	beat, ok := l.Command.(*raft.AppendEntriesRequest)
	r, handled := t.raft.Load(), t.inbox.handled.Load()
	if !ok || !isBeat(beat) || r == nil || handled == nil || t.checkIncoming(beat) != nil || handled.Term != beat.Term || !bytes.Equal(handled.ID, beat.ID) {
		return false
	}
	if _, leader := r.LeaderWithID(); string(leader) != string(beat.ID) || r.State() != raft.Follower || r.CurrentTerm() != beat.Term {
		return false
	}
	l.Respond(&raft.AppendEntriesResponse{
		RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(t.id), Addr: t.EncodePeer(t.id, t.LocalAddr())},
		Term:      beat.Term, LastLog: r.LastIndex(), Success: true,
	}, nil)
	return true
}
