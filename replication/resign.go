package replication

import (
	"context"
	"errors"
	"maps"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/replication/peer"
	"github.com/firndb/firn/replication/raftlog"
)

// A node with a damaged Raft log has forgotten its votes and the entries that
// it acknowledged, so it must not vote. It first asks the leader to remove its
// vote: the leader makes it a learner, by a change of the members that is
// committed without this node. Then the node starts a new log and catches up
// like every learner. docs/internals/decisions/replication-corrupt-log.md explains why
// this is safe, while a return with an empty disk is not.

// Resigned describes the moment at which a node's vote was removed. Its earlier
// votes and acknowledgements no longer count after it.
type Resigned struct {
	Term    uint64 `json:"term"`    // in which the change was committed
	Leader  string `json:"leader"`  // peer address of the leader at that time
	Members []byte `json:"members"` // the members after the change, in Raft's encoding
}

// ErrNobody says that no member of the cluster has called.
var ErrNobody = errors.New("no other member of its cluster has contacted it")

// How long Resign waits for a call of another member, which each makes once a
// second, and for a leader.
const (
	resignCalled = 5 * time.Second
	resignLed    = 30 * time.Second
)

// Resign asks the leader to remove this node's vote. The list of members is in
// the damaged log, so Resign gets it from members that call this node. No
// replica may be open on the port.
func Resign(ctx context.Context, port *peer.Port, id string) (r Resigned, err error) {
	ctx, cancel := context.WithTimeout(ctx, resignLed)
	defer cancel()
	var mu sync.Mutex
	members := map[string]string{} // peer addresses by id
	port.Handle(callStatus, func(_ context.Context, from string, body []byte) ([]byte, error) {
		var q question
		if err := decode(body, &q); err != nil {
			return nil, err
		}
		mu.Lock()
		defer mu.Unlock()
		for _, m := range q.Members {
			members[m.ID] = m.Peer
		}
		return nil, firn.Errorf(firn.ErrUnavailable, "the Raft log of node %s is corrupt; it begins a new one", id)
	})
	err = ErrNobody
	for uncalled := time.After(resignCalled); ctx.Err() == nil; {
		mu.Lock()
		known := maps.Clone(members)
		mu.Unlock()
		if len(known) == 0 {
			select {
			case <-uncalled:
				return r, ErrNobody
			default:
			}
		}
		for member, addr := range known {
			if member == id {
				continue
			}
			var body []byte
			if body, err = port.Call(ctx, member, addr, callResign, nil); err == nil {
				return r, decode(body, &r)
			}
		}
		select {
		case <-ctx.Done():
		case <-time.After(100 * time.Millisecond):
		}
	}
	return r, firn.Errorf(firn.ErrUnavailable, "no leader demoted this node to non-voter within %v: %v", resignLed, err)
}

// answerResign handles callResign on the peer port.
func (n *Node) answerResign(ctx context.Context, from string, _ []byte) ([]byte, error) {
	if err := n.mustLead(); err != nil {
		return nil, err
	}
	term, _ := n.leading()
	s, ok := n.member(from)
	if !ok {
		return nil, n.notMember(from)
	}
	n.log.Warn("a member's Raft log is corrupt; demoting it to non-voter until it has a new log", "member", from)
	// If the node has no vote already, that is committed again, because the
	// earlier change may not be committed, or not in this term.
	if err := n.change(ctx, n.raft.DemoteVoter(s.ID, 0, configurationWait)); err != nil {
		return nil, err
	}
	if now, leads := n.leading(); !leads || now != term {
		return nil, firn.Errorf(firn.ErrUnavailable, "leadership has changed; try again")
	}
	members := n.raft.GetConfiguration().Configuration()
	return encode(Resigned{Term: term, Leader: n.o.Port.Addr(), Members: raft.EncodeConfiguration(members)}), nil
}

// Begin fills the new log of a node that has resigned. The log begins after the
// last entry that the machine has applied. In the term of the change and in
// earlier terms, the node votes only for the leader of that time. The new log's
// disk counts as admitted, because a majority has agreed to the change.
func (r Resigned) Begin(log *raftlog.Log, index, term uint64) error {
	if index == 0 {
		index, term = 1, 1 // the first entry of every cluster is its members; the rest comes with an image
	}
	return errors.Join(
		log.SetUint64(nameTerm, r.Term),
		log.SetUint64([]byte("LastVoteTerm"), r.Term),
		log.Set([]byte("LastVoteCand"), []byte(r.Leader)),
		log.SetUint64(nameAdmitted, 1),
		log.Reset(raft.SnapshotMeta{Index: index, Term: term, ConfigurationIndex: index, Configuration: raft.DecodeConfiguration(r.Members)}),
	)
}

// Alone reports whether the node with the given id is the only member in a log.
func Alone(log *raftlog.Log, id string) (bool, error) {
	snapshot, _ := log.Snapshot()
	members := snapshot.Configuration
	first, last, err := bounds(log)
	if err == nil && last > 0 {
		err = eachEntry(log, first, last, func(e *raft.Log) error {
			if e.Type == raft.LogConfiguration {
				members = raft.DecodeConfiguration(e.Data)
			}
			return nil
		})
	}
	for _, s := range members.Servers {
		if string(s.ID) != id {
			return false, err
		}
	}
	return true, err
}
