package security

import (
	"slices"
	"time"

	"github.com/firndb/firn"
)

// CheckUser returns an error if a change of a user does not fit the other users and
// the roles. after is nil if the user is removed.
func (t *Table) CheckUser(name string, after *User, now time.Time) error {
	if after != nil {
		for _, role := range after.Roles {
			if _, found := t.roles[role]; !found {
				return firn.Errorf(firn.ErrInvalid, "the role %.40q does not exist; use read, write, admin, or a role from firn role list", role)
			}
		}
	}
	return t.checkAdminRemains(name, after, now)
}

// CheckToken returns an error if a new token of a user already belongs to somebody
// else.
func (t *Table) CheckToken(name string, token Hash) error {
	taken := slices.ContainsFunc(t.byToken[key(&token)], func(h holder) bool { return h.account.Name != name && h.token.Hash.Equal(&token) })
	if taken || t.rules.Operator != nil && t.rules.Operator.Equal(&token) {
		return firn.Errorf(firn.ErrInvalid, "the token for the user %s already belongs to another user or to the node's operator; generate a new one (firn user token)", name)
	}
	return nil
}

// checkAdminRemains refuses a change after which there are admins, but sooner or later
// none of them can sign in. The engine refuses a change that leaves no admin at all.
func (t *Table) checkAdminRemains(name string, after *User, now time.Time) error {
	if before := t.accounts[name]; len(t.accounts) > 0 && (before == nil || !t.permanentAdmin(before.User, now)) {
		return nil
	}
	var admins []*User
	if after != nil && after.Role == firn.RoleAdmin {
		admins = append(admins, after)
	}
	for other, a := range t.accounts {
		if other != name && a != nil && a.Admin() {
			admins = append(admins, a.User)
		}
	}
	switch {
	case len(admins) == 0, slices.ContainsFunc(admins, func(u *User) bool { return t.permanentAdmin(u, now) }):
		return nil
	case slices.ContainsFunc(admins, func(u *User) bool { return !u.Extended() }):
		return firn.Errorf(firn.ErrInvalid, "this change to the user %s would leave no admin with a token, and certificates cannot be used without TLS; issue a token to an admin first", name)
	}
	return firn.Errorf(firn.ErrInvalid, "this change to the user %s would leave every admin suspended or with an end date; keep one active admin without an end date", name)
}

func (t *Table) permanentAdmin(u *User, now time.Time) bool {
	return u.Role == firn.RoleAdmin && !u.Extended() && (t.rules.Certificates || len(u.Tokens) > 0 && !expired(u.Tokens[0].Until, now))
}

// CheckRoleUnused returns an error if a user has the role. Removing it would also
// remove what it denies.
func (t *Table) CheckRoleUnused(role string) error {
	var users []string
	for name, a := range t.accounts {
		if a != nil && slices.Contains(a.Roles, role) {
			users = append(users, name)
		}
	}
	if slices.Sort(users); len(users) > 0 {
		return firn.Errorf(firn.ErrConflict, "the role %s is in use; first remove it from %s (firn user update NAME --role …)", role, list(users))
	}
	return nil
}
