package replication

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/ancestry"
	"github.com/firndb/firn/replication/internal/trust"
	"github.com/firndb/firn/replication/peer"
)

// exchange holds what this node knows about the other members. Once a second it
// sends its own report to each of them and gets theirs; see [report].
type exchange struct {
	poke   chan struct{} // start a round now
	rounds atomic.Uint64 // number of finished rounds

	mu    sync.Mutex
	peers map[string]*peerState
	hints []member // members from a question, used while this node knows no members itself
	at    uint64   // the index at which hashes are compared

	recoveries []trust.Incident // heard in this round; see recordRecoveries
}

// peerState is what a peer last reported.
type peerState struct {
	report   report
	up       bool          // it answered the last question
	starting bool          // its port is open, but it cannot answer yet
	advanced time.Time     // when it was last seen to have applied more
	offset   time.Duration // its clock minus this node's
	hash     *uint64       // at index hashAt
	hashAt   uint64
	recent   *uint64 // at the index of recentHashes.asked
	knows    bool    // it has recorded this node's disk
	added    bool    // it leads, and has this node as a member without a vote
	disowns  bool    // it last said that this node is not a member, and no leader was known since

	voters  []string // as it knows them
	settled bool     // it knows that they are committed
	refusal string   // why whoever answers at its address takes no part; "": nobody answers, or it does

	showsOtherHistory bool // that is the reason
	isTooOld          bool // its release is the reason

	refusesDisk  string    // why it refuses this node's disk; "": it does not
	refusedSince time.Time // zero: it does not refuse this node's disk; see heed
}

func (x *exchange) now() {
	select {
	case x.poke <- struct{}{}:
	default:
	}
}

// peer returns a copy of what is known about a node.
func (x *exchange) peer(id string) peerState {
	x.mu.Lock()
	defer x.mu.Unlock()
	if p := x.peers[id]; p != nil {
		return *p
	}
	return peerState{}
}

// answers returns what the members have last answered.
func (x *exchange) answers() map[string]trust.Peer {
	x.mu.Lock()
	defer x.mu.Unlock()
	all := make(map[string]trust.Peer, len(x.peers))
	for id, p := range x.peers {
		all[id] = trust.Peer{
			Report: p.report.Report, Up: p.up, IsStarting: p.starting, RecordsDisk: p.knows, RefusesDisk: !p.refusedSince.IsZero(), Voters: p.voters, Settled: p.settled,
		}
	}
	return all
}

// isAdded reports whether the leader has this node as a member without a vote. It needs mu.
func (x *exchange) isAdded() (added bool) {
	for _, p := range x.peers {
		added = added || p.up && p.added
	}
	return added
}

// down returns the members that did not answer the last question.
func (x *exchange) down() (ids []string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for id, p := range x.peers {
		if !p.up {
			ids = append(ids, id)
		}
	}
	return ids
}

func (x *exchange) addRecoveries(heard []trust.Incident) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.recoveries = append(x.recoveries, heard...)
}

func (x *exchange) takeRecoveries() (heard []trust.Incident) {
	x.mu.Lock()
	defer x.mu.Unlock()
	heard, x.recoveries = x.recoveries, nil
	return heard
}

// forgetAllBut removes what is known about former members, because another node
// may join under the same name.
func (n *Node) forgetAllBut(members []member) {
	gone := func(id string) bool {
		return !slices.ContainsFunc(members, func(m member) bool { return m.ID == id })
	}
	n.replicas.forget(gone)
	n.vet.expire(gone)
	x := &n.exchange
	x.mu.Lock()
	defer x.mu.Unlock()
	maps.DeleteFunc(x.peers, func(id string, _ *peerState) bool { return gone(id) })
}

// runExchange asks all members once a second and acts on the answers.
func (n *Node) runExchange() {
	n.vet.checkStart()
	if n.failure() != nil {
		return
	}
	if w := lateHoldWarning(n.o.ID, n.o.Self.HoldVersion, n.reachedVersion()); w != "" {
		n.log.Warn(w)
	}
	tick := time.NewTicker(n.o.Timing.Exchange)
	defer tick.Stop()
	for {
		n.watchSpace()
		n.askAll()
		n.vet.afterRound()
		n.judgeReach()
		n.judgeMembership()
		n.logCopies()
		n.logCatchUp()
		n.judgeProgress()
		n.judgeChain()
		n.judgeClock()
		n.leadOn()
		select {
		case <-tick.C:
		case <-n.exchange.poke:
		case <-n.closing:
			return
		}
	}
}

