package service

import (
	"cmp"
	"context"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/server/internal/audit"
	"github.com/firndb/firn/server/internal/security"
	"github.com/firndb/firn/server/wire"
)

// authenticateTime limits how long a node asks the others about an unknown
// caller.
const authenticateTime = 2 * time.Second

// WithCaller returns a context for the caller that presents p. It may wait for the keys of an
// identity provider. A door calls [Guard.Authenticate] next.
func (g Guard) WithCaller(ctx context.Context, p security.Presented) context.Context {
	caller := g.s.options.Access.Identify(ctx, p)
	return security.WithCaller(g.s.turnstile.With(ctx, g.partyOf(caller)), caller)
}

// partyOf returns as whom a caller takes turns: as its user if this node knows that, or else as its
// connection.
func (g Guard) partyOf(caller security.Caller) fair.Party {
	if t, err := g.s.Callers.currentTable(); err == nil {
		if account, err := t.Resolve(caller, g.s.machineNow()); err == nil && account.Name != "" {
			return fair.Party(account.Tenancy())
		}
	}
	_, remote := caller.Addresses()
	return fair.Party(remote)
}

// Authenticate returns an error if the caller is unknown. Before it refuses
// credentials, it makes sure that this node knows every user who was added
// before. If it cannot, the error is an ErrUnavailable.
func (g Guard) Authenticate(ctx context.Context) error {
	caller, _ := security.CallerOf(ctx)
	if caller.Node() != "" {
		return nil // the rights of a node are checked with each call
	}
	if t, err := g.s.Callers.currentTable(); err == nil {
		now := g.s.machineNow()
		_, err := t.Resolve(caller, now)
		if err == nil && g.s.isFounding() {
			return nil // clients may connect and see the status before the first election; other calls are checked
		}
		if err != nil && caller.Presents() && !t.RefusesToken(caller, now) {
			limited, cancel := context.WithTimeout(ctx, authenticateTime)
			defer cancel()
			if _, err := g.s.caughtUp(limited, firn.Consistency{}); err != nil {
				return firn.Errorf(firn.ErrUnavailable, "this node does not recognise the caller, and cannot check whether its users are up to date (%v); try again", cmp.Or(g.s.checkMembership(), err))
			}
		}
	}
	who, err := g.identify(ctx)
	if err != nil || who.Name == "" {
		return err
	}
	local, remote := caller.Addresses()
	if proof := who.Proof(caller); g.s.options.Connections.SignIn(local, remote, who.Name, proof) {
		g.audit(who, audit.SignedIn, proof)
	}
	return nil
}

// Connections yields who is connected to this node.
func (g Guard) Connections(ctx context.Context) iter.Seq2[wire.Connection, error] {
	if _, err := g.require(ctx, firn.RightOperate, "list the connections", ""); err != nil {
		return failed[wire.Connection](err)
	}
	return func(yield func(wire.Connection, error) bool) {
		for _, c := range g.s.options.Connections.List() {
			if !yield(c, nil) {
				return
			}
		}
	}
}

// WhoAmI describes the caller as this node knows it. It needs no leader.
func (g Guard) WhoAmI(ctx context.Context) (firn.Caller, error) {
	who, err := g.identify(ctx)
	if err != nil {
		return firn.Caller{}, err
	}
	return who.Describe(who.caller), nil
}

// Allowed reports whether the caller has a right on a stream; "": on any stream, or on
// the store. It is for pages that hide what would be refused, and logs no missing right.
func (g Guard) Allowed(ctx context.Context, right firn.Rights, stream string) bool {
	who, err := g.identify(ctx)
	return err == nil && who.Require(right, "", stream) == nil
}

// Administer returns the name of the caller, who must be an admin.
func (g Guard) Administer(ctx context.Context, doing string) (actor string, err error) {
	who, err := g.identify(ctx)
	if err != nil {
		return "", err
	}
	return who.Name, g.refused(who, who.RequireAdmin(doing))
}

// SeeFigures returns an error if the caller may not see statistics of the whole
// store.
func (g Guard) SeeFigures(ctx context.Context) error {
	_, err := g.require(ctx, firn.RightMetrics, "see the statistics of the whole store", "")
	return err
}
