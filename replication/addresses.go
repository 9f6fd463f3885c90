package replication

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/replication/internal/trust"
	"github.com/firndb/firn/replication/peer"
)

// addresses finds members that have moved. Raft's configuration has an address for
// each member, and only a leader can change it. If a majority has moved, no leader
// can be elected before the members find each other.
//
// So a member that does not answer is also tried at other addresses: those in
// Options.Bootstrap, and those that members report. If it answers there, it is used
// from there, also by Raft. The handshake proves that it is the same node of the
// same cluster, and its report that it has the same disk. The next leader records
// the address. Addresses of nodes that are no members are never used.
type addresses struct {
	mu    sync.Mutex
	hints map[string][]string // by id, the newest first
	found map[string]found    // members that answer, but not where they are recorded

	recorded map[string]string // by id, as of the last exchange
	left     map[Server]bool   // addresses from which members have moved away
}

type found struct {
	address string
	since   time.Time
}

const hintsMax = 4 // for each member

// hint adds an address that an operator or the member itself names.
func (a *addresses) hint(id, address string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.add(id, address)
}

// hearsay adds an address that another member names, whose list may be old.
func (a *addresses) hearsay(id, address string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.left[Server{ID: id, Peer: address}] {
		a.add(id, address)
	}
}

// noteRecorded forgets the addresses that members have left. If this cluster runs on copied
// disks, the originals answer there.
func (a *addresses) noteRecorded(members []member) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, m := range members {
		if old, ok := a.recorded[m.ID]; ok && old != m.Peer {
			a.left[Server{ID: m.ID, Peer: old}] = true
			a.hints[m.ID] = slices.DeleteFunc(a.hints[m.ID], func(hint string) bool { return hint == old })
		}
		a.recorded[m.ID] = m.Peer
	}
}

// add needs mu.
func (a *addresses) add(id, address string) {
	if id == "" || address == "" {
		return
	}
	known := a.hints[id]
	if slices.Contains(known, address) {
		return
	}
	a.hints[id] = append([]string{address}, known[:min(len(known), hintsMax-1)]...)
}

// of returns the address at which to reach a member.
func (a *addresses) of(id, recorded string) string {
	a.mu.Lock()
	defer a.mu.Unlock()
	if f, ok := a.found[id]; ok {
		return f.address
	}
	return recorded
}

// all returns the addresses at which a member may be.
func (a *addresses) all(id, recorded string) []string {
	list := []string{recorded}
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, address := range append([]string{a.found[id].address}, a.hints[id]...) {
		if address != "" && !slices.Contains(list, address) {
			list = append(list, address)
		}
	}
	return list
}

// answered records where a member has answered. It reports whether that is news.
func (a *addresses) answered(id, recorded, at string) (moved bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if at == recorded {
		delete(a.found, id)
		return false
	}
	if a.found[id].address == at {
		return false
	}
	a.found[id] = found{at, time.Now()}
	return true
}

// elsewhere returns where a member has been found for at least d; "": nowhere.
func (a *addresses) elsewhere(id string, d time.Duration) string {
	a.mu.Lock()
	defer a.mu.Unlock()
	if f, ok := a.found[id]; ok && time.Since(f.since) >= d {
		return f.address
	}
	return ""
}

// moved returns the addresses of the members that have moved, by id.
func (a *addresses) moved() map[string]string {
	a.mu.Lock()
	defer a.mu.Unlock()
	all := make(map[string]string, len(a.found))
	for id, f := range a.found {
		all[id] = f.address
	}
	return all
}

// Hint names addresses at which to look for members that do not answer where the
// cluster has recorded them. Other nodes are ignored.
func (n *Node) Hint(servers []Server) {
	for _, s := range servers {
		n.addresses.hint(s.ID, s.Peer)
	}
	n.exchange.now()
}

