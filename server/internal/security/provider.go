package security

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/access"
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

// BeyondToken returns a caller that stays this account when the provider's token has ended.
// Changes of the account's user still apply to it.
func (a *Account) BeyondToken(c Caller) Caller {
	c.verified = a.actor
	return c
}

// FromProvider reports whether the account is that of a caller with a provider's token.
func (a *Account) FromProvider() bool { return a.actor.FromProvider() }

// UserName returns the name of the account's user. For a caller with a provider's token, Name is
// the whole actor.
func (a *Account) UserName() string {
	if a.FromProvider() {
		return a.actor.User
	}
	return a.Name
}

// actorAccounts caches the accounts of providers' callers for one table.
type actorAccounts struct {
	mu      sync.RWMutex
	byActor map[string]*Account
}

const actorAccountsMax = 10_000

func (t *Table) findByActor(actor access.Actor) (*Account, error) {
	cache := &t.actors
	cache.mu.RLock()
	a := cache.byActor[actor.String()]
	cache.mu.RUnlock()
	if a != nil {
		return a, nil
	}
	user := t.accounts[actor.User]
	if user == nil {
		return nil, unauthenticated("the token is valid and acts as the user %s, who is not known here; an admin adds it (firn user create %[1]s --no-token …)", actor.User)
	}
	a, err := user.actingAs(actor)
	if err != nil {
		return nil, unauthenticated("the token cannot act as the user %s: %v", actor.User, err)
	}
	cache.mu.Lock()
	defer cache.mu.Unlock()
	if cache.byActor == nil || len(cache.byActor) >= actorAccountsMax {
		cache.byActor = map[string]*Account{}
	}
	cache.byActor[actor.String()] = a
	return a, nil
}

// actingAs returns a copy of a user's account for one of its callers.
func (a *Account) actingAs(actor access.Actor) (*Account, error) {
	rules, err := a.rules.ForTenant(actor.Tenant)
	if err != nil {
		return nil, err
	}
	u := *a.User
	u.Name, u.Tokens = actor.String(), nil
	return &Account{User: &u, rules: rules, actor: actor}, nil
}

// CheckPlaceholders checks new rules, and the prefixes of a built-in role. Parsing does not,
// because stored ones must stay readable.
func CheckPlaceholders(rules firn.Rules, streams ...string) error {
	prefixes := slices.Clone(streams)
	for _, r := range slices.Concat(rules.Allow, rules.Deny) {
		prefixes = append(prefixes, r.Prefix)
	}
	for _, prefix := range prefixes {
		if err := access.CheckPlaceholders(prefix); err != nil {
			return err
		}
	}
	return nil
}

// needsTenant reports whether a user may call only with a provider's token. Otherwise its denying
// rules would match nothing. These count even on a node that was started without issuers.
func (t *Table) needsTenant(a *Account) bool {
	if a.FromProvider() || a.Admin() {
		return false
	}
	return a.deniesByTenant || t.rules.Issuers != nil && t.rules.Issuers.Users()[a.Name]
}

// IssuersWarnings names the users that do not fit the issuers file.
func (t *Table) IssuersWarnings() (all []string) {
	if t.rules.Issuers == nil {
		return nil
	}
	getsTenant := t.rules.Issuers.Users()
	for _, name := range slices.Sorted(maps.Keys(getsTenant)) {
		switch a := t.accounts[name]; {
		case a == nil:
			all = append(all, fmt.Sprintf("the issuers file names the user %s, who does not exist; its tokens are refused", name))
		case getsTenant[name] && !a.deniesByTenant && !access.HasPlaceholder(a.rules.Allow...):
			all = append(all, fmt.Sprintf("the issuers file gives the user %s a tenant, but none of its rules has {tenant}; all its tenants have the same permissions", name))
		}
	}
	return all
}
