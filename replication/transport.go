package replication

import (
	"errors"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn/internal/testing/planted"
	"github.com/firndb/firn/replication/peer"
	"github.com/firndb/firn/replication/raftlog"
)

// transport is Raft's network. It adds five things to the library's transport:
//
//   - Heartbeats are handled like all other requests. So a leader that is
//     deposed by a heartbeat has stopped writing before it answers. On the
//     library's fast path it could continue to write under the new term.
//   - Every AppendEntries gets a number when it is sent, and the highest number
//     that each peer has answered is recorded. Linearizable reads depend on
//     this.
//   - A gate separates the node from Raft's network in both directions while it
//     must not take part. Raft continues to run behind the gate.
//   - Each request is checked for whether its sender and its receiver may work
//     together: see vet.go.
//   - Requests for votes and offers of leadership are repeated if the
//     connection had ended before. The kept connections to a node end when it
//     restarts, and without a repetition it would have no part in the next
//     election.
//
// Incoming requests are also shortened to begin where this node's log can check
// them: see cover. Entries travel in frames of our own: see frames.go.
//
// transport embeds *raft.NetworkTransport, not only the interface, so that
// pre-vote (a second interface) remains available.
type transport struct {
	*raft.NetworkTransport

	// Set at creation, then only read.
	node    *Node
	rules   rules
	timing  Timing
	timeout time.Duration // of a request that makes no progress
	streams *peer.Streams
	log     *raftlog.Log
	mute    bool                             // never ask for votes, so that this node never leads
	where   func(id, recorded string) string // the address of a member that has moved
	id      raft.ServerID
	rpcs    chan raft.RPC
	done    chan struct{}
	over    sync.Once

	raft atomic.Pointer[raft.Raft] // nil until Raft is created

	inbox      inbox
	deliveries deliveries
	requests   atomic.Uint64 // of leaders that have arrived, without heartbeats
	yielding   atomic.Bool   // only answer at present, and send no requests; see stepdown.go

	closed atomic.Uint32 // one bit for each reason why the gate is closed

	mu       sync.Mutex
	sent     uint64 // number of the last AppendEntries
	answered map[raft.ServerID]answer
	pulses   map[raft.ServerID]pulse
	busy     map[raft.ServerID]chan struct{} // receives an image; closed when that ends
	news     chan struct{}                   // if somebody waits: closed and replaced at each answer
}

// answer identifies the newest AppendEntries that a peer has answered while its
// term was the same as the sender's.
type answer struct{ term, number uint64 }

// Reasons why the gate is closed.
const (
	gateAdmission uint32 = 1 << iota // a majority has not recorded this disk yet
	gateSpace                        // the disk is too full
	gateFatal                        // the node must stop
	gateRestart                      // an image was received, and the log accepts no entries until the replica is opened again
	gateStall                        // this node led, and a write or an apply has hung for a long time; see watch
	gateStepDown                     // this node leads, and its entries do not reach a majority; see stepdown.go
)

var (
	errGate = errors.New("this node is not participating in Raft")
	errMute = errors.New("this node must not lead: its data is corrupt")

	errUncommitted = errors.New("the node is notified of its removal once that is committed")
)

func newTransport(o *Options, node *Node) *transport {
	inFlight := 1 // no pipelining: it cut a follower off permanently after a short error of its log
	if o.rules.pipelining {
		inFlight = 0
	}
	t := &transport{
		timeout:  max(2*time.Second, 4*o.Timing.Heartbeat),
		node:     node,
		rules:    o.rules,
		timing:   o.Timing,
		log:      o.Log,
		rpcs:     make(chan raft.RPC),
		done:     make(chan struct{}),
		answered: make(map[raft.ServerID]answer),
		pulses:   make(map[raft.ServerID]pulse),
		busy:     make(map[raft.ServerID]chan struct{}),
	}
	t.id = raft.ServerID(o.ID)
	t.deliveries.timeout, t.deliveries.to = t.timeout, make(map[raft.ServerID]*delivery)
	t.bar(gateAdmission) // before the first request can arrive
	t.inbox.recheck = make(chan struct{}, 1)
	t.streams = o.Port.Raft(t.takeEntries)
	t.NetworkTransport = raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		Stream:          t.streams,
		MaxPool:         keptConnections,
		MaxRPCsInFlight: inFlight,
		Timeout:         t.timeout,
		Logger:          newLogger(o.Logger.With("node", o.ID, "part", "raft-transport")),
	})
	go t.deliver()
	return t
}

// SetHeartbeatHandler ignores the handler, which is the library's fast path. So
// heartbeats come out of Consumer like other requests.
func (t *transport) SetHeartbeatHandler(fast func(raft.RPC)) {
	if t.rules.fastHeartbeats || planted.Is(planted.HeartbeatsPassBy) { // a leader that is deposed by one does not know it
		t.NetworkTransport.SetHeartbeatHandler(fast)
	}
}

// Consumer returns the requests that have passed the gate.
func (t *transport) Consumer() <-chan raft.RPC { return t.rpcs }

// Close closes the transport. Raft calls it when it has shut down.
func (t *transport) Close() error {
	t.over.Do(func() { close(t.done) })
	err := t.NetworkTransport.Close()
	t.CloseStreams()
	return err
}

// bar and admit close and open the gate for one reason.
func (t *transport) bar(reason uint32)   { t.closed.Or(reason) }
func (t *transport) admit(reason uint32) { t.closed.And(^reason) }
func (t *transport) barred() bool        { return t.closed.Load() != 0 }

// checkOutgoing returns an error if a request must not be sent.
func (t *transport) checkOutgoing(to raft.ServerID, request any) error {
	if t.barred() || t.yielding.Load() {
		return errGate
	}
	return t.node.vet.maySend(to, request)
}

