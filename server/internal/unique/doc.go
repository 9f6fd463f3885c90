// Package unique knows which stream holds a value of a fold's unique constraint.
// docs/internals/decisions/constraints.md has the reasons.
//
// Each node derives an index from the events, with one build for each fold (build.go). A build covers
// a position: for each stream, it has the values of a state at that position or later. The leader also
// keeps in memory the values that its verdicts have given to streams after that position (claims.go).
//
// So whoever holds a value is in the build or among these reservations, and the leader accepts a claim
// if neither has another stream. Both may still have a stream that has freed the value. So a claim that
// finds one waits until the build has reached the head, and is refused only if it is still there.
//
// A stream whose values cannot be computed holds [Unknown], and all claims are refused while one does.
//
// When a lenient fold gets the new meaning of rules, its build stays, and scans the streams again. Only
// values with timestamps can change, so only their claims wait for that.
package unique
