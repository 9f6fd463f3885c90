package security

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/access"
	"github.com/firndb/firn/server/internal/issuers"
)

// ErrNode is the error for a node that makes a call for users.
func ErrNode(node string) *firn.Error {
	return firn.Errorf(firn.ErrForbidden, "the certificate belongs to node %s, and only permits adding that node to the cluster; use a user certificate (firn cert create user NAME)", node)
}

// Caller is who makes a call, as presented. Of a user's own token it has only the hash.
type Caller struct {
	presented Presented // without the token
	token     Hash
	hasToken  bool

	beyondToken bool // see [Account.BeyondToken]

	isJWT    bool
	jwt      *issuers.Token // nil: the token is no JWT, or the node has no issuers
	verified access.Actor   // see [Account.BeyondToken]
}

// NewCaller returns the caller that presents p to a node without issuers; see [Rules.Identify].
func NewCaller(p Presented) Caller {
	c := Caller{presented: p, hasToken: p.Token != ""}
	if c.hasToken {
		c.token, c.isJWT, c.presented.Token = HashToken(p.Token), issuers.IsJWT(p.Token), ""
	}
	return c
}

// Node returns the id of the calling node, or "" if the caller has not
// presented a node's certificate.
func (c Caller) Node() string { return c.presented.Node }

// WithoutNode returns the caller as if it had not presented a node's certificate.
func (c Caller) WithoutNode() Caller {
	c.presented.Node = ""
	return c
}

// Addresses returns the two ends of the caller's connection.
func (c Caller) Addresses() (local, remote string) { return c.presented.Local, c.presented.Remote }

// Door returns [Presented].Door.
func (c Caller) Door() string { return c.presented.Door }

// Presents reports whether the caller has presented a user's token or
// certificate.
func (c Caller) Presents() bool { return c.hasToken || c.presented.Certificate != "" }

type callerKey struct{}

// WithCaller returns a context for calls of c.
func WithCaller(ctx context.Context, c Caller) context.Context {
	return context.WithValue(ctx, callerKey{}, c)
}

// CallerOf returns the caller of a call; ok is false if the context has none.
func CallerOf(ctx context.Context) (c Caller, ok bool) {
	c, ok = ctx.Value(callerKey{}).(Caller)
	return c, ok
}