// others returns the members to ask.
func (n *Node) others() []member {
	var all []member
	for _, s := range n.memberList() {
		if s.ID != n.o.ID {
			all = append(all, s)
		}
	}
	return all
}

// memberList returns the members from Raft's configuration, or if that is
// empty, those that other nodes have named.
func (n *Node) memberList() []member {
	if all := membersOf(n.members()); len(all) > 0 {
		return all
	}
	n.exchange.mu.Lock()
	defer n.exchange.mu.Unlock()
	return n.exchange.hints
}

func membersOf(servers []raft.Server) (all []member) {
	for _, s := range servers {
		all = append(all, member{ID: string(s.ID), Peer: string(s.Address), Voter: s.Suffrage == voter})
	}
	return all
}

// areMembersCommitted reports whether this node knows that its newest list of members is committed.
func (n *Node) areMembersCommitted() bool {
	committed := n.vet.noteCommitted()
	applied, _ := n.fsm.configurations.at(committed)
	return committed >= n.raft.LastIndex() || slices.Equal(applied.servers.Servers, n.members())
}

func (n *Node) askAll() {
	others := n.others()
	n.forgetAllBut(others)
	n.addresses.noteRecorded(others)
	n.looked = n.clock.look()
	q := n.question(n.commonIndex(others))
	q.Recent = n.recent.next(n.o.Machine)
	ctx, cancel := context.WithTimeout(n.ctx, n.exchangeTimeout())
	defer cancel()
	var wg sync.WaitGroup
	for _, m := range others {
		wg.Go(func() { n.ask(ctx, m, q) })
	}
	wg.Wait()
	n.exchange.rounds.Add(1)
}

// question returns this node's question for the others. They answer with their hash at an index.
func (n *Node) question(at uint64) question {
	members := slices.Clone(n.memberList())
	for i, m := range members {
		members[i].Peer = n.addresses.of(m.ID, m.Peer)
	}
	return question{Report: n.exchangeReport(), Members: members, At: at}
}

func (n *Node) exchangeTimeout() time.Duration {
	return max(n.o.Timing.Exchange, 2*n.o.Timing.Heartbeat)
}

// commonIndex returns the newest index at which all members that are up have
// their hash.
func (n *Node) commonIndex(others []member) uint64 {
	x := &n.exchange
	x.mu.Lock()
	defer x.mu.Unlock()
	at, _ := n.newestKept()
	for _, m := range others {
		if p := x.peers[m.ID]; p != nil && p.up {
			at = min(at, p.report.Chain)
		}
	}
	x.at = at
	return at
}

// newestKept returns the newest index at which this node has its hash.
func (n *Node) newestKept() (uint64, bool) {
	index, _ := n.o.Machine.Applied()
	at := index - index%ChainEvery
	_, ok := n.o.Machine.ChainAt(at)
	if !ok {
		at = 0
	}
	return at, ok
}

