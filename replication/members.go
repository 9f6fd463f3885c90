package replication

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
)

// members returns the newest configuration, committed or not.
func (n *Node) members() []raft.Server {
	return n.raft.GetConfiguration().Configuration().Servers
}

// AddNonvoter adds a node that gets all entries but has no vote. Unless its
// Self says Replica, it becomes a voter automatically when it has caught up.
// Leader only. Adding an existing member has no effect, but its membership is
// committed again, because this leader may be the only node with the earlier
// entry.
func (n *Node) AddNonvoter(ctx context.Context, id, peer string) error {
	if id == "" || len(id) > 64 || peer == "" {
		return firn.Errorf(firn.ErrInvalid, "a member needs an id of 1 to 64 bytes and a peer address; got %q and %q", id, peer)
	}
	for _, m := range n.members() {
		if string(m.Address) == peer && string(m.ID) != id {
			return firn.Errorf(firn.ErrInvalid, "the peer address %s is already used by node %s; use another address, or remove that node first", peer, m.ID)
		}
	}
	return n.change(ctx, n.raft.AddNonvoter(raft.ServerID(id), raft.ServerAddress(peer), 0, configurationWait))
}

// VoterChange has the options of [Node.Promote] and [Node.Remove].
type VoterChange struct {
	Force bool // make the change even if the voters that are up are no majority afterwards

	// Checked is called once nothing refuses the change, just before it is made. It may be nil.
	Checked func() error
}

// Promote gives a member its vote at once, even if it has not caught up. It returns an
// ErrConflict if that would cost the quorum. Leader only.
func (n *Node) Promote(ctx context.Context, id string, o VoterChange) error {
	return n.changeVoter(ctx, id, o, func(s raft.Server) error {
		if s.Suffrage == voter || o.Force {
			return nil
		}
		return n.checkQuorum(ctx, "promoting node "+id, append(n.votersExcept(s.ID), s))
	}, func(s raft.Server) raft.IndexFuture { return n.raft.AddVoter(s.ID, s.Address, 0, configurationWait) })
}

// Remove removes a member, which may be the leader itself. It returns an ErrConflict if that
// would cost the quorum. Leader only.
func (n *Node) Remove(ctx context.Context, id string, o VoterChange) error {
	return n.changeVoter(ctx, id, o, func(s raft.Server) error {
		if s.Suffrage != voter {
			return nil
		}
		rest := n.votersExcept(s.ID)
		if len(rest) == 0 {
			return firn.Errorf(firn.ErrInvalid, "node %s is the only voter of the cluster and cannot be removed; add another one first", id)
		}
		if o.Force {
			return nil
		}
		return n.checkQuorum(ctx, "removing node "+id, rest)
	}, func(s raft.Server) raft.IndexFuture { return n.raft.RemoveServer(s.ID, 0, configurationWait) })
}

// changeVoter checks a change of a member and proposes it, with no other change in between.
func (n *Node) changeVoter(ctx context.Context, id string, o VoterChange, check func(raft.Server) error, propose func(raft.Server) raft.IndexFuture) error {
	end, err := n.beginChange(ctx)
	if err != nil {
		return err
	}
	defer end()
	s, ok := n.member(id)
	if !ok {
		return n.notMember(id)
	}
	if err := check(s); err != nil {
		return err
	}
	if o.Checked != nil {
		if err := o.Checked(); err != nil {
			return err
		}
	}
	return n.change(ctx, propose(s))
}

