// Package fair lets those who wait for the same resource take turns, by the cost of their work.
// docs/internals/decisions/fairness.md has the reasons.
package fair

import "context"

// Party names who takes a turn: a user, or else a connection. The node's own work is the party "",
// or one that begins with "$".
type Party string

// worker is what a context says about its work.
type worker struct {
	party     Party
	turnstile *Turnstile // may be nil
}

type workerKey struct{}

// With returns a context for the work of a party. It has no [Turnstile].
func With(ctx context.Context, p Party) context.Context {
	return context.WithValue(ctx, workerKey{}, worker{party: p})
}

// Of returns the party of a context.
func Of(ctx context.Context) Party { return workerOf(ctx).party }

func workerOf(ctx context.Context) worker {
	w, _ := ctx.Value(workerKey{}).(worker)
	return w
}
