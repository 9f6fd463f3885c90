package security

import (
	"fmt"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/access"
)

// ResolveActor returns the account on whose behalf something is done now that an actor
// has ordered earlier. Its tokens and certificates do not count. What was ordered without
// a user, by the node's operator or while the store was open, keeps all rights. The error
// is an ErrForbidden.
func (t *Table) ResolveActor(name string, ordered, now time.Time) (*Account, error) {
	var why string
	actor := access.ParseActor(name)
	switch a := t.accounts[actor.User]; {
	case name == "" || name == OperatorName || t.Access != Users:
		return adminNamed(name), nil
	case a == nil || ordered.Before(a.NameFreed):
		why = "no longer exists"
	case a.Suspended:
		why = "is suspended"
	case expired(a.Until, now):
		why = "has expired"
	case actor.FromProvider():
		acting, err := a.actingAs(actor)
		if err == nil {
			return acting, nil
		}
		why = fmt.Sprintf("has changed (%v)", err)
	case a.deniesByTenant:
		why = "was changed to require a tenant"
	default:
		return a, nil
	}
	return nil, firn.Errorf(firn.ErrForbidden, "the user %s, who created the schedule, %s; create it again as another user", actor.User, why)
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

// Tenancy returns the name of the user, and the tenant if an identity provider has named one.
func (a *Account) Tenancy() string { return access.Tenancy(a.Name) }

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
		return nil, unauthenticated("the token is valid, but maps to the user %s, who does not exist; an admin can create it (firn user create %[1]s --no-token …)", actor.User)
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
