// Package subscription follows the log. A [Subscription] yields what a query
// selects, from a point on, including events that are committed later.
//
//	s, err := subscription.Open(e, q, subscription.Options{})
//	defer s.Close()
//	for {
//		step, err := s.Next(ctx) // waits at the head
//		…                        // step.Events, then step.Mark
//	}
//
// A subscription is a position in the log and a reader; nothing is pushed to
// it. At the head, it is woken only by the events that it may select, and by its
// checkpoints (see [engine.Follower.Wakeup]).
// So a slow or idle consumer costs only its position, once [Subscription.Rest]
// was called: no queue, no iterator, no layer in memory. When it continues, it
// reads what it has missed from the log.
//
// This package may change in any release.
//
// # Guarantees
//
// Events come in order of position, each once, and without leaving out any that
// the subscriber is owed (see [firn.Store.Subscribe]). A later subscription can continue
// after the position of a mark, or of an event that ends its append, without
// gap or repetition. A caught-up mark comes once everything up to the head was
// sent. To cover everything that was committed anywhere in the cluster, the
// node must learn the commit index before it opens the subscription, as the
// service does.
package subscription
