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
// # What is replicated, and what is in memory
//
// The progress of a group is replicated: engine.GroupProgress and its asides. A
// coordinator starts from it and updates it in steps (command.Settle), which it
// proposes one at a time. Answers that arrive during a step go into the next
// one, so a busy group batches without a timer. Each step builds on the
// previous one. If another coordinator has made a step in between, this one's
// step is refused, and it loads the progress again.
//
// How far the group has read is stored lazily; see checkpoint.go.
//
// Deliveries and their leases are only in memory. So a new leader delivers
// everything again that was not settled.
//
// # The flow and the asides
//
// The loop reads the events that the group follows, in order: the flow. In an
// ordered group, the events of one stream form a lane, of which only the first
// is delivered.
//
// An event that is parked, or must be delivered later, is set aside. In an
// ordered group the aside then represents its whole stream: the flow skips all
// further events of that stream. When the aside is due, the stream catches up:
// its events are read from the aside to the present position of the flow. When
// none is left, the aside is removed, and the stream is part of the flow again.
// So a failing stream never stops the flow, and memory use is limited by the
// window.
//
// Events that bypass a parked one (bypass.go) or are delivered again (redeliver.go) leave their
// stream's order, and go through its queue (stream_queue.go). standing.go says what all of this
// means for one event.
//
// Hidden events are passed and counted; see hidden.go. Erased events are in erased.go, and
// the setting Erasures is in erasures.go. Waiting for archived events is in archive.go.
// The lag is in lag.go. What a consumer may buffer, and what a crash costs, is in prefetch.go.
//
// # Goroutines
//
// The loop (coordinator.go) reads, decides and proposes. Fields that only it
// uses need no lock. It shares three things with the consumers, under mu: what
// can be delivered, what is delivered, and the answers. There are five more
// goroutines: one during each step, one that waits for the head to move, and one
// each for a slow count of the lag, a sample of it, and a slow count of the waiting
// events. All of them end with Stop.
package group
