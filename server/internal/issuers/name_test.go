//go:build integration

package issuers

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/issuers/issuerstest"
)

const (
	acme    = "aaaaaaaa-0000-1111-2222-333333333333"
	globex  = "bbbbbbbb-0000-1111-2222-333333333333"
	entraV1 = "https://sts.windows.net/{tenantid}/"
	entraV2 = "https://login.microsoftonline.com/{tenantid}/v2.0"
)

// keysFile has a provider's key with more fields. With it, an issuer's real name is never contacted.
func keysFile(t *testing.T, p *issuerstest.Provider, more string) string {
	return issuerstest.File(t, strings.Replace(string(must(json.Marshal(p.Keys()))), `"kty"`, more+`"kty"`, 1))
}

func TestTemplates(t *testing.T) {
	t.Parallel()
	p := issuerstest.Start(t)
	trustKeyOf := func(issuer string) *trusting {
		return trust(t, fmt.Sprintf("- {issuer: [%q, %q], audience: firn, keys: %q, users: [{user: u, tenant: /tid, allow-anyone: true}]}\n"+
			"- {issuer: %q, audience: firn, keys: %[3]q, users: [{user: staff}]}",
			entraV2, entraV1, keysFile(t, p, fmt.Sprintf(`"issuer":%q,`, issuer)), withTenant(entraV2, globex)))
	}
	token := func(iss string, tid any) string { return p.Token(time.Hour, claims{"iss": iss, "tid": tid}) }
	s := trustKeyOf(entraV2)
	s.want(s.present(token(withTenant(entraV2, acme), acme)), 0, "u:"+acme+":ann")
	s.want(s.present(token(withTenant(entraV1, acme), acme)), 0, "u:"+acme+":ann")
	s.want(s.present(token(withTenant(entraV2, globex), globex)), 0, "staff::ann")
	for _, tid := range []any{globex, nil, []string{acme, globex}} {
		s.want(s.present(token(withTenant(entraV2, acme), tid)), firn.ErrUnauthenticated, "must name the same tenant")
	}
	for _, tid := range []string{"{tenantid}", "common", acme + "/x", ""} {
		s.want(s.present(token(withTenant(entraV2, tid), tid)), firn.ErrUnauthenticated, "not in this node's issuers file")
	}

	s = trustKeyOf(withTenant(entraV2, personalAccounts))
	s.want(s.present(token(withTenant(entraV2, personalAccounts), personalAccounts)), 0, "u:"+personalAccounts+":ann")
	for _, tid := range []string{acme, globex} {
		s.want(s.present(token(withTenant(entraV2, tid), tid)), firn.ErrUnauthenticated, "belongs to another tenant")
	}
}

func TestDiscoveryURL(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{
		entraV2:                   "https://login.microsoftonline.com/common/v2.0",
		entraV1:                   "https://login.microsoftonline.com/common",
		withTenant(entraV1, acme): entraV1Prefix + acme,
		"https://login.example/":  "https://login.example",
	} {
		if got := discoveryURL(name); got != want+"/.well-known/openid-configuration" {
			t.Errorf("%s is discovered at %s", name, got)
		}
	}
}

func TestUnverifiedEmail(t *testing.T) {
	t.Parallel()
	const cognito = "https://cognito-idp.eu-west-1.amazonaws.com/pool"
	p := issuerstest.Start(t)
	for name, iss := range map[string]string{google: "accounts.google.com", cognito: cognito} {
		s := trust(t, fmt.Sprintf("- {issuer: %q, audience: firn, keys: %q, users: [{when: {/email: a@example.com}, user: u}]}", name, keysFile(t, p, "")))
		token := func(email string, isVerified bool) *Token {
			return s.present(p.Token(time.Hour, claims{"iss": iss, "email": email, "email_verified": isVerified}))
		}
		s.want(token("a@example.com", true), 0, "u::ann")
		s.want(token("a@example.com", false), firn.ErrUnauthenticated, "has not verified")
		s.want(token("b@example.com", true), firn.ErrUnauthenticated, `/email is "…@example.com"`)
	}
}
