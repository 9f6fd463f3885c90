// Package fair lets those who wait for the same resource take turns, by the cost of their work.
// docs/internals/decisions/fairness.md has the reasons.
package fair

import "context"

// Party names who takes a turn: a user, or else a connection. The node's own work is the party "",
// or one that begins with "$".
type Party string

type partyKey struct{}

// With returns a context for the work of a party.
func With(ctx context.Context, p Party) context.Context {
	return context.WithValue(ctx, partyKey{}, p)
}

// Of returns the party of a context.
func Of(ctx context.Context) Party {
	p, _ := ctx.Value(partyKey{}).(Party)
	return p
}
