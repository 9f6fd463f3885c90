// Package revocation computes what a restored store must take from its users and roles, because later
// backups show that they have lost it.
//
// It compares the restored state with the last state of each later history, and keeps what both allow.
// So a suspension that was lifted does not return, and a later grant is not made. Only two things are
// added, and never from a history that may be a drill: the token that replaced a revoked one, and the
// later admins of a store that would be open.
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
	From    firn.ID  // the last other history that has contributed; zero: only the restored one has
}

// Later is the last version of each user and role in a history.
type Later struct {
	History  firn.ID
	Versions []engine.Definition
	IsOwn    bool // it is the restored history
	Grants   bool // it is that one, or a successor that has claimed the bucket
}

// HistoryKey returns what skips all changes of a history.
func HistoryKey(id firn.ID) string { return "history:" + id.String() }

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

// Plan returns the changes for a store, in an order that the engine accepts. The histories that grant
// come first, so nothing that another revokes can return. skip has keys. The error is an ErrInvalid if
// no admin could sign in.
func Plan(stored []engine.Definition, histories []Later, skip []string, addAdmins bool, now time.Time) ([]Change, error) {
	restored, s := stateOf(stored), stateOf(stored)
	since, from := map[string]time.Time{}, map[string]firn.ID{}
	for _, v := range stored {
		since[Key(v.Class, v.Name)] = v.Time
	}
	addAdmins = addAdmins || len(restored.users) == 0
	for _, h := range histories {
		for _, u := range h.admins(skip) {
			if addAdmins && h.Grants && !isAdmin(s.users[u.Name]) {
				s.users[u.Name] = u
			}
		}
	}
	for _, h := range histories {
		changed := slices.DeleteFunc(slices.Clone(h.Versions), func(v engine.Definition) bool {
			return v.Time.Before(since[Key(v.Class, v.Name)]) || slices.Contains(skip, Key(v.Class, v.Name))
		})
		next := s.limitedTo(s.with(changed), &h, skip)
		if h.locksOut(s.admins(), next.admins(), skip, now) {
			return nil, h.errLockedOut(restored.admins(), now)
		}
		for _, c := range next.changesFrom(s, nil, nil) {
			if !h.IsOwn {
				from[Key(c.Class, c.Name)] = h.History
			}
		}
		s = next
	}
	maps.DeleteFunc(s.users, func(name string, u *security.User) bool { return restored.users[name] == nil && !isAdmin(u) })
	return s.changesFrom(restored, skip, from), nil
}

// admins leaves out those that are skipped, so an operator can ask for an open store.
func (h *Later) admins(skip []string) []*security.User {
	return slices.DeleteFunc(stateOf(h.Versions).admins(), func(u *security.User) bool { return slices.Contains(skip, u.Name) })
}

// locksOut reports whether the history leaves no admin who can sign in. An admin without a token may
// have a certificate, but counts only if production has done without tokens too.
func (h *Later) locksOut(before, after []*security.User, skip []string, now time.Time) bool {
	if len(after) == 0 {
		return len(before)+len(h.admins(skip)) > 0
	}
	needsToken := !h.Grants || withToken(stateOf(h.Versions).admins(), now) != nil
	return needsToken && withToken(before, now) != nil && withToken(after, now) == nil
}

func (h *Later) errLockedOut(restored []*security.User, now time.Time) error {
	if !h.Grants || len(restored) == 0 {
		return firn.Errorf(firn.ErrInvalid, "the later changes of users in the history %v would leave no admin who can sign in. "+
			"If that history is production, restore it with --history. To ignore it, as for a drill, add --skip-revocation %s", h.History, HistoryKey(h.History))
	}
	return firn.Errorf(firn.ErrInvalid, "the later revocations would leave no admin who can sign in. To keep the admin %s as at the restored point, add --skip-revocation %[1]s. "+
		"If you trust the admins that were created since, add --add-later-admins instead", cmp.Or(withToken(restored, now), restored[0]).Name)
}

// withToken returns the first user with a valid token, or nil.
func withToken(users []*security.User, now time.Time) *security.User {
	for _, u := range users {
		if len(u.Tokens) > 0 && (u.Tokens[0].Until.IsZero() || u.Tokens[0].Until.After(now)) {
			return u
		}
	}
	return nil
}

// limitedTo returns a state without what a later one lacks.
func (s state) limitedTo(last state, h *Later, skip []string) state {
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
			limited := *u
			limited.Suspended, limited.Until = u.Suspended || now.Suspended, earlierEnd(u.Until, now.Until)
			limited.Tokens = h.limitTokens(u.Tokens, now.Tokens)
			limitRights(&limited, now, s.roles, last.roles, next.roles)
			next.users[name] = &limited
		}
	}
	return next
}

// limitTokens repeats a rotation. Both lists begin with their newest token. Another history lacks the
// tokens that were made since it branched off, and still has those that they replaced.
func (h *Later) limitTokens(old, now []security.Token) (kept []security.Token) {
	find := func(list []security.Token, t security.Token) int {
		return slices.IndexFunc(list, func(other security.Token) bool { return other.Hash == t.Hash })
	}
	for _, t := range old {
		if i := find(now, t); i >= 0 {
			t.Until = earlierEnd(t.Until, now[i].Until)
			kept = append(kept, t)
		} else if !h.IsOwn && len(now) > 0 && t.Made.After(now[0].Made) {
			kept = append(kept, t)
		}
	}
	if !h.Grants || slices.Equal(kept, old) {
		return kept
	}
	replacements := slices.DeleteFunc(slices.Clone(now), func(t security.Token) bool {
		return find(old, t) >= 0 || !h.IsOwn && t.Made.Before(old[0].Made)
	})
	return append(replacements, kept...)
}

// admins returns the admins who are neither suspended nor expire.
func (s state) admins() []*security.User {
	all := slices.SortedFunc(maps.Values(s.users), func(a, b *security.User) int { return cmp.Compare(a.Name, b.Name) })
	return slices.DeleteFunc(all, func(u *security.User) bool { return !isAdmin(u) })
}

func isAdmin(u *security.User) bool { return u != nil && u.Role == firn.RoleAdmin && !u.Extended() }

func (s state) changesFrom(restored state, skip []string, from map[string]firn.ID) (all []Change) {
	add := func(c Change, old []byte) {
		c.From = from[Key(c.Class, c.Name)]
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

const madeAdmin = "admin as in the later backups"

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
	if len(u.Tokens) > 0 && len(old.Tokens) > 0 && u.Tokens[0].Made.After(old.Tokens[0].Made) {
		all = append(all, "token replaced")
	} else if !slices.Equal(u.Tokens, old.Tokens) {
		all = append(all, "token revoked")
	}
	if !bytes.Equal(rights(u), rights(old)) {
		all = append(all, "permissions narrowed")
	}
	return all
}

// earlierEnd takes the zero time for never.
func earlierEnd(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}
