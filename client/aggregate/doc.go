// Package aggregate implements aggregates: objects that decide on commands by
// looking at their own past events. Each aggregate has a stream of its own. The
// package works with any [firn.Store].
//
// # What a program writes
//
// A state, how events change it, and decisions:
//
//	type Cart struct {
//		Items []string
//		Paid  bool
//	}
//
//	var carts = aggregate.Type[Cart]{
//		Category: "cart",
//		Version:  "1",
//		Apply: func(c Cart, e firn.Event) (Cart, error) {
//			switch e.Type {
//			case "ItemAdded": …
//			}
//			return c, nil
//		},
//	}
//
//	repo := aggregate.New(db, carts, aggregate.Options{})
//	cart, done, err := repo.Decide(ctx, "42", command, func(c aggregate.Aggregate[Cart]) ([]firn.Draft, error) {
//		if c.State.Paid {
//			return nil, errors.New("the cart is paid")
//		}
//		return []firn.Draft{{Type: "ItemAdded", Data: …}}, nil
//	})
//
// Decide loads the stream cart-42, calls the decision, and appends the drafts
// that it returns, on the condition that nobody else has appended in the
// meantime. If somebody has, it loads the stream again and repeats the
// decision, a limited number of times. So a decision always sees everything
// that came before it. It may be called several times, so it must have no side
// effects.
//
// Within a process, the decisions for one stream take turns, so only other writers
// cause conflicts. [Repository.ConflictsWith] names the types of events that do.
//
// A decision never sees a state with a gap, or one made from an event that could not
// be upcast. If the stream lacks its beginning, [Aggregate].Partial says so.
//
// # Commands
//
// A command has an id. The drafts that a decision returns without ids get ids
// that are derived from it. So a command that arrives twice (a button pressed
// twice, a message delivered again, a caller who never got an answer) appends
// nothing twice; see [Repository.Decide].
//
// # Snapshots
//
// If the store keeps snapshots ([firn.Snapshots]), the repository saves one
// from time to time. Loading then takes the newest snapshot and the events
// after it, in one round trip. A snapshot has the state as JSON, or as
// [Type].Encode writes it. When you change Apply or the state, change
// [Type].Version too: snapshots of another version are ignored.
//
// Two other ways keep a load short: [Type].Fold takes the state from a declared
// fold, which programs in other languages can share, and [Type].Last reads only
// the last event.
//
// # Erasure
//
// An [Aggregate] that a program keeps in a cache is a copy outside Firn: it still has
// the values that an erasure ([firn.Eraser]) has removed from its events. Drop it when
// a subscription yields a [firn.ErasureMark] for its stream. It can still be saved, but
// the store keeps no snapshot of it until it is loaded again.
//
// # Deadlines
//
// A decision that returns a [Plan] also sets, moves or cancels schedules, in the
// same append; see [Repository.DecidePlan].
//
// # Rules across streams
//
// A rule that does not fit one stream takes a [Query].
//
// # Tests
//
// Package aggregatetest tests decisions in the form given, when, then.
package aggregate
