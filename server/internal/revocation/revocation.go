// Package revocation computes what a restored store must take from its users and roles, because later
// backups show that they have lost it.
//
// It compares the restored state with the last state of each later history, and keeps what both allow.
// So a suspension that was lifted does not return, and a later grant is not made. Only two things are
// added, since nobody could sign in otherwise: the token that replaced a revoked one, and the later
// admins if no other is left.
package revocation

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/server/internal/security"
)

// Change is a new version of a user or a role.
type Change struct {
	Class   command.Class
	Name    string
	Effects []string // such as "deleted" or "suspended"
	Skipped bool     // Body is unchanged
	Body    []byte   // nil: it is deleted
}

// Key returns what skips the change of a user or a role: NAME or role:NAME.
func Key(class command.Class, name string) string {
	if class == command.ClassRole {
		return "role:" + name
	}
	return name
}

// state is the users and roles of a store. One that cannot be read grants nothing, and is left out.
type state struct {
	users map[string]*security.User
	roles map[string]firn.Rules
}

func stateOf(versions []engine.Definition) state {
	return state{map[string]*security.User{}, map[string]firn.Rules{}}.with(versions)
}

func (s state) with(versions []engine.Definition) state {
	next := state{maps.Clone(s.users), maps.Clone(s.roles)}
	for _, v := range versions {
		if v.Class == command.ClassRole {
			delete(next.roles, v.Name)
			if rules, err := firn.ParseRules(v.Body); err == nil {
				next.roles[v.Name] = rules
			}
			continue
		}
		delete(next.users, v.Name)
		if u, err := security.ParseUser(v.Name, v.Body); err == nil {
			next.users[v.Name] = u
		}
	}
	return next
}

// Plan returns the changes for a store whose last event is at some time, in an order that the engine
// accepts. histories has the last versions in each later backup. skip has keys.
func Plan(stored []engine.Definition, point time.Time, histories [][]engine.Definition, skip []string, now time.Time) []Change {
	lastChange := func(versions []engine.Definition) (last time.Time) {
		for _, v := range versions {
			last = later(last, v.Time)
		}
		return last
	}
	histories = slices.SortedStableFunc(slices.Values(histories), func(a, b []engine.Definition) int { return lastChange(a).Compare(lastChange(b)) })
	restored := stateOf(stored)
	s := restored
	for _, versions := range histories {
		changed := slices.DeleteFunc(slices.Clone(versions), func(v engine.Definition) bool {
			return v.Time.Before(point) || slices.Contains(skip, Key(v.Class, v.Name))
		})
		if len(changed) == 0 {
			continue
		}
		next := s.limitedTo(s.with(changed), skip)
		admins := stateOf(versions).admins()
		if len(restored.users) == 0 { // so an operator can ask for an open store
			admins = slices.DeleteFunc(admins, func(u *security.User) bool { return slices.Contains(skip, u.Name) })
		}
		if next.needsAdmins(s, admins, now) {
			for _, u := range admins {
				next.users[u.Name] = u
			}
		}
		s = next
	}
	return s.changesFrom(restored, skip)
}

// limitedTo returns a state without what a later one lacks.
func (s state) limitedTo(last state, skip []string) state {
	next := stateOf(nil)
	for name, rules := range s.roles {
		isHeld := func(user string) bool { return s.users[user] != nil && slices.Contains(s.users[user].Roles, name) }
		if now, exists := last.roles[name]; exists {
			next.roles[name] = commonRules(rules, now)
		} else if slices.ContainsFunc(skip, isHeld) { // without it, that user could do nothing
			next.roles[name] = rules
		}
	}
	for name, u := range s.users {
		switch now := last.users[name]; {
		case slices.Contains(skip, name):
			next.users[name] = u
		case now != nil && !now.NameFreed.After(u.NameFreed): // or it is another user of that name
			limited := limitSignIn(*u, now)
			limitRights(&limited, now, s.roles, last.roles, next.roles)
			next.users[name] = &limited
		}
	}
	return next
}

