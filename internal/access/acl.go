package access

import (
	"encoding/json"
	"slices"

	"github.com/firndb/firn/internal/encoding/jsonline"
)

// AddsRestriction reports whether a stream's metadata has a KurrentDB $acl that keeps somebody out in a way that
// the stored metadata does not. Clients write an ACL back in their own order and form.
func AddsRestriction(document, stored []byte) bool {
	before := restrictions(stored)
	return slices.ContainsFunc(restrictions(document), func(r string) bool { return !slices.Contains(before, r) })
}

// restrictions returns a canonical text for each right that not everybody has. What it does not
// understand counts as a restriction.
func restrictions(document []byte) (all []string) {
	members, _ := jsonline.Members(document) // Firn's own metadata need not be an object
	for _, m := range members {
		if m.Name != "$acl" || string(m.Value) == "null" || string(m.Value) == `"$userStreamAcl"` { // clients' name for the default
			continue
		}
		rights, err := jsonline.Members(m.Value)
		if err != nil {
			all = append(all, string(m.Value))
		}
		for _, right := range rights {
			if Restricts(right.Value) {
				roles := slices.Sorted(slices.Values(rolesOf(right.Value)))
				text, _ := json.Marshal(slices.Compact(roles)) // strings cannot fail
				all = append(all, right.Name+string(text))
			}
		}
	}
	return all
}

// Restricts reports whether the roles of one right in an $acl keep somebody out.
func Restricts(value []byte) bool {
	roles := rolesOf(value)
	return roles != nil && !slices.Contains(roles, "$all")
}

// rolesOf returns nil for null, which leaves the default. An empty list admits only admins.
func rolesOf(value []byte) (roles []string) {
	if json.Unmarshal(value, &roles) == nil {
		return roles
	}
	var role string
	if json.Unmarshal(value, &role) != nil {
		role = string(value)
	}
	return []string{role}
}
