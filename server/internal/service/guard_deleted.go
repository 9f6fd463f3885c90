package service

import (
	"context"
	"iter"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/engine/subscription"
)

// These methods also show soft-deleted and expired events, until a scavenge. They are only
// for $all at KurrentDB's door. The caller's rights count as for any other event.

// RecordsWithDeleted is like Records, for a query of all streams.
func (g Guard) RecordsWithDeleted(ctx context.Context, q firn.Query) iter.Seq2[record.Stored, error] {
	read := func(ctx context.Context, q firn.Query) iter.Seq2[record.Stored, error] {
		return g.s.records(ctx, q, (*engine.Engine).RecordsWithDeleted)
	}
	return readVisible(ctx, g, q, read, principal.seesRecord)
}

// FollowWithDeleted is like Follow, for a query of all streams.
func (g Guard) FollowWithDeleted(ctx context.Context, q firn.Query) (Subscription, error) {
	return g.follow(ctx, q, subscription.AlsoDeleted)
}

// ConsumeWithDeleted is like Consume, and also joins the groups that
// [Options.GroupWithDeleted] selects. It parks no event that the door's filter would skip.
func (g Guard) ConsumeWithDeleted(ctx context.Context, name string, inFlight uint32, filter EventFilter) (GroupConsumer, error) {
	return g.consume(ctx, name, inFlight, true, filter)
}

func (s *Service) groupWithDeleted(g *firn.Group) bool {
	return s.options.GroupWithDeleted != nil && s.options.GroupWithDeleted(g)
}