// Transfer transfers leadership to another voter. With an empty id, it chooses
// the voter that is up, has space and has applied most. Leader only. Appends
// are refused during the transfer.
func (n *Node) Transfer(ctx context.Context, id string) error {
	if err := n.mustLead(); err != nil {
		return err
	}
	if id == n.o.ID {
		return nil
	}
	isNamed := id != ""
	if !isNamed {
		if _, needed := n.quorum(); needed == 0 {
			return firn.Errorf(firn.ErrInvalid, "cannot transfer leadership: node %s is the only voter of the cluster", n.o.ID)
		}
		if id = n.awaitSuccessor(ctx); id == "" {
			return firn.Errorf(firn.ErrUnavailable, "no other voter is up, has caught up and has free disk space, so node %s remains the leader", n.o.ID)
		}
	}
	s, ok := n.member(id)
	if !ok {
		return n.notMember(id)
	}
	if s.Suffrage != voter {
		return firn.Errorf(firn.ErrInvalid, "node %s is not a voter and cannot become the leader; promote it first", id)
	}
	if p := n.exchange.peer(id); isNamed && p.up && n.o.Reluctance(p.report.Backup) > n.o.Reluctance(n.o.backupReport()) {
		return firn.Errorf(firn.ErrInvalid, "node %s lacks the cluster's --bucket or cannot open it, and does not lead while another node can; restart it with the same bucket flags as the leader", id)
	}
	term := n.raft.CurrentTerm()
	if err := await(ctx, n.raft.LeadershipTransferToServer(s.ID, s.Address)); err != nil {
		n.transfers.noteFailed(id, term, n.raft.LastIndex())
		return firn.Errorf(firn.ErrUnavailable, "leadership was not transferred to node %s: %v; try again", id, err)
	}
	return nil
}

// successor returns the voter that had applied most when it last answered, or
// "" if no other voter can lead. The library's own choice could be a voter that
// is down. One that had to step down lately comes after the others, and one that
// lacks the bucket comes last. After a failed transfer, a voter must catch up first.
func (n *Node) successor() (id string) {
	furthest, lowest := uint64(0), math.MaxInt
	for _, s := range n.members() {
		p := n.exchange.peer(string(s.ID))
		if s.Suffrage != voter || string(s.ID) == n.o.ID || !p.up || !p.report.canLead() {
			continue
		}
		if n.transfers.isPending(string(s.ID), n.raft.CurrentTerm(), p.report.Commit) {
			continue
		}
		if p.report.SteppedDown {
			p.report.Applied = 0
		}
		if rank := n.o.Reluctance(p.report.Backup); rank < lowest || rank == lowest && p.report.Applied > furthest {
			id, furthest, lowest = string(s.ID), p.report.Applied, rank
		}
	}
	return id
}

// awaitSuccessor is like successor, but if no voter could lead, it asks the
// others again. The last answers may be a second old, from before the others
// had started.
func (n *Node) awaitSuccessor(ctx context.Context) string {
	const rounds = 2 // the current one may have begun before the call
	end := n.exchange.rounds.Load() + rounds
	look := time.NewTicker(n.o.Timing.Heartbeat / 30)
	defer look.Stop()
	for {
		id := n.successor()
		if _, leads := n.leading(); id != "" || !leads || n.exchange.rounds.Load() >= end {
			return id
		}
		n.exchange.now()
		select {
		case <-look.C:
		case <-ctx.Done():
			return ""
		case <-n.closing:
			return ""
		}
	}
}

// change waits until a change of the members is committed.
func (n *Node) change(ctx context.Context, future raft.IndexFuture) error {
	err := await(ctx, future)
	var known *firn.Error
	switch {
	case err == nil:
		n.exchange.now()
		return nil
	case errors.Is(err, raft.ErrNotLeader):
		return n.notLeader()
	case errors.Is(err, raft.ErrEnqueueTimeout), errors.Is(err, raft.ErrLeadershipTransferInProgress):
		return firn.Errorf(firn.ErrUnavailable, "the members were not changed: %v; try again", err)
	case errors.As(err, &known):
		return known
	case errors.Is(err, raft.ErrLeadershipLost), errors.Is(err, raft.ErrRaftShutdown):
		return firn.Errorf(firn.ErrUnknown, "leadership was lost during the membership change; check with firn status whether it was applied")
	}
	return firn.Errorf(firn.ErrInvalid, "the members were not changed: %v", err)
}

func (n *Node) member(id string) (raft.Server, bool) {
	for _, s := range n.members() {
		if string(s.ID) == id {
			return s, true
		}
	}
	return raft.Server{}, false
}

func (n *Node) notMember(id string) error {
	if err := n.mustLead(); err != nil {
		return err
	}
	return firn.Errorf(firn.ErrNotFound, "node %q is not a member; the members are %s", id, names(n.members()))
}

func names(servers []raft.Server) string {
	text := ""
	for i, s := range servers {
		if i > 0 {
			text += ", "
		}
		text += fmt.Sprintf("%s (%s)", s.ID, s.Address)
	}
	return text
}