func (n *Node) ask(ctx context.Context, m member, q question) {
	q.Seen, q.Report.Checked = n.vet.sightings.get(m.ID), n.vet.hasChecked(m.ID)
	begun := n.o.Elapsed()
	a, err := n.askStatus(ctx, m, encode(q))
	half := (n.o.Elapsed() - begun) / 2
	n.vet.noteShown(m, &a, err)
	if err == nil && !n.exchange.peer(m.ID).up {
		err = n.vet.checkNoTwin(&a.Report)
	}
	if err == nil {
		n.vet.tellConflict(ctx, m, q, &a)
		err = n.vet.meet(&a.Report, a.Seen, &a)
	}
	if err == nil {
		n.replicas.note(m.ID, a.Report.Replica)
		n.vet.confirmRun(ctx, m, q)
	}
	refusal, isOtherHistory := n.describeRefusal(m, err)
	isDisowned := n.vet.isDisowned(err)
	leaderless := !n.knowsLeader() // otherwise a peer that disowns this node only lags
	x := &n.exchange
	x.mu.Lock()
	defer x.mu.Unlock()
	p := x.peers[m.ID]
	if p == nil {
		p = new(peerState)
		x.peers[m.ID] = p
	}
	if p.up != (err == nil) {
		n.log.Info("a member's state has changed", "member", m.ID, "up", err == nil, "error", err)
	}
	p.isTooOld = errors.Is(err, errTooOld)
	if (isOtherHistory || p.isTooOld) && refusal != p.refusal {
		n.log.Warn(refusal)
	}
	if isSilent := err != nil && refusal == ""; !isSilent || !p.showsOtherHistory { // that one may only be slow, or restarting
		p.refusal, p.showsOtherHistory = refusal, isOtherHistory
	}
	p.starting = peer.IsUnknownCall(err)
	if err != nil {
		p.up, p.disowns = false, leaderless && (p.disowns || isDisowned)
		return
	}
	p.added, p.disowns, p.voters, p.settled = a.Added, leaderless && a.Disowns, a.Voters, a.Settled
	if a.Report.Applied > p.report.Applied {
		p.advanced = time.Now()
	}
	p.up, p.report, p.hash, p.hashAt, p.knows = true, a.Report, a.Hash, x.at, a.Knows
	p.offset = time.UnixMicro(a.Report.Clock).Sub(n.looked.after(begun + half))
	p.refusesDisk, p.recent = a.Refused, a.Recent
	p.refusedSince = n.vet.heed(trust.Refusal{By: m.ID, Why: a.Refused, Since: p.refusedSince}, x.isAdded())
}

// describeRefusal returns a warning if an error says that the wrong node has answered for a member.
func (n *Node) describeRefusal(m member, err error) (warning string, isOtherHistory bool) {
	const format = "the node at %s does not participate as member %s: %v"
	own := n.vet.identity.get()
	if refused, ok := errors.AsType[*peer.RefusedError](err); ok && refused.Identity.IsOtherHistoryThan(own) {
		return fmt.Sprintf(format, refused.Address, m.ID, "it "+ancestry.Describe(own.History, refused.Identity.History)), true
	}
	if errors.Is(err, firn.ErrForbidden) || errors.Is(err, firn.ErrOtherHistory) {
		return fmt.Sprintf(format, m.Peer, m.ID, err), false
	}
	return "", false
}

// answerStatus handles callStatus on the peer port.
func (n *Node) answerStatus(_ context.Context, from string, body []byte) ([]byte, error) {
	if err := n.serving(); err != nil {
		return nil, err // it takes no part, so its hash and its clock do not count
	}
	var q question
	if err := decode(body, &q); err != nil {
		return nil, err
	}
	if q.Report.ID != from {
		return nil, firn.Errorf(firn.ErrInvalid, "node %q sent a request as node %q", from, q.Report.ID)
	}
	if from == n.o.ID { // see askOwnAddress
		return encode(answerReport{Report: n.report()}), nil
	}
	if err := n.vet.checkNoTwin(&q.Report); err != nil {
		return nil, err
	}
	a := answerReport{Seen: n.vet.sightings.get(from), Voters: trust.Voters(n.memberList()), Settled: n.areMembersCommitted()}
	refusal := n.vet.meet(&q.Report, q.Seen, nil)
	if errors.Is(refusal, errTooOld) { // with a report, the asker would count this node as up
		return nil, firn.Errorf(firn.ErrForbidden, "%v", refusal)
	}
	a.Report, a.Conflicts = n.exchangeReport(), errors.Is(refusal, errConflict)
	a.Report.Checked = n.vet.hasChecked(from)
	if m, ok := n.member(from); ok { // a removed node may still be running when it joins again with another disk
		admitted, votes := n.vet.view().IsAdmitted(&q.Report.Report), m.Suffrage == voter
		if a.Refused = n.vet.admission.records().Refusal(from, q.Report.Disk, admitted, votes); refusal == nil {
			a.Knows, a.Refused = n.vet.admission.record(from, q.Report.Disk, admitted, votes)
		}
		_, leads := n.leading()
		a.Added = leads && m.Suffrage != voter
	} else {
		a.Disowns = n.knowsLeader() && len(n.members()) > 0
	}
	if refusal != nil {
		return encode(a), nil
	}
	n.addresses.hint(from, q.Report.Peer)
	for _, m := range q.Members {
		n.addresses.hearsay(m.ID, m.Peer)
	}
	if len(n.members()) == 0 {
		n.exchange.mu.Lock()
		n.exchange.hints = q.Members
		n.exchange.mu.Unlock()
	}
	if p := n.exchange.peer(from); p.starting || !n.vet.admission.admitted.Load() && !p.knows {
		n.exchange.now() // this node may be waiting for this peer
	}
	if hash, ok := n.o.Machine.ChainAt(q.At); ok && q.At > 0 {
		a.Hash = &hash
	}
	a.Recent = n.recent.at(q.Recent, n.o.Machine)
	return encode(a), nil
}