// limitSignIn repeats a suspension, an end date and the rotation of tokens.
func limitSignIn(u security.User, now *security.User) security.User {
	u.Suspended, u.Until = u.Suspended || now.Suspended, earlierEnd(u.Until, now.Until)
	isRevoked := func(old security.Token) bool {
		return !slices.ContainsFunc(now.Tokens, func(t security.Token) bool {
			return t.Hash == old.Hash && earlierEnd(old.Until, t.Until).Equal(old.Until)
		})
	}
	if slices.ContainsFunc(u.Tokens, isRevoked) {
		u.Tokens = now.Tokens
	}
	return u
}

// admins returns the admins who are neither suspended nor expire.
func (s state) admins() []*security.User {
	return slices.DeleteFunc(slices.Collect(maps.Values(s.users)), func(u *security.User) bool { return !isAdmin(u) })
}

func isAdmin(u *security.User) bool { return u != nil && u.Role == firn.RoleAdmin && !u.Extended() }

// needsAdmins reports whether the store would be open, or has lost the admins who can sign in. An
// admin without a token counts only if the later ones have none either.
func (s state) needsAdmins(before state, later []*security.User, now time.Time) bool {
	hasToken := func(u *security.User) bool {
		return len(u.Tokens) > 0 && (u.Tokens[0].Until.IsZero() || u.Tokens[0].Until.After(now))
	}
	left := s.admins()
	if len(left) == 0 {
		return true
	}
	return len(left) < len(before.admins()) && !slices.ContainsFunc(left, hasToken) && slices.ContainsFunc(later, hasToken)
}

func (s state) changesFrom(restored state, skip []string) (all []Change) {
	add := func(c Change, old []byte) {
		if c.Skipped = bytes.Equal(c.Body, old); c.Skipped {
			c.Effects = nil
		}
		if !c.Skipped || slices.Contains(skip, Key(c.Class, c.Name)) {
			all = append(all, c)
		}
	}
	for name, old := range restored.roles {
		c := Change{Class: command.ClassRole, Name: name, Effects: []string{"deleted"}}
		if rules, exists := s.roles[name]; exists {
			c.Body, c.Effects = rules.Source(), []string{"permissions narrowed"}
		}
		add(c, old.Source())
	}
	for name, u := range s.users {
		if restored.users[name] == nil {
			add(Change{Class: command.ClassUser, Name: name, Effects: []string{madeAdmin}, Body: u.Encode()}, nil)
		}
	}
	for name, old := range restored.users {
		c := Change{Class: command.ClassUser, Name: name, Effects: []string{"deleted"}}
		if u := s.users[name]; u != nil {
			c.Body, c.Effects = u.Encode(), effects(old, u)
		}
		add(c, old.Encode())
	}
	rank := func(c Change) int { // the engine insists on an admin at each step
		if c.Class == command.ClassUser && isAdmin(s.users[c.Name]) {
			return 0
		}
		return int(c.Class)
	}
	slices.SortFunc(all, func(a, b Change) int { return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a.Name, b.Name)) })
	return all
}

const madeAdmin = "admin as in the later backups, because no other could sign in"

func effects(old, u *security.User) (all []string) {
	if isAdmin(u) && (!isAdmin(old) || !u.NameFreed.Equal(old.NameFreed)) {
		return []string{madeAdmin}
	}
	rights := func(u *security.User) []byte {
		return firn.UserSource(&firn.User{Role: u.Role, Streams: u.Streams, Roles: u.Roles, Rules: u.Rules})
	}
	if u.Suspended && !old.Suspended {
		all = append(all, "suspended")
	}
	if !u.Until.Equal(old.Until) {
		all = append(all, "expires "+u.Until.Format(time.RFC3339))
	}
	if !slices.Equal(u.Tokens, old.Tokens) {
		all = append(all, "token replaced")
	}
	if !bytes.Equal(rights(u), rights(old)) {
		all = append(all, "permissions narrowed")
	}
	return all
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// earlierEnd takes the zero time for never.
func earlierEnd(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}
