// Package group coordinates consumer groups. On the leader, each group has a
// [Coordinator], which delivers events to the consumers and receives their
// answers.
//
//	c := group.Start(group.Options{…})  // when this node begins to lead
//	u, err := c.Consume(0)
//	for {
//		deliveries, err := u.Next(ctx, 16)
//		…
//		void, err := u.Settle(ctx, answers) // synced at a majority when it returns
//	}
//	c.Stop(err)                         // when it ceases to lead
//
// The comment of [Coordinator] has the protocol. Events that bypass a parked one (bypass.go) or are
// delivered again (redeliver.go) leave their stream's order, and go through its queue (stream_queue.go).
// standing.go says what all of this means for one event.
//
// hidden.go says which hidden events a group gets, and hold.go has scavenges leave them.
// Erased events are in erased.go, and
// the setting Erasures is in erasures.go. Waiting for archived events is in archive.go.
// The lag is in lag.go. What a consumer may buffer, and what a crash costs, is in prefetch.go.
// The limits on rate and concurrency are in pace.go.
//
// This package may change in any release.
package group
