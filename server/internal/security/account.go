package security

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/access"
)

// Account is a user together with all rules that apply to it. It does not change.
type Account struct {
	*User
	rules access.Rules

	actor          access.Actor // zero unless an identity provider has named the caller
	deniesByTenant bool         // a denying rule has a placeholder
}

// NewAccount collects the rules of a user and of its roles.
func NewAccount(u *User, roles map[string]firn.Rules) *Account {
	rules := access.RulesOf(u.Shown(), roles)
	return &Account{User: u, rules: rules, deniesByTenant: access.HasPlaceholder(rules.Deny...)}
}

// Admin reports whether the user may do everything.
func (a *Account) Admin() bool { return a.Role == firn.RoleAdmin }

// Defines reports whether the user may see and change definitions and groups.
func (a *Account) Defines() bool { return a.CoversAll(firn.RightDefine, "") }

// SameRights reports whether two accounts have the same rules.
func (a *Account) SameRights(b *Account) bool {
	return a.Admin() == b.Admin() && a.rules.Equal(b.rules)
}

// Describe returns who a caller is that was resolved to this account.
func (a *Account) Describe(c Caller) firn.Caller {
	who := firn.Caller{Name: a.Name, Admin: a.Admin(), Roles: a.Roles, Rules: firn.Rules(a.rules), Proof: a.Proof(c), Until: a.End(c)}
	if a.Role != 0 {
		who.Roles = append([]string{a.Role.String()}, a.Roles...)
	}
	for right := firn.RightRead; right <= firn.RightDefine; right <<= 1 {
		if a.CoversSome(right, "") {
			who.Rights |= right
		}
	}
	return who
}
