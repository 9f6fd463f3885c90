package service

import (
	"cmp"
	"context"
	"iter"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/audit"
	"github.com/firndb/firn/server/internal/security"
	"github.com/firndb/firn/server/wire"
)

// authenticateTime limits how long a node asks the others about an unknown
// caller.
const authenticateTime = 2 * time.Second

// Authenticate returns an error if the caller is unknown. Before it refuses
// credentials, it makes sure that this node knows every user who was added
// before. If it cannot, the error is an ErrUnavailable.
func (g Guard) Authenticate(ctx context.Context) error {
	caller, _ := security.CallerOf(ctx)
	if caller.Node() != "" {
		return nil // the rights of a node are checked with each call
	}
	if t, err := g.s.currentTable(); err == nil {
		_, err := t.Resolve(caller, g.s.options.Now())
		if err == nil && g.s.isFounding() {
			return nil // clients may connect and see the status before the first election; other calls are checked
		}
		if err != nil && caller.Presents() {
			limited, cancel := context.WithTimeout(ctx, authenticateTime)
			defer cancel()
			if _, err := g.s.consistent(limited, firn.Consistency{}); err != nil {
				return firn.Errorf(firn.ErrUnavailable, "this node does not know who calls, and cannot find out just now whether others do (%v); try again", cmp.Or(g.s.checkMembership(), err))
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
	_, err := g.require(ctx, firn.RightMetrics, "see the figures of the whole store", "")
	return err
}
