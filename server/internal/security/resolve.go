package security

import (
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/planted"
)

// anyone is every caller, while there are no users.
var anyone = adminNamed("")

func adminNamed(name string) *Account { return &Account{User: &User{Name: name, Role: firn.RoleAdmin}} }

func unauthenticated(format string, args ...any) error {
	return firn.Errorf(firn.ErrUnauthenticated, format, args...)
}

// Resolve returns the account of a caller at a moment. The error is an
// ErrUnauthenticated, for a node an ErrForbidden, and without a provider's keys an ErrUnavailable.
func (t *Table) Resolve(c Caller, now time.Time) (*Account, error) {
	a, err := t.find(c, now)
	switch {
	case err != nil:
		return nil, err
	case a.Suspended && !planted.Is(planted.SuspendedSignsIn):
		return nil, unauthenticated("the user %s is suspended; an admin can resume it (firn user resume %[1]s)", a.UserName())
	case expired(a.Until, now):
		return nil, unauthenticated("the user %s expired at %s; an admin can extend it (firn user update %[1]s --until …)", a.UserName(), a.Until.Format(time.RFC3339))
	case t.needsTenant(a):
		return nil, unauthenticated("the user %s has per-tenant rules; sign in with an identity provider's token that names a tenant", a.Name)
	}
	return a, nil
}

func (t *Table) find(c Caller, now time.Time) (*Account, error) {
	switch {
	case c.Node() != "":
		return nil, ErrNode(c.Node())
	case t.rules.isOperator(c):
		return adminNamed(OperatorName), nil
	case t.Access == Open:
		return anyone, nil
	case t.Access == Certificates && c.presented.Certificate != "":
		return adminNamed(c.presented.Certificate), nil
	case t.Access == Certificates:
		return nil, unauthenticated("this node requires a client certificate signed by its CA; create one with firn cert create user NAME, and pass it with --tls-cert and --tls-key")
	case c.verified.FromProvider():
		return t.findByActor(c.verified)
	case t.providerToken(c) != nil:
		actor, err := c.jwt.Check(now)
		if err != nil {
			return nil, err
		}
		return t.findByActor(actor)
	case c.hasToken:
		return t.findByToken(c, now)
	case c.presented.Certificate != "":
		return t.findByCertificate(c.presented.Certificate, c.presented.Issued)
	case len(t.accounts) == 0:
		return nil, unauthenticated("this node requires authentication, but has no users yet; create the first admin with the token that the node was started with (serve --admin-token-file)")
	}
	return nil, unauthenticated("this cluster requires authentication; use a token (--token-file FILE, or FIRN_TOKEN), or a user's client certificate")
}

func (t *Table) findByToken(c Caller, now time.Time) (found *Account, err error) {
	token := c.token
	for _, h := range t.byToken[key(&token)] {
		outlives := c.beyondToken && !expired(h.account.Tokens[0].Until, now) // the newest is first
		if !h.token.Hash.Equal(&token) || expired(h.token.Until, now) && !outlives {
			continue
		}
		if found != nil && found != h.account { // a node of an older release has accepted that
			return nil, unauthenticated("the token is ambiguous, because several users share it; an admin can issue a new one for each (firn user rotate NAME)")
		}
		found = h.account
	}
	if found == nil && c.isJWT && t.rules.Issuers == nil {
		return nil, unauthenticated("the token is not recognised; it looks like an identity provider's token, but this node was started without --issuers")
	}
	if found == nil && t.rules.Issuers != nil {
		return nil, unauthenticated("the token is unknown or no longer valid; an admin can issue a new one (firn user rotate NAME). An identity provider's token must be a JWT, so with Google, send an ID token")
	}
	if found == nil {
		return nil, unauthenticated("the token is unknown or no longer valid; an admin can issue a new one (firn user rotate NAME)")
	}
	return found, nil
}

func (t *Table) findByCertificate(name string, issued time.Time) (*Account, error) {
	switch a := t.accounts[name]; {
	case a == nil:
		return nil, unauthenticated("the certificate is for the user %.64q, who does not exist; an admin can create it (firn user create)", name)
	case issued.Before(a.NameFreed.Truncate(time.Second)): // certificates count whole seconds
		return nil, unauthenticated("the certificate was issued to an earlier user %s, who was removed at %s; create a new one (firn cert create user %[1]s --renew)", name, a.NameFreed.Format(time.RFC3339))
	default:
		return a, nil
	}
}

// Proof returns how a caller that was resolved to this account has proved who it is;
// see [firn.Caller].
func (a *Account) Proof(c Caller) string {
	switch {
	case a.Name == "":
		return ""
	case a.FromProvider():
		return "oidc"
	case c.hasToken && (len(a.Tokens) > 0 || a.Name == OperatorName):
		return "token"
	}
	return "certificate"
}

// End returns when that caller's user, token or certificate expires; zero: never.
func (a *Account) End(c Caller) time.Time {
	end := earlier(a.Until, c.presented.Expires)
	if a.FromProvider() {
		return earlier(end, c.jwt.End())
	}
	for i := range a.Tokens {
		if t := &a.Tokens[i]; c.hasToken && t.Hash.Equal(&c.token) {
			return earlier(end, t.Until)
		}
	}
	return end
}
