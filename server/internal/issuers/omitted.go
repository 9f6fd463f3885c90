package issuers

import (
	"strings"

	"github.com/firndb/firn/internal/encoding/rawjson"
)

// isOmitted reports whether a token says that the provider has left a claim out, in whole or in part
// (OpenID Connect Core, section 5.6.2). Entra does that above 200 groups.
func isOmitted(claims *rawjson.Value, claim rawjson.Pointer) bool {
	name, _, _ := strings.Cut(claim.String()[1:], "/")
	if name == "groups" && hasValue(claims, hasGroups, "true") {
		return true
	}
	return has(claims, claimNames) && claims.Get(pointer(claimNames.String()+"/"+name)) != nil
}

var (
	claimNames = pointer("/_claim_names")
	hasGroups  = pointer("/hasgroups") // Entra's mark in the implicit flow
	groups     = pointer("/groups")
	roles      = pointer("/roles")
)

// mayOmitRoles is for Entra's option emit_as_roles, which sends groups in the claim roles. Nothing in a
// token shows whether that option is on.
func mayOmitRoles(claims *rawjson.Value) bool {
	return isOmitted(claims, groups) && !has(claims, roles)
}

// testsOmitted reports whether a condition is about a claim that was left out.
func (p *policy) testsOmitted(c *condition, claims *rawjson.Value) bool {
	if c.claim.String() == roles.String() && mayOmitRoles(claims) && p.groupsAsRoles != "false" {
		return true
	}
	return isOmitted(claims, c.claim)
}

func errOmitted(claim rawjson.Pointer) error {
	remedy := "map app roles in place of groups"
	if claim.String() == roles.String() {
		remedy = "set groups-as-roles: false in that file if the provider does not send groups as roles (emit_as_roles)"
	}
	return refusal("the issuers file needs the claim %s, which the provider has left out of the token, as Entra does for a person in more than 200 groups (groups overage); "+
		"%s, or have the provider send only the groups that are assigned to the application", claim, remedy)
}

func (p *policy) checkRequired(claims *rawjson.Value) error {
	for _, claim := range p.required {
		switch {
		case has(claims, claim):
		case isOmitted(claims, claim):
			return errOmitted(claim)
		default:
			return refusal("the token has no claim %s, which the issuers file requires; request the scope that adds it, or have the provider always send it", claim)
		}
	}
	return nil
}
