// Package history answers questions about the past of one stream: what changed
// between two points ([Diff]), which event last changed each field
// ([Past.Blame]), after which event a condition began to hold ([Past.Bisect]),
// and what each event changed ([Past.Log]).
//
// This package may change in any release.
//
// It works on a [Past]: a fold, and a [Source] that loads states and events.
// The past must not change during a search, so resolve a moment to a position
// before you create a Past.
//
// A point in the past is given as an **end**: the revision after the last event
// that is included. So the state at revision 5 has end 6, and the state before
// the first event has end 0.
//
// Two values are equal if JSON says so: 1.0 and 1e0, "A" and "\u0041", objects
// with their members in another order. So an event that writes the same amount
// in another form does not change it.
package history
