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
}

// condition holds if a claim has a value, or is a list with it.
type condition struct {
	claim rawjson.Pointer
	value string
}

var defaultSubject, _ = rawjson.ParsePointer("/sub")

// actorOf returns who a token with these verified claims is.
func (is *issuer) actorOf(claims *rawjson.Value) (access.Actor, error) {
	var looked []string
	for i := range is.users {
		m := &is.users[i]
		failed := slices.IndexFunc(m.when, func(c condition) bool { return !slices.Contains(valuesOf(claims, c.claim), c.value) })
		if failed < 0 {
			return m.actorOf(claims)
		}
		claim := m.when[failed].claim
		if seen := fmt.Sprintf("%s is %s", claim, shown(claims.Get(claim))); !slices.Contains(looked, seen) {
			looked = append(looked, seen)
		}
	}
	return access.Actor{}, refusal("the token is valid, but no entry of users in the issuers file matches it: %.500s", strings.Join(looked, ", "))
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

// onlyValue returns "" for the root pointer.
func onlyValue(claims *rawjson.Value, claim rawjson.Pointer, what string) (string, error) {
	if claim.IsRoot() {
		return "", nil
	}
	v := claims.Get(claim)
	if v != nil && v.Kind() == rawjson.Array && v.Len() == 1 {
		v = v.Item(0)
	}
	if text, ok := textOf(v); ok && text != "" && v.Kind() != rawjson.Bool {
		return text, nil
	}
	return "", refusal("the token's claim %s must name one %s, and is %s", claim, what, shown(claims.Get(claim)))
}

// valuesOf returns a claim's value, or the items of its list. Scopes are a list in one string
// (RFC 8693, section 4.2).
func valuesOf(claims *rawjson.Value, claim rawjson.Pointer) (all []string) {
	v := claims.Get(claim)
	if text, ok := textOf(v); ok && (claim.String() == "/scope" || claim.String() == "/scp") {
		return strings.Split(text, " ")
	} else if ok {
		return []string{text}
	}
	if v == nil || v.Kind() != rawjson.Array {
		return nil
	}
	for i := range v.Len() {
		if text, ok := textOf(v.Item(i)); ok {
			all = append(all, text)
		}
	}
	return all
}

// textOf treats true and "true" alike, because providers differ in that.
func textOf(v *rawjson.Value) (text string, ok bool) {
	switch {
	case v == nil:
		return "", false
	case v.Kind() == rawjson.String:
		return v.Text(), true
	}
	return string(v.Bytes()), v.Kind() == rawjson.Number || v.Kind() == rawjson.Bool
}

func shown(v *rawjson.Value) string {
	if v == nil {
		return "missing"
	}
	return fmt.Sprintf("%.120s", v.Bytes())
}

func (m *mapping) conditions() (all []string) {
	for _, c := range m.when {
		all = append(all, fmt.Sprintf("%q=%q", c.claim, c.value))
	}
	return all
}

func refusal(format string, args ...any) error {
	return firn.Errorf(firn.ErrUnauthenticated, format, args...)
}
