package security

import (
	"maps"
	"slices"

	"github.com/firndb/firn"
)

// Changes are what differs between two tables.
type Changes struct {
	Users                      map[string]*User // new or changed; nil: its definition cannot be read
	Roles                      map[string]firn.Rules
	RemovedUsers, RemovedRoles []string
}

// With returns the table after some changes, which shares the accounts that they do not concern. A store
// may have a user and a role for each of thousands of tenants, and calls wait for the new table.
func (t *Table) With(at firn.Position, c Changes) *Table {
	next := &Table{
		At: at, rules: t.rules, roles: t.roles,
		accounts: maps.Clone(t.accounts), byToken: maps.Clone(t.byToken), expiring: maps.Clone(t.expiring),
	}
	if len(c.Roles)+len(c.RemovedRoles) > 0 {
		next.changeRoles(&c)
	}
	for _, name := range c.RemovedUsers {
		next.remove(name)
	}
	for name, u := range c.Users {
		next.set(name, u)
	}
	switch {
	case len(next.accounts) > 0 || t.rules.Require:
		next.Access = Users
	case t.rules.Certificates:
		next.Access = Certificates
	default:
		next.Access = Open
	}
	return next
}

func (t *Table) changeRoles(c *Changes) {
	t.roles = maps.Clone(t.roles)
	changed := map[string]bool{}
	for name, rules := range c.Roles {
		t.roles[name], changed[name] = rules, true
	}
	for _, name := range c.RemovedRoles {
		delete(t.roles, name)
		changed[name] = true
	}
	concerned := map[string]*User{}
	for name, a := range t.accounts {
		if a != nil && slices.ContainsFunc(a.Roles, func(role string) bool { return changed[role] }) {
			concerned[name] = a.User
		}
	}
	for name, u := range concerned {
		t.set(name, u)
	}
}

// set and remove change no list of holders in place, because earlier tables share them.
func (t *Table) set(name string, u *User) {
	t.remove(name)
	if u == nil {
		t.accounts[name] = nil
		return
	}
	a := NewAccount(u, t.roles)
	t.accounts[name] = a
	if !u.Until.IsZero() || slices.ContainsFunc(u.Tokens, func(token Token) bool { return !token.Until.IsZero() }) {
		t.expiring[name] = a
	}
	for i := range u.Tokens {
		k := key(&u.Tokens[i].Hash)
		t.byToken[k] = append(slices.Clip(t.byToken[k]), holder{a, &u.Tokens[i]})
	}
}

func (t *Table) remove(name string) {
	a := t.accounts[name]
	delete(t.accounts, name)
	delete(t.expiring, name)
	if a == nil {
		return
	}
	for i := range a.Tokens {
		k := key(&a.Tokens[i].Hash)
		t.byToken[k] = slices.DeleteFunc(slices.Clone(t.byToken[k]), func(h holder) bool { return h.account == a })
		if len(t.byToken[k]) == 0 {
			delete(t.byToken, k)
		}
	}
}
