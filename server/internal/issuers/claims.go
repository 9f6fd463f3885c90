package issuers

import (
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn/internal/access"
	"github.com/firndb/firn/internal/encoding/rawjson"
)

var (
	defaultSubject  = pointer("/sub")
	defaultAudience = pointer("/aud")
	clientID        = pointer("/client_id")
)

// pointer parses a JSON pointer that is known to be valid.
func pointer(text string) rawjson.Pointer {
	p, _ := rawjson.ParsePointer(text)
	return p
}

// onlyValue returns "" for the root pointer.
func onlyValue(claims *rawjson.Value, claim rawjson.Pointer, what string) (string, error) {
	if claim.IsRoot() {
		return "", nil
	}
	if isOmitted(claims, claim) {
		return "", errOmitted(claim)
	}
	v := claims.Get(claim)
	if v != nil && v.Kind() == rawjson.Array && v.Len() == 1 {
		v = v.Item(0)
	}
	if text, ok := textOf(v); ok && text != "" && v.Kind() != rawjson.Bool {
		return text, nil
	}
	return "", refusal("the token's claim %s must name one %s, but is %s", claim, what, shown(claims.Get(claim)))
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

// shown masks email addresses first, because half of one would not be recognised.
func shown(v *rawjson.Value) string {
	if v == nil {
		return "missing"
	}
	return fmt.Sprintf("%.120s", access.MaskEmailAddresses(string(v.Bytes())))
}

func has(claims *rawjson.Value, claim rawjson.Pointer) bool {
	v := claims.Get(claim)
	return v != nil && v.Kind() != rawjson.Null
}

func hasValue(claims *rawjson.Value, claim rawjson.Pointer, value string) bool {
	return slices.Contains(valuesOf(claims, claim), value)
}

func overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(text string) bool { return slices.Contains(b, text) })
}
