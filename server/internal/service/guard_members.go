package service

import (
	"context"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/replication"
	"github.com/firndb/firn/server/internal/security"
)

// With TLS a node's certificate lets it add itself. That ends when it is removed: a
// definition of class command.ClassRemoval names it until an admin adds it again.
// Without TLS every node needs an admin to join, so nothing is recorded.

// AddNode adds a member without a vote. Like all changes of members, it is for the
// leader: other nodes return ErrNotLeader. A member gets all data, so the right to
// operate is not enough.
func (g Guard) AddNode(ctx context.Context, id, peer string) error {
	if err := g.s.changingMembers.lock(ctx); err != nil {
		return err
	}
	defer g.s.changingMembers.unlock()
	actor, err := g.requireAddNode(ctx, id)
	if err != nil {
		return err
	}
	if g.s.options.TestClock != nil {
		return firn.Errorf(firn.ErrUnsupported, "node %.80q cannot join a cluster with --test-clock, because it would not share the clock; use firn up --nodes", id)
	}
	if err := g.s.options.Node.CheckMember(id, peer); err != nil {
		return err
	}
	caller, _ := security.CallerOf(ctx)
	who := principal{caller: caller, Account: &security.Account{User: &security.User{Name: actor}}} // it may be a node, which is no user
	return g.applyToMembers(who, "add", id, func(r *replication.Node) error {
		if err := r.AddNonvoter(ctx, id, peer); err != nil {
			return err
		}
		return g.s.recordRemoval(ctx, actor, id, false)
	})
}

// requireAddNode returns who adds a node to the cluster: an admin, or the node itself.
func (g Guard) requireAddNode(ctx context.Context, id string) (actor string, err error) {
	const doing = "add a node"
	caller, _ := security.CallerOf(ctx)
	if caller.Node() == "" {
		return g.Administer(ctx, doing)
	}
	if caller.Node() != id {
		return "", g.refused(principal{caller: caller}, firn.Errorf(firn.ErrForbidden, "node %s may add only itself to the cluster, not node %.80q", caller.Node(), id))
	}
	r, err := g.s.consistent(ctx, firn.Consistency{})
	if err != nil {
		return "", err
	}
	if _, removed := r.Engine.Definition(command.ClassRemoval, id); !removed {
		return "node " + id, nil
	}
	if caller.Presents() {
		return g.Administer(security.WithCaller(ctx, caller.WithoutNode()), doing)
	}
	return "", g.refused(principal{caller: caller}, firn.Errorf(firn.ErrForbidden, "node %s was removed from the cluster, and only an admin can add it back; run firn cluster add %[1]s PEER-ADDRESS, or start it with an admin's --token-file", id))
}

// RemoveNode removes a member. With force it does so even if that costs the quorum.
func (g Guard) RemoveNode(ctx context.Context, id string, force bool) error {
	who, err := g.require(ctx, firn.RightOperate, "remove a node", "")
	if err != nil {
		return err
	}
	if err := g.s.changingMembers.lock(ctx); err != nil {
		return err
	}
	defer g.s.changingMembers.unlock()
	return g.applyToMembers(who, forced("remove", force), id, func(r *replication.Node) error {
		// First, because a leader that has removed itself can record nothing.
		record := func() error { return g.s.recordRemoval(ctx, who.Name, id, true) }
		return r.Remove(ctx, id, replication.VoterChange{Force: force, Checked: record})
	})
}

// forced names a change of the members for the log and the audit trail.
func forced(what string, force bool) string {
	if force {
		return "forcibly " + what
	}
	return what
}

func (s *Service) recordRemoval(ctx context.Context, actor, id string, removed bool) error {
	if !s.options.Access.Certificates {
		return nil
	}
	r, err := s.current()
	if err != nil {
		return err
	}
	item := &command.Define{Actor: []byte(actor), ID: firn.NewID(), Class: command.ClassRemoval, Name: []byte(id), Expect: firn.Any}
	if removed {
		item.Body = []byte("{}")
	}
	if _, err := s.proposeTo(ctx, r, item); !errors.Is(err, firn.ErrNotFound) {
		return err
	}
	return nil // it was never removed
}

// checkMembership returns an error if this node was removed.
func (s *Service) checkMembership() error {
	if r := s.replica.Load(); r != nil {
		return r.Log.CheckMembership()
	}
	return nil
}