// askStatus asks a member for its status. If it did not answer the last time, it is
// asked at all its addresses at once.
func (n *Node) askStatus(ctx context.Context, m member, q []byte) (a answerReport, err error) {
	try := []string{n.addresses.of(m.ID, m.Peer)}
	if !n.exchange.peer(m.ID).up {
		view := n.vet.view()
		try = slices.DeleteFunc(n.addresses.all(m.ID, m.Peer), func(at string) bool { return at != m.Peer && view.DefersToRecorded(m.ID, at) })
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type reply struct {
		at  string
		a   answerReport
		err error
	}
	replies := make(chan reply, len(try))
	for _, at := range try {
		go func() {
			r := reply{at: at}
			var body []byte
			if body, r.err = n.o.Port.Call(ctx, m.ID, at, callStatus, q); r.err == nil {
				r.err = decode(body, &r.a)
			}
			if errors.Is(r.err, firn.ErrOtherHistory) || peer.IsNotMember(r.err) {
				n.exchange.addRecoveries(n.vet.readRecoveries(ctx, at))
			}
			if disk := n.vet.admission.disks.get(m.ID); r.err == nil && at != m.Peer && disk != r.a.Report.Disk && !disk.IsZero() {
				r.err = firn.Errorf(firn.ErrInvalid, "the peer at %s claims to be node %s, but has a different disk", at, m.ID)
			}
			replies <- r
		}()
	}
	for range try {
		r := <-replies
		if r.err == nil {
			if n.addresses.answered(m.ID, m.Peer, r.at) {
				n.log.Warn("a member has moved", "member", m.ID, "recorded", m.Peer, "answers_at", r.at)
			}
			return r.a, nil
		}
		if errors.Is(r.err, firn.ErrConflict) {
			n.vet.noteTwin(r.err)
		}
		if err == nil || tellsMore(r.err, err, r.at == m.Peer) {
			err = r.err
		}
	}
	return answerReport{}, err
}

// tellsMore reports whether to keep an address's error rather than that of another address. A node
// that has shown a cluster matters most, and then the recorded address.
func tellsMore(err, other error, isRecorded bool) bool {
	showsCluster := func(err error) bool {
		refused, ok := errors.AsType[*peer.RefusedError](err)
		return ok && !refused.Identity.Cluster.IsZero()
	}
	if showsCluster(err) != showsCluster(other) {
		return showsCluster(err)
	}
	return isRecorded
}

// askMember calls another member at the address where it answers now, which may not
// be recorded yet.
func (n *Node) askMember(ctx context.Context, id string, call uint8, body []byte) ([]byte, error) {
	s, ok := n.member(id)
	if !ok {
		return nil, firn.Errorf(firn.ErrUnavailable, "node %s is not a member", id)
	}
	return n.o.Port.Call(ctx, id, n.addresses.of(id, string(s.Address)), call, body)
}

// recordMoves has the leader record one member that has moved. Neither members nor
// votes change: AddNonvoter only changes the address of a member that exists, and
// fails if the members have changed meanwhile.
func (n *Node) recordMoves() {
	future := n.raft.GetConfiguration()
	servers := future.Configuration().Servers
	for _, s := range servers {
		to := n.movedTo(s)
		if to == "" || to == string(s.Address) {
			continue
		}
		if i := slices.IndexFunc(servers, func(o raft.Server) bool { return string(o.Address) == to }); i >= 0 {
			// Two members cannot have the same address. If the other one has moved too,
			// it gives up its address first.
			other := servers[i]
			if n.movedTo(other) == "" {
				continue
			}
			s, to = other, string(other.ID)+placeholderSuffix
		}
		if !isPlaceholderAddress(string(s.Address)) {
			n.vet.raise(trust.Incident{Kind: trust.KindMove, Node: string(s.ID), From: string(s.Address)})
		}
		n.log.Info("recorded a member's address", "member", s.ID, "address", to)
		ctx, cancel := context.WithTimeout(n.ctx, 4*n.o.Timing.Heartbeat)
		if err := n.change(ctx, n.raft.AddNonvoter(s.ID, raft.ServerAddress(to), future.Index(), configurationWait)); err != nil {
			n.log.Warn("cannot record a member's address", "member", s.ID, "error", err)
		}
		cancel()
		return
	}
}

const placeholderSuffix = ".moved:1"

func isPlaceholderAddress(address string) bool { return strings.HasSuffix(address, placeholderSuffix) }

// movedTo returns the address to record for a member, or "". A member that is only
// briefly found elsewhere may still come back. This node's own address is recorded
// when no other member finds it at the old one.
func (n *Node) movedTo(s raft.Server) string {
	if string(s.ID) != n.o.ID {
		return n.addresses.elsewhere(string(s.ID), movedRounds*n.o.Timing.Exchange)
	}
	others, to := n.others(), ""
	for _, m := range others {
		p := n.exchange.peer(m.ID)
		if !p.up {
			continue
		}
		if to = p.report.Moved[n.o.ID]; to == "" {
			return "" // this one finds it where it is recorded
		}
	}
	if to != "" {
		return to
	}
	if own := n.o.Port.Addr(); len(others) == 0 && own != string(s.Address) {
		if _, err := n.vet.askOwnAddress(string(s.Address)); err != nil {
			return own
		}
	}
	return ""
}

// movedRounds is the number of exchanges after which the address of a member is
// recorded.
const movedRounds = 3

// unreached says which members do not answer, if this node knows no leader and
// hears from too few members to elect one.
func (n *Node) unreached() string {
	// The others get time to start. Counting rounds is not enough: the first ones can
	// follow each other without a pause.
	starting := n.exchange.rounds.Load() < movedRounds || n.o.Elapsed()-n.opened < (movedRounds-1)*n.o.Timing.Exchange
	if _, leader := n.raft.LeaderWithID(); leader != "" || starting {
		return ""
	}
	var silent []raft.Server
	voters := 0
	for _, s := range n.members() {
		if s.Suffrage != voter {
			continue
		}
		voters++
		if id := string(s.ID); id != n.o.ID && !n.exchange.peer(id).up {
			silent = append(silent, s)
		}
	}
	if len(silent) == 0 || voters-len(silent) > voters/2 {
		return ""
	}
	if slices.ContainsFunc(silent, func(s raft.Server) bool { return n.exchange.peer(string(s.ID)).isTooOld }) {
		return "there is no leader, because too few members run a release that this node can work with. Stop all nodes, and start them with the new one"
	}
	return "there is no leader, and these members do not respond: " + names(silent) + ". Start them, or if their addresses have changed, start every node with --bootstrap and the list of all ids and new addresses"
}

// judgeReach logs when too few members answer, and when that ends.
func (n *Node) judgeReach() {
	now := n.unreached()
	if now == n.reachWarned {
		return
	}
	if n.reachWarned = now; now != "" {
		n.log.Warn(now)
	} else {
		n.log.Info("enough members are reachable again")
	}
}
