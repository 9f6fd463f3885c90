// Package constraints checks appends against the constraints of folds, on the leader, before they are
// proposed. docs/internals/decisions/constraints.md has the reasons.
//
// It works like a group commit:
//
//  1. A request waits in the queue of each of its streams that has constraints (queue.go). States
//     that are not in memory are loaded meanwhile (load.go). Overdue schedules go first (deadlines.go).
//  2. A round takes the requests that are first in all their queues, one after the other (round.go).
//     It evaluates each on the states that those before it would leave (evaluate.go), and proposes
//     them together, each as a [command.Checked]. A stream is in one round at a time. Users take turns
//     by the time of their evaluations, and a slow one gets a round of its own (slow.go).
//  3. Apply verifies that each verdict was made for the events that the streams have. If not, the
//     request goes back to the front of its queues.
//
// So nothing here can let a wrong append through by being out of date. Memory holds no state whose
// events are not committed, and a new leader or a deployment costs a load or another round.
// Committed states become snapshots (snapshots.go), so that a load is short.
//
// The keys conserved (conserved.go) and unique (unique.go) are checked on the states at the end of an
// append. A verdict that gives a stream a unique value also rests on package unique, whose knowledge
// holds for one term. So apply verifies the term too.
package constraints