// checkIncoming returns an error if a request must not reach Raft.
func (t *transport) checkIncoming(request any) error {
	if t.barred() {
		return errGate
	}
	return t.node.vet.mayReceive(request)
}

// place returns where to send a request to a member.
func (t *transport) place(id raft.ServerID, recorded raft.ServerAddress) raft.ServerAddress {
	return raft.ServerAddress(peer.At(string(id), t.where(string(id), string(recorded))))
}

// identify adds the id of a candidate to its address if it has moved. Raft records
// its vote as the address of the candidate, and repeats it without a look at the log
// if the same address asks again in that term. But another node may have moved to
// that address meanwhile.
func (t *transport) identify(r *raft.RequestVoteRequest) {
	node := t.raft.Load()
	if node == nil {
		return
	}
	for _, s := range node.GetConfiguration().Configuration().Servers {
		if string(s.ID) == string(r.ID) && string(s.Address) != string(r.Addr) {
			r.Addr = []byte(peer.At(string(r.ID), string(r.Addr)))
		}
	}
}

// AppendEntries gives the call its number before it sends anything.
func (t *transport) AppendEntries(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	if err := t.checkOutgoing(id, args); err != nil {
		return err
	}
	if slices.ContainsFunc(args.Entries, isPlaceholder) {
		return errShortened
	}
	t.awaitImage(id)
	if !t.rules.unfilled {
		t.fill(args)
	}
	if !t.rules.largeRequests {
		limitBytes(args)
	}
	if err := t.withholdRemoval(id, args); err != nil {
		return err
	}
	limitToMatched(args)
	t.limitCommit(args)
	if planted.Is(planted.AckBeforeMajority) && len(args.Entries) > 0 { // what is on its way counts as stored
		early := *args
		go t.NetworkTransport.AppendEntries(id, t.place(id, target), &early, new(raft.AppendEntriesResponse))
		resp.Term, resp.Success = args.Term, true
		return nil
	}
	if planted.Is(planted.CommitAhead) && len(args.Entries) == 0 { // with a heartbeat, all entries in a follower's log count as committed
		early := *args
		early.LeaderCommitIndex = 1 << 62
		args = &early
	}
	t.mu.Lock()
	t.sent++
	number := t.sent
	t.mu.Unlock()
	if !isBeat(args) {
		t.deliveries.begin(id, args.Term)
	}
	err := t.send(id, t.place(id, target), args, resp)
	t.deliveries.endEntries(id, args, resp, err)
	if t.rules.hold != nil {
		t.rules.hold(id)
	}
	// A peer that answers with the caller's own term had not seen a later one at
	// that moment. Whether it accepted the entries does not matter here.
	if err == nil && resp.Term == args.Term {
		t.note(id, answer{args.Term, number})
		t.notePulse(id, args, resp.Success)
	}
	return err
}

func (t *transport) note(id raft.ServerID, a answer) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if last := t.answered[id]; a.term < last.term || a.term == last.term && a.number <= last.number {
		return
	}
	t.answered[id] = a
	if t.news != nil {
		close(t.news)
		t.news = nil
	}
}

// mark returns a number. Every AppendEntries with a higher number is sent after
// this call.
func (t *transport) mark() uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.sent
}

// confirmed returns how many of the servers have answered, in this term, a call
// that was sent after the mark. The channel is closed when there may be more.
func (t *transport) confirmed(servers []raft.ServerID, term, mark uint64) (n int, more <-chan struct{}) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, id := range servers {
		if a := t.answered[id]; a.term == term && a.number > mark {
			n++
		}
	}
	if t.news == nil {
		t.news = make(chan struct{})
	}
	return n, t.news
}

// RequestVote, RequestPreVote, InstallSnapshot and TimeoutNow respect the gate.
// The first two also respect mute.
func (t *transport) RequestVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	if t.mute {
		return errMute
	}
	if err := t.checkOutgoing(id, args); err != nil {
		return err
	}
	return retryOnClosedConn(func() error { return t.NetworkTransport.RequestVote(id, t.place(id, target), args, resp) })
}

func (t *transport) RequestPreVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	if t.mute {
		return errMute
	}
	if err := t.checkOutgoing(id, args); err != nil {
		return err
	}
	return retryOnClosedConn(func() error { return t.NetworkTransport.RequestPreVote(id, t.place(id, target), args, resp) })
}

func (t *transport) InstallSnapshot(id raft.ServerID, target raft.ServerAddress, args *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) (err error) {
	if err := t.checkOutgoing(id, args); err != nil {
		return err
	}
	defer t.noteImage(id)()
	t.deliveries.begin(id, args.Term)
	defer func() { t.deliveries.endImage(id, args, resp, err) }()
	if err := t.node.vet.sendTerms(string(id), args.LastLogIndex); err != nil {
		return err
	}
	image, known := data.(*sentImage)
	if known {
		image.sendTo(id)
		if args.Size, err = image.omitHeld(); err != nil {
			return err
		}
		if sending := image.image.Sending; sending != nil {
			sending(string(id))
		}
	}
	err = t.NetworkTransport.InstallSnapshot(id, t.place(id, target), args, resp, data)
	if known && err == nil && resp.Success {
		image.arrive()
	}
	return err
}

func (t *transport) TimeoutNow(id raft.ServerID, target raft.ServerAddress, args *raft.TimeoutNowRequest, resp *raft.TimeoutNowResponse) error {
	if err := t.checkOutgoing(id, args); err != nil {
		return err
	}
	return retryOnClosedConn(func() error { return t.NetworkTransport.TimeoutNow(id, t.place(id, target), args, resp) })
}
