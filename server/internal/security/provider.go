package security

import (
	"context"
	"time"

	"github.com/firndb/firn/server/internal/issuers"
)

// Identify returns the caller that presents p. If that is the token of an identity provider, it is
// verified here, once, which may wait for the provider. [Table.Resolve] reports the outcome.
func (r Rules) Identify(ctx context.Context, p Presented) Caller {
	c := NewCaller(p)
	if c.isJWT && r.Issuers != nil {
		c.jwt = r.Issuers.Verify(ctx, c.token, p.Token)
	}
	return c
}

// providerToken returns the caller's token if only an identity provider vouches for it, else nil.
// A user's own token may have any form, also that of a JWT.
func (t *Table) providerToken(c Caller) *issuers.Token {
	if c.jwt == nil || t.rules.isOperator(c) || t.holds(c.token) {
		return nil
	}
	return c.jwt
}

// RefusesToken reports whether a caller is refused for a provider's token, whatever users there are.
func (t *Table) RefusesToken(c Caller, now time.Time) bool {
	token := t.providerToken(c)
	if token == nil {
		return false
	}
	_, err := token.Check(now)
	return err != nil
}

// ProviderTokenExpired reports whether the caller's token is a provider's, and has expired.
func (c Caller) ProviderTokenExpired(now time.Time) bool {
	return c.jwt != nil && c.jwt.Expired(now)
}

// ProviderTokenEnd returns when a caller of this account loses it because a provider's token expires;
// zero: it does not.
func (a *Account) ProviderTokenEnd(c Caller) time.Time {
	if !a.FromProvider() || c.verified.FromProvider() {
		return time.Time{}
	}
	return c.jwt.End()
}

// BeyondToken returns a caller that stays this account when its token has ended, if there can be a
// successor: a provider's, or the token that it has overlapped. Changes of the user still apply to it.
func (a *Account) BeyondToken(c Caller) Caller {
	c.verified, c.beyondToken = a.actor, true
	return c
}
