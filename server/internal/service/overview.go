package service

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/security"
	"github.com/firndb/firn/server/wire"
)

// Activity is the statistics of a node, with what it is asked for.
type Activity struct {
	wire.Stats
	Reads         uint64 // of events and states, since the node started
	Subscriptions int
}

// Activity describes what this node has applied. It needs no leader.
func (g Guard) Activity(ctx context.Context) (Activity, error) {
	if err := g.SeeFigures(ctx); err != nil {
		return Activity{}, err
	}
	stats, err := g.s.options.Node.Stats(ctx)
	return Activity{stats, g.s.reads.Load(), g.s.Subscriptions()}, err
}

// History returns the history that this node's positions belong to. It needs no caller.
func (g Guard) History() (history firn.ID) {
	if r, err := g.s.current(); err == nil {
		_, history = r.Engine.Identity()
	}
	return history
}

// OtherLeader returns the id of the leader, or "" if this node leads or knows none. It
// needs no caller.
func (g Guard) OtherLeader() string {
	r, err := g.s.options.Node.Raft()
	if err != nil {
		return ""
	}
	return r.OtherLeader()
}

// HasUsers reports whether the node is known to take users only. It needs no caller.
func (g Guard) HasUsers() bool {
	access, err := g.s.Callers.Asked()
	return err == nil && access != security.Open && access != security.Certificates
}
