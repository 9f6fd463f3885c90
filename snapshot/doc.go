// Package snapshot computes state from events.
//
// Only what the manual shows, and the types that it mentions, is promised. The rest of this
// package may change in any release.
//
// A [Fold] is a named function from a state and an event to the next state.
// There are two kinds, which can be used in the same way:
//
//   - [Merge] is built in: it merges each event's data into the state (RFC
//     7396).
//   - Declared folds ([Parse]) have a rule for each type of event: a jq
//     expression, merge, ignore or fail.
//
// [Compute] applies events to the initial state or to a snapshot. It returns
// the state, or an error that says at which event the fold failed, and why. It
// does no I/O: the caller provides events and snapshots, and decides when to
// save a new snapshot ([Policy.Due]).
//
// A state is JSON. The same events always give the same bytes, with or without
// a snapshot. So a snapshot can replace the events before it. Each fold has a
// version, a hash of everything that its states depend on, and only uses
// snapshots of this version.
//
// Package snapshot/history answers questions about the past: state, diff,
// blame, bisect.
package snapshot
