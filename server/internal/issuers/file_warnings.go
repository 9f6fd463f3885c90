package issuers

import (
	"fmt"
	"slices"
)

// warningsOf returns what is probably a mistake in a valid file, but admits no stranger.
func warningsOf(issuers []*issuer) (all []string) {
	seen := map[string]bool{"": true}
	add := func(warning string) {
		if !seen[warning] {
			all, seen[warning] = append(all, warning), true
		}
	}
	for _, is := range issuers {
		add(is.setupWarning())
		for i := range is.users {
			add(is.idTokenWarning(&is.users[i]))
		}
	}
	return all
}

func (is *issuer) setupWarning() string {
	switch {
	case entraName.MatchString(is.name) && !isTemplate(is.name) && tenantIDOf(is.name) == "":
		return fmt.Sprintf("no token has the issuer %s, because Entra names a tenant by its id; put that id into the path, or /{tenantid}/ for many tenants", is.name)
	case is.name == google && is.console != nil && !is.console.keepsIDToken:
		return "nobody can sign in to the console with Google, whose access tokens are opaque; set token: id under console in the issuers file"
	}
	return ""
}

// idTokenWarning is for Entra, where the audience of an API is a client id too. An ID token has the
// roles and groups, but none of the claims below.
func (is *issuer) idTokenWarning(m *mapping) string {
	c := is.console
	sharesRegistration := c != nil && !c.keepsIDToken && slices.Contains(is.audiences, c.id)
	if !sharesRegistration || !entraName.MatchString(is.name) || slices.ContainsFunc([]string{"/scp", "/azp", "/appid", "/idtyp"}, m.tests) {
		return ""
	}
	return is.describe(m) + " accepts ID tokens as access tokens, because the console's client is also the audience; register the console and the API separately, or test /scp in its when"
}
