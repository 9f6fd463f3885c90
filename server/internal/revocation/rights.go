package revocation

import (
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/access"
	"github.com/firndb/firn/server/internal/security"
)

// limitRights leaves a user the permissions that it had, and still has as now. It keeps the roles that
// both versions have, as they are in limited. What those lack becomes rules of its own, so a permission
// survives its move to another role.
func limitRights(u, now *security.User, roles, rolesNow, limited map[string]firn.Rules) {
	rulesOf := func(u *security.User, roles map[string]firn.Rules) firn.Rules {
		return firn.Rules(access.RulesOf(u.Shown(), roles))
	}
	wanted := rulesOf(now, rolesNow)
	switch {
	case u.Role == firn.RoleAdmin:
		u.Role, u.Streams, u.Roles, u.Rules = now.Role, now.Streams, now.Roles, now.Rules
	case now.Role == firn.RoleAdmin:
		wanted = rulesOf(u, roles)
	default:
		wanted = commonRules(rulesOf(u, roles), wanted)
		u.Roles = slices.DeleteFunc(slices.Clone(u.Roles), func(role string) bool { return !slices.Contains(now.Roles, role) })
		u.Rules.Allow = commonRules(u.Rules, wanted).Allow
		limitBuiltIn(u, now)
	}
	u.Roles = slices.DeleteFunc(slices.Clone(u.Roles), func(role string) bool {
		rules, exists := limited[role]
		return !exists || len(uncovered(rules.Deny, wanted.Deny)) > 0 // which it may, if one version is an admin
	})
	u.Rules.Deny = slices.Concat(u.Rules.Deny, uncovered(wanted.Deny, rulesOf(u, limited).Deny))
	for _, r := range uncovered(wanted.Allow, rulesOf(u, limited).Allow) {
		if _, err := firn.ParseRule(r.String()); err == nil { // not every prefix of a built-in role fits a rule
			u.Rules.Allow = append(slices.Clip(u.Rules.Allow), r)
		}
	}
}

func limitBuiltIn(u, now *security.User) {
	rules := func(prefixes []string) (r firn.Rules) {
		if len(prefixes) == 0 {
			prefixes = []string{""}
		}
		for _, prefix := range prefixes {
			r.Allow = append(r.Allow, firn.Rule{Rights: firn.RightRead, Prefix: prefix})
		}
		return r
	}
	common := commonRules(rules(u.Streams), rules(now.Streams)).Allow
	if u.Role, u.Streams = min(u.Role, now.Role), nil; len(common) == 0 {
		u.Role = 0
	}
	for _, r := range common {
		if u.Role != 0 && r.Prefix != "" {
			u.Streams = append(u.Streams, r.Prefix)
		}
	}
}

// commonRules returns rules that allow what both allow. A rule of old that loses nothing stays as it is.
func commonRules(old, now firn.Rules) firn.Rules {
	common := firn.Rules{Deny: slices.Concat(old.Deny, uncovered(now.Deny, old.Deny))}
	for _, r := range old.Allow {
		if kept := r.Rights & covered(r.Prefix, now.Allow); kept != 0 {
			common.Allow = append(common.Allow, firn.Rule{Rights: kept, Prefix: r.Prefix})
		}
	}
	for _, r := range now.Allow {
		r.Rights &= covered(r.Prefix, old.Allow)
		common.Allow = append(common.Allow, uncovered([]firn.Rule{r}, common.Allow)...)
	}
	return common
}

// covered returns the rights that some rules name for all streams with a prefix. A rule for every
// stream does not reach the system streams.
func covered(prefix string, by []firn.Rule) (rights firn.Rights) {
	for _, r := range by {
		if strings.HasPrefix(prefix, r.Prefix) && firn.IsSystem(prefix) == firn.IsSystem(r.Prefix) {
			rights |= r.Rights
		}
	}
	return rights
}

// uncovered returns the rules that add something to others.
func uncovered(rules, by []firn.Rule) []firn.Rule {
	return slices.DeleteFunc(slices.Clone(rules), func(r firn.Rule) bool { return r.Rights&^covered(r.Prefix, by) == 0 })
}
