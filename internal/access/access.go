// Package access evaluates the rules of a user on ordinary streams. A node decides calls with
// it, and package dependents predicts what a change of a user will affect. Admins and system
// streams are left to the caller.
package access

import (
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/planted"
)

// Rules are all rules that apply to one user.
type Rules firn.Rules

// RulesOf collects the rules of a user and of its roles. If a role is missing, what it denies
// is unknown, so the user may do nothing.
func RulesOf(u *firn.User, roles map[string]firn.Rules) Rules {
	all := Rules{Allow: slices.Clone(u.Rules.Allow), Deny: slices.Clone(u.Rules.Deny)}
	for _, name := range u.Roles {
		role, found := roles[name]
		if !found {
			return Rules{}
		}
		all.Allow = append(all.Allow, role.Allow...)
		if !planted.Is(planted.RoleDenyForgotten) {
			all.Deny = append(all.Deny, role.Deny...)
		}
	}
	switch u.Role {
	case firn.RoleRead:
		all.addBuiltIn(firn.RightRead, u.Streams)
	case firn.RoleWrite:
		all.addBuiltIn(firn.StreamRights, u.Streams)
	}
	all.limitErasing()
	return all
}

// limitErasing makes a denial of all:PREFIX an exception to erase:PREFIX too. The right to erase
// in the whole store gives way only to a denial that names it.
func (all *Rules) limitErasing() {
	erases := slices.ContainsFunc(all.Allow, func(r firn.Rule) bool { return r.Rights&firn.RightErase != 0 })
	if !erases || all.allows(firn.RightErase, "") {
		return
	}
	for _, r := range all.Deny {
		if r.Rights == firn.StreamRights && r.Prefix != "" {
			all.Deny = append(all.Deny, firn.Rule{Rights: firn.RightErase, Prefix: r.Prefix})
		}
	}
}

// addBuiltIn allows rights on some prefixes; none: on every stream.
func (all *Rules) addBuiltIn(rights firn.Rights, prefixes []string) {
	for _, prefix := range prefixes {
		all.Allow = append(all.Allow, firn.Rule{Rights: rights, Prefix: prefix})
	}
	if len(prefixes) > 0 {
		return
	}
	if !all.HasExceptions(firn.RightRead, "") { // metrics count every stream, and name every group
		rights |= firn.RightMetrics
	}
	all.Allow = append(all.Allow, firn.Rule{Rights: rights})
}

// Equal reports whether both have the same rules in the same order.
func (all *Rules) Equal(other Rules) bool {
	return slices.Equal(all.Allow, other.Allow) && slices.Equal(all.Deny, other.Deny)
}

// Covers reports whether the rules give a right on a stream.
func (all *Rules) Covers(right firn.Rights, stream string) bool {
	return all.allows(right, stream) && !all.Denies(right, stream)
}

// CoversAll reports whether the rules give a right on all streams whose names begin with prefix.
func (all *Rules) CoversAll(right firn.Rights, prefix string) bool {
	return all.allows(right, prefix) && !all.HasExceptions(right, prefix)
}

// HasExceptions reports whether a rule denies a right on any stream whose name begins
// with prefix.
func (all *Rules) HasExceptions(right firn.Rights, prefix string) bool {
	return slices.ContainsFunc(all.Deny, func(r firn.Rule) bool {
		_, ok := Intersect(r.Prefix, prefix)
		return ok && Denied(r)&right != 0
	})
}

func (all *Rules) allows(right firn.Rights, name string) bool {
	return slices.ContainsFunc(all.Allow, func(r firn.Rule) bool { return r.Rights&right != 0 && strings.HasPrefix(name, r.Prefix) })
}

// Denies reports whether a rule denies a right on every stream whose name begins with name.
func (all *Rules) Denies(right firn.Rights, name string) bool {
	return slices.ContainsFunc(all.Deny, func(r firn.Rule) bool { return Denied(r)&right != 0 && strings.HasPrefix(name, r.Prefix) })
}

// Denied returns the rights that a rule in Deny takes away. A consumer gets events, so
// it must not get those that it may not read.
func Denied(r firn.Rule) firn.Rights {
	if r.Rights&firn.RightRead != 0 && !planted.Is(planted.ConsumesUnreadable) {
		return r.Rights | firn.RightConsume
	}
	return r.Rights
}

// Intersect returns the prefix of the names that begin with both a and b.
func Intersect(a, b string) (both string, ok bool) {
	if len(a) < len(b) {
		a, b = b, a
	}
	return a, strings.HasPrefix(a, b)
}
