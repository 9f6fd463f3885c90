package issuers

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/firndb/firn/internal/access"
	"github.com/firndb/firn/internal/encoding/rawjson"
)

// An entry of users must not admit strangers or store email addresses, unless it says so. The file is
// refused where it shows that, and otherwise each token that does.

// checkEntry returns why an entry is unsafe at this issuer, or "".
func (is *issuer) checkEntry(m *mapping) string {
	known := is.profile()
	fault := cmp.Or(is.strangersFault(m, &known), is.wildcardFault(m))
	if fault == "" && !m.allowsEmail && is.expectsEmail(m) {
		return is.emailFault(m, "is usually", cmp.Or(known.opaqueSubject, "/sub"))
	}
	return fault
}

// checkMatch refuses a token which shows that its entry is unsafe.
func (p *policy) checkMatch(m *mapping, claims *rawjson.Value) error {
	for i := range profiles {
		if known := &profiles[i]; known.marker != "" && has(claims, pointer(known.marker)) {
			if fault := p.strangersFault(m, known); fault != "" {
				return refusal("the token is refused, because in the issuers file %s", fault)
			}
		}
	}
	if !m.allowsEmail && isEmail(claims, m.subject) {
		return refusal("the token is refused, because in the issuers file %s", p.emailFault(m, "in this token is", opaqueClaim(claims)))
	}
	return nil
}

func (p *policy) describe(m *mapping) string {
	return fmt.Sprintf("the entry for the user %s at the issuer %s", m.user, p.firstName)
}

func (p *policy) strangersFault(m *mapping, known *profile) string {
	if known.strangers == "" || m.allowsAnyone || slices.ContainsFunc(m.when, known.excludesStrangers) {
		return ""
	}
	return fmt.Sprintf("%s admits %s; test a claim such as %s in its when, or set allow-anyone: true if everybody is welcome",
		p.describe(m), known.strangers, known.owned[0])
}

func (p *profile) excludesStrangers(c condition) bool {
	isPublic := func(value string) bool {
		lacksOwner := p.ownedSubject != nil && c.claim.String() == "/sub" && !p.ownedSubject.MatchString(value)
		return lacksOwner || strings.Contains(value, personalAccounts)
	}
	return slices.Contains(p.owned, c.claim.String()) && !slices.ContainsFunc(c.values, isPublic)
}

// wildcardFault is only for claims in which no provider sends a star. A scope or a role may have one.
// The tokens that such an entry should restrict would reach a later entry.
func (p *policy) wildcardFault(m *mapping) string {
	for _, c := range m.when {
		hasStar := strings.Contains(strings.Join(c.values, ""), "*")
		if hasStar && slices.Contains([]string{"/sub", "/email", "/ref", "/repository", "/workflow_ref"}, c.claim.String()) {
			return fmt.Sprintf("%s has a * in its value for %s, but when has no wildcards; list the values, or test another claim", p.describe(m), c.claim)
		}
	}
	return ""
}

// emailClaims have an email address at every provider.
var emailClaims = []string{"email", "emails", "emailaddress", "mail", "upn", "unique_name", "user_email"}

// expectsEmail reports whether an entry's subjects are email addresses with the provider's defaults.
func (is *issuer) expectsEmail(m *mapping) bool {
	subject, isOkta := m.subject.String(), oktaName.MatchString(is.name)
	for _, c := range m.when {
		if c.claim.String() == subject {
			return slices.ContainsFunc(c.values, access.HasEmailAddress)
		}
	}
	switch subject {
	case "/sub": // it is opaque in Okta's ID tokens, whose audience is a client id
		return isOkta && slices.ContainsFunc(is.audiences, func(audience string) bool { return !strings.HasPrefix(audience, "0oa") })
	case "/preferred_username":
		return isOkta || entraName.MatchString(is.name)
	}
	return slices.Contains(emailClaims, path.Base(strings.ReplaceAll(subject, "~1", "/")))
}

func (p *policy) emailFault(m *mapping, verb, opaque string) string {
	remedy := "subject: " + opaque
	switch opaque {
	case "", m.subject.String():
		remedy = "subject to a claim with an opaque id"
	case "/uid":
		remedy += " (/cid for a service)"
	}
	return fmt.Sprintf("%s takes its subject from the claim %s, which %s an email address. Actors are never erased, so set %s or subject: none, or accept it with allow-email: true",
		p.describe(m), m.subject, verb, remedy)
}

func isEmail(claims *rawjson.Value, claim rawjson.Pointer) bool {
	return slices.ContainsFunc(valuesOf(claims, claim), access.HasEmailAddress)
}

// opaqueClaim returns a claim of this token that could be the subject, or "".
func opaqueClaim(claims *rawjson.Value) string {
	for _, name := range []string{"/oid", "/sub", "/uid", "/user_id"} {
		if claim := pointer(name); has(claims, claim) && !isEmail(claims, claim) {
			return name
		}
	}
	return ""
}
