// Package definition parses the definition of a view, and evaluates it for one event at a time. It
// stores nothing, so builds and dry runs use the same code.
//
// A [Definition] is what a user wrote. A [Plan] adds the fold and the upcasters that it needs. The
// plan's ID is a hash of all that the rows depend on: if it changes, every node builds the view again.
//
// An event passes through [Plan.Upcast], [Plan.MemoryAfter] if the view remembers, [Plan.RouteOf] for
// the keys of its rows, and [ListAfter] if the view replaces lists. [Plan.StateBefore] and
// [Plan.ValuesAfter] then give the columns of each row.
//
// # Where to start reading
//
//	definition.go, column.go   what users write
//	plan.go                    all that the rows depend on, and its hash
//	key.go, each.go            into which rows an event goes, with remember.go, replace.go and tenant.go
//	values.go                  the columns of a row after an event
//	follower.go                a view in a dry run
package definition