// mustKnow stops this node if another one reports a cluster version that this
// node does not support. That happens if a node with an older release is
// started after the cluster version was raised. Without this check, it would
// run until it gets the entry or an image.
func (n *Node) mustKnow(r *report) {
	if knows := n.o.Machine.Knows(); r.Cluster > knows {
		n.fatal(firn.Errorf(firn.ErrUnsupported, "the cluster is at version %d, according to node %s, and this release supports %d; start this node with the release that the others run, or a later one", r.Cluster, r.ID, knows))
	}
}

func (n *Node) report() report {
	chain, _ := n.newestKept()
	clock, ahead := n.clock.report()
	return report{
		Report: n.vet.report(), Moved: n.addresses.moved(), Client: n.o.Self.Client, Version: n.o.Self.Version, Doors: n.o.Self.Doors,
		Cluster: n.o.Machine.ClusterVersion(), Replica: n.o.Self.Replica, Chain: chain, Indexed: n.indexed.Load(),
		Clock: clock, Ahead: ahead, DiskFree: n.space.free.Load(), Full: n.space.full.Load(), Short: n.ShortOfSpace(), Damage: n.damaged(),
		Copies: n.images.copies(), Backup: n.o.backupReport(), LastBackup: n.lastBackup.Load(),
		Down: n.exchange.down(), Stalled: n.stepDown.describe(), SteppedDown: n.stepDown.isRecent(),
		FailingTasks: n.o.Tasks.Failing(), Warnings: n.o.Self.warnings(), Issuers: n.o.Self.issuers(), Access: n.o.Self.access(),
		LastScrub: n.o.Self.lastScrub(), HoldVersion: n.o.Self.HoldVersion,
	}
}

// exchangeReport is the report for another member.
func (n *Node) exchangeReport() report {
	r := n.report()
	n.vet.addEvidence(&r.Report)
	return r
}

func (s *Self) warnings() []string {
	if s.Warnings == nil {
		return nil
	}
	return s.Warnings()
}

func (s *Self) lastScrub() time.Time {
	if s.LastScrub == nil {
		return time.Time{}
	}
	return s.LastScrub()
}

func (s *Self) issuers() string {
	if s.Issuers == nil {
		return ""
	}
	return s.Issuers()
}

// askReadIndex asks the leader for the index of a linearizable read.
func (n *Node) askReadIndex(ctx context.Context) (uint64, error) {
	addr, id := n.raft.LeaderWithID()
	if id == "" || string(id) == n.o.ID {
		if why := n.versionTrouble(); why != "" { // a local read would be refused too
			return 0, firn.Errorf(firn.ErrUnavailable, "%s", why)
		}
		return 0, firn.Errorf(firn.ErrUnavailable, "node %s has no leader, so it cannot serve a linearizable read; try again, or read with local consistency", n.o.ID)
	}
	body, err := n.o.Port.Call(ctx, string(id), string(addr), callReadIndex, nil)
	if err == nil && len(body) != 8 {
		err = firn.Errorf(firn.ErrInvalid, "the leader's response is %d bytes, expected 8", len(body))
	}
	if err != nil {
		return 0, firn.Errorf(firn.ErrUnavailable, "the leader %s did not confirm the read: %v; try again", id, err)
	}
	return binary.BigEndian.Uint64(body), nil
}

// answerReadIndex handles callReadIndex on the peer port. Only a leader
// answers; a follower does not forward the question.
func (n *Node) answerReadIndex(ctx context.Context, _ string, _ []byte) ([]byte, error) {
	if _, ok := n.leading(); !ok {
		return nil, n.notLeader()
	}
	index, err := n.reads.index(ctx)
	if err != nil {
		return nil, err
	}
	return binary.BigEndian.AppendUint64(nil, index), nil
}
