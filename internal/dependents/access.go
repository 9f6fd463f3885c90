package dependents

import (
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
)

// access is what one user may do with ordinary streams. It only predicts what a node
// decides; the node's own check is in its package security.
type access struct {
	active bool // it exists and is not suspended
	until  time.Time
	rules  firn.Rules
}

// Users is what each user may do at one time.
type Users map[string]access

// UsersOf reads the definitions of users and of roles.
func UsersOf(users, roles []firn.Definition) (Users, error) {
	byRole := map[string]firn.Rules{}
	for _, d := range roles {
		rules, err := firn.ParseRules(d.Source)
		if err != nil {
			return nil, err
		}
		byRole[d.Name] = rules
	}
	all := Users{}
	for i := range users {
		u, err := firn.ParseUser(&users[i])
		if err != nil {
			return nil, err
		}
		all[u.Name] = access{active: !u.Suspended, until: u.Until, rules: rulesOf(&u, byRole)}
	}
	return all, nil
}

func rulesOf(u *firn.User, roles map[string]firn.Rules) firn.Rules {
	if u.Role == firn.RoleAdmin {
		return firn.Rules{Allow: []firn.Rule{{Rights: firn.StreamRights}}}
	}
	rules := u.Rules
	for _, name := range u.Roles {
		rules.Allow, rules.Deny = append(rules.Allow, roles[name].Allow...), append(rules.Deny, roles[name].Deny...)
	}
	builtIn := map[firn.Role]firn.Rights{firn.RoleRead: firn.RightRead, firn.RoleWrite: firn.StreamRights}[u.Role]
	for _, prefix := range orEvery(u.Streams) {
		rules.Allow = append(rules.Allow, firn.Rule{Rights: builtIn, Prefix: prefix})
	}
	return rules
}

// orEvery returns the prefixes, or for none the one that every name has.
func orEvery(prefixes []string) []string {
	if len(prefixes) == 0 {
		return []string{""}
	}
	return prefixes
}

func (a access) sameRules(b access) bool {
	return slices.Equal(a.rules.Allow, b.rules.Allow) && slices.Equal(a.rules.Deny, b.rules.Deny)
}

// has reports whether the user has a right on a stream or, if isPrefix, on all streams whose
// names begin with name.
func (a access) has(right firn.Rights, name string, isPrefix bool) bool {
	denying := right
	if right == firn.RightConsume {
		denying |= firn.RightRead
	}
	allows := func(r firn.Rule) bool { return r.Rights&right != 0 && strings.HasPrefix(name, r.Prefix) }
	denies := func(r firn.Rule) bool {
		overlaps := strings.HasPrefix(name, r.Prefix) || isPrefix && strings.HasPrefix(r.Prefix, name)
		return r.Rights&denying != 0 && overlaps
	}
	return a.active && slices.ContainsFunc(a.rules.Allow, allows) && !slices.ContainsFunc(a.rules.Deny, denies)
}

// mayAppend reports whether the user may append to the streams of a schedule when it is due.
func (a access) mayAppend(s *firn.ScheduleInfo) bool {
	expired := !a.until.IsZero() && !s.Due.Before(a.until)
	return a.active && !expired && !slices.ContainsFunc(s.Streams, func(stream string) bool { return !a.has(firn.RightAppend, stream, false) })
}

// mayCheck reports whether the user may make the condition or the expectation of a write.
func (a access) mayCheck(w *firn.Write) bool {
	switch c := w.Condition; {
	case c == nil:
		return a.has(firn.RightRead, w.Stream, false) || a.has(firn.RightAppend, w.Stream, false)
	case c.Stream != "":
		return a.has(firn.RightRead, c.Stream, false)
	case c.Category != "":
		return a.has(firn.RightRead, c.Category+"-", true)
	default:
		return a.has(firn.RightRead, c.Prefix, true)
	}
}

func (a access) mayConsume(g *firn.Group) bool {
	if g.Stream != "" {
		return a.has(firn.RightConsume, g.Stream, false)
	}
	for _, prefix := range orEvery(g.StreamPrefixes) {
		if all := g.Category + "-"; g.Category != "" && !strings.HasPrefix(prefix, all) {
			prefix = all
		}
		if !a.has(firn.RightConsume, prefix, true) {
			return false
		}
	}
	return true
}
