package dependents

import (
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/access"
)

// account is what one user may do with ordinary streams.
type account struct {
	active bool // it exists and is not suspended
	until  time.Time
	rules  access.Rules
}

// Users is what each user may do at one time.
type Users map[string]account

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
		all[u.Name] = account{active: !u.Suspended, until: u.Until, rules: rulesOf(&u, byRole)}
	}
	return all, nil
}

func rulesOf(u *firn.User, roles map[string]firn.Rules) access.Rules {
	if u.Role == firn.RoleAdmin {
		return access.Rules{Allow: []firn.Rule{{Rights: firn.StreamRights}}}
	}
	return access.RulesOf(u, roles)
}

// of returns what one actor of the user may do, with its tenant in the rules.
func (a account) of(actor string) account {
	var err error
	if caller := access.ParseActor(actor); caller.FromProvider() {
		a.rules, err = a.rules.ForTenant(caller.Tenant)
	}
	a.active = a.active && err == nil && !access.HasPlaceholder(a.rules.Deny...)
	return a
}

// orEvery returns the prefixes, or for none the one that every name has.
func orEvery(prefixes []string) []string {
	if len(prefixes) == 0 {
		return []string{""}
	}
	return prefixes
}

func (a account) covers(right firn.Rights, stream string) bool {
	return a.active && a.rules.Covers(right, stream)
}

func (a account) coversAll(right firn.Rights, prefix string) bool {
	return a.active && a.rules.CoversAll(right, prefix)
}

// mayAppend reports whether the user may append to the streams of a schedule when it is due.
func (a account) mayAppend(s *firn.ScheduleInfo) bool {
	expired := !a.until.IsZero() && !s.Due.Before(a.until)
	return a.active && !expired && !slices.ContainsFunc(s.Streams, func(stream string) bool { return !a.covers(firn.RightAppend, stream) })
}

// mayCheck reports whether the user may make the condition or the expectation of a write.
func (a account) mayCheck(w *firn.Write) bool {
	switch c := w.Condition; {
	case c == nil:
		return a.covers(firn.RightRead, w.Stream) || a.covers(firn.RightAppend, w.Stream)
	case c.Stream != "":
		return a.covers(firn.RightRead, c.Stream)
	case c.Category != "":
		return a.coversAll(firn.RightRead, c.Category+"-")
	default:
		return a.coversAll(firn.RightRead, c.Prefix)
	}
}

func (a account) mayConsume(g *firn.Group) bool {
	if g.Stream != "" {
		return a.covers(firn.RightConsume, g.Stream)
	}
	for _, prefix := range orEvery(g.StreamPrefixes) {
		if all := g.Category + "-"; g.Category != "" && !strings.HasPrefix(prefix, all) {
			prefix = all
		}
		if !a.coversAll(firn.RightConsume, prefix) {
			return false
		}
	}
	return true
}
