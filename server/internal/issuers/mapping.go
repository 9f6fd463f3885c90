package issuers

import (
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/access"
	"github.com/firndb/firn/internal/encoding/rawjson"
)

// mapping says which tokens act as a user.
type mapping struct {
	when    []condition // all must hold
	user    string
	tenant  rawjson.Pointer // root: none
	subject rawjson.Pointer // root: none

	allowsAnyone, allowsEmail bool // see checkEntry
}

// condition holds if a claim has one of the values, or is a list with one.
type condition struct {
	claim  rawjson.Pointer
	values []string
}

// mappingFor returns the first entry that matches a token's verified claims. It passes over an
// entry that may match only for one with the same actor, because another may have more permissions.
func (is *issuer) mappingFor(claims *rawjson.Value) (*mapping, error) {
	if err := is.checkRequired(claims); err != nil {
		return nil, err
	}
	var (
		looked    []string
		candidate *mapping // the first entry that may match
		undecided error
	)
	for i := range is.users {
		m := &is.users[i]
		switch failed, err := is.evaluate(m, claims); {
		case failed != nil:
			if seen := fmt.Sprintf("%s is %s", failed.claim, shown(claims.Get(failed.claim))); !slices.Contains(looked, seen) {
				looked = append(looked, seen)
			}
		case candidate != nil && !candidate.givesSameActor(m):
			return nil, undecided
		case err == nil:
			return m, nil
		case candidate == nil:
			candidate, undecided = m, err
		}
	}
	if undecided != nil {
		return nil, undecided
	}
	return nil, refusal("the token is valid, but no entry of users in the issuers file matches it: %.500s", strings.Join(looked, ", "))
}

func (m *mapping) givesSameActor(other *mapping) bool {
	return m.user == other.user && m.tenant.String() == other.tenant.String() && m.subject.String() == other.subject.String()
}

// evaluate returns a condition that is false. If none is, the error says why one is undecided.
func (is *issuer) evaluate(m *mapping, claims *rawjson.Value) (failed *condition, undecided error) {
	for i := range m.when {
		c := &m.when[i]
		holds := overlap(valuesOf(claims, c.claim), c.values)
		switch {
		case holds && is.isUnverifiedEmail(claims, c.claim):
			undecided = refusal("the issuers file tests the token's email address, which the provider has not verified; verify it there")
		case holds:
		case is.testsOmitted(c, claims):
			undecided = errOmitted(c.claim)
		default:
			return c, nil
		}
	}
	return nil, undecided
}

// isUnverifiedEmail applies only where people enter their own. A company's provider often marks
// the addresses that an admin has entered as unverified.
func (is *issuer) isUnverifiedEmail(claims *rawjson.Value, claim rawjson.Pointer) bool {
	return claim.String() == "/email" && hasValue(claims, pointer("/email_verified"), "false") && is.profile().chosenEmail
}

func (m *mapping) tests(claim string) bool {
	return slices.ContainsFunc(m.when, func(c condition) bool { return c.claim.String() == claim })
}

func (m *mapping) actorOf(claims *rawjson.Value) (access.Actor, error) {
	tenant, err := onlyValue(claims, m.tenant, "tenant")
	if err != nil {
		return access.Actor{}, err
	}
	subject, err := onlyValue(claims, m.subject, "subject")
	if err != nil {
		return access.Actor{}, err
	}
	actor, err := access.NewActor(m.user, tenant, subject)
	if err != nil {
		return actor, refusal("the token cannot be used: %v", err)
	}
	return actor, nil
}

func (m *mapping) conditions() (all []string) {
	for _, c := range m.when {
		for _, value := range c.values {
			all = append(all, fmt.Sprintf("%q=%q", c.claim, value))
		}
	}
	return all
}

// refusal masks email addresses, because it goes to the audit log, which is never erased.
func refusal(format string, args ...any) error {
	return firn.Errorf(firn.ErrUnauthenticated, "%s", access.MaskEmailAddresses(fmt.Sprintf(format, args...)))
}
