package security

import (
	"fmt"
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
		why = "has come to stand for tenants"
	default:
		return a, nil
	}
	return nil, firn.Errorf(firn.ErrForbidden, "the user %s, who set it, %s; set it again as another user", actor.User, why)
}
