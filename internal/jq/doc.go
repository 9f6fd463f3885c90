// Package jq runs jq expressions of untrusted users in a node: folds, upcasters
// and conditions.
//
// [Compile] takes an expression and the names of its variables. It refuses
// everything that could make the result depend on time or place: the clock, the
// environment, the time zone, further input, modules. A [Program] runs with an
// input and a value for each variable, and returns one value:
//
//	p, err := jq.Compile(".items += [$event.data.item]", "$event")
//	state, err = p.Run(ctx, state, event)
//
// The library is gojq. It can only be cancelled between two instructions, and a
// single instruction can take any amount of time and memory ("x" * 1e9, .[1e9]
// = 1, or the comparison of two values that share parts). So the expression is
// rewritten before it runs; see rewrite.go. Before each operation whose work
// grows with a value, the program pays for it in steps. Some operations are
// replaced (update.go, match.go). A program ends when it has used up its steps,
// which is the same on every machine. A step takes some tens of nanoseconds and
// at most about 200 bytes, so a run ends within a fraction of a second and 100
// MiB. A time limit, far above that, protects the node. A run that meets it is not
// the program's fault.
//
// Common expressions do not need gojq unless they fail (shortcut.go), or need it only for a part
// (fragment.go). They change a [State] in place (edit.go), and decode only those fields of a [Record]
// that they read. [Program.Reach] tells a caller which members of a variable it has to build.
//
// Numbers in the input keep their text (100.10, 1e2, twenty digits), as long as
// nothing is computed with them. Computed numbers are integers of up to 4,096 bits, else float64.
// With decimal numbers, package decimal computes the latter (arithmetic.go), and amounts in strings
// are checked (amounts.go). Binary numbers are gojq's. Snapshots depend on the results of both.
// From cluster version 6 on, decimal programs are exact ([Program.Exact]): they keep all digits
// (exact.go), know which numbers are not exact (inexact.go), and compare timestamps as instants
// (timeorder.go). From version 8 on, programs are checked ([Program.Checked]): they fail where jq would
// compute on with a missing value. A strict program ([Program.Strict]) also fails if it only reads one.
//
// A Program is safe for concurrent use. It never changes a value that it was
// given, so inputs can be shared. Values have the types that [Decode] returns:
// nil, bool, json.Number, string, []any, map[string]any. Results have these
// types as well. A program that continues with a result computes the same,
// whether or not the result was encoded and decoded in between.
package jq
