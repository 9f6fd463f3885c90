package service

import (
	"cmp"
	"context"
	"iter"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/security"
)

// Guard is the service for the doors. Each method checks whether
// the caller has the right to make the call, then calls the service. The caller
// comes from the context (security.WithCaller); a call without one is refused.
// Clients cannot reach a method of the service that Guard does not have.
//
// For a linearizable call, the rights are checked after this node has applied
// everything that was acknowledged before. So a user who was just removed is
// refused at once, on every node.
type Guard struct{ s *Service }

// Guard returns the service for the doors.
func (s *Service) Guard() Guard { return Guard{s: s} }

// principal is the caller of a call, its account, and the table of users that the
// account is from. The account is nil if the caller is unknown.
type principal struct {
	*security.Account
	caller security.Caller
	table  *security.Table
}

// identify returns the caller of a call.
func (g Guard) identify(ctx context.Context) (principal, error) {
	who, err := g.resolve(ctx)
	return who, g.refused(who, err)
}

// resolve is like identify, but records no refusal.
func (g Guard) resolve(ctx context.Context) (who principal, err error) {
	caller, ok := security.CallerOf(ctx)
	if !ok {
		return who, firn.Errorf(firn.ErrInternal, "the call has no caller identity")
	}
	if err := g.s.checkMembership(); err != nil {
		return who, err
	}
	if err := g.s.checkJoined(ctx, caller); err != nil {
		return who, err
	}
	who.caller = caller
	if who.table, err = g.s.Callers.currentTable(); err != nil {
		return who, err
	}
	who.Account, err = who.table.Resolve(caller, g.s.machineNow())
	return who, err
}

// identifyAt is like identify, once the requested consistency is reached. It changes
// c so that later steps do not wait again.
func (g Guard) identifyAt(ctx context.Context, c *firn.Consistency) (principal, error) {
	if _, err := g.s.caughtUp(ctx, *c); err != nil {
		return principal{}, cmp.Or(g.s.checkMembership(), err)
	}
	*c = firn.Consistency{Local: true}
	return g.identify(ctx)
}

// require returns the caller, and an error if it does not have a right; see
// [security.Account.Require].
func (g Guard) require(ctx context.Context, right firn.Rights, doing, stream string) (principal, error) {
	return g.authorize(ctx, func(who principal) error { return who.Require(right, doing, stream) })
}

// authorize returns the caller, and the error of a check of its rights. A follower may not know
// of a right that was just granted, so it catches up before it refuses. If it cannot, the
// refusal stands.
func (g Guard) authorize(ctx context.Context, check func(principal) error) (principal, error) {
	judge := func() (principal, error) {
		who, err := g.resolve(ctx)
		if err == nil {
			err = check(who)
		}
		return who, err
	}
	who, err := judge()
	if err != nil && who.table != nil && g.learnsOfOtherRights(ctx, who) {
		who, err = judge()
	}
	return who, g.refused(who, err)
}

// learnsOfOtherRights lets a follower catch up, and reports whether the users have changed.
func (g Guard) learnsOfOtherRights(ctx context.Context, who principal) bool {
	if who.table.RefusesToken(who.caller, g.s.machineNow()) {
		return false
	}
	if b := g.s.background.Load(); b != nil && b.leads() {
		return false
	}
	limited, cancel := context.WithTimeout(ctx, authenticateTime)
	defer cancel()
	if _, err := g.s.caughtUp(limited, firn.Consistency{}); err != nil {
		return false
	}
	table, err := g.s.Callers.currentTable()
	return err == nil && table != who.table
}

// failed returns a sequence that has only an error.
func failed[T any](err error) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		var none T
		yield(none, err)
	}
}
