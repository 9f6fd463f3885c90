//go:build integration

package issuers

import (
	"fmt"
	"strings"
	"testing"

	"github.com/firndb/firn/server/internal/issuers/issuerstest"
)

func wantWarning(t *testing.T, got []string, want string) {
	t.Helper()
	if len(got) != min(len(want), 1) || !strings.Contains(strings.Join(got, ""), want) {
		t.Errorf("the warnings are %q, want %q", got, want)
	}
}

func TestWarningsOfTheFile(t *testing.T) {
	t.Parallel()
	const (
		github  = "https://token.actions.githubusercontent.com"
		okta    = "https://acme.okta.com/oauth2/default"
		other   = "https://login.example"
		console = "console: {client: firn, url: 'https://firn.example/console/'}"
	)
	for _, c := range []struct{ issuer, more, entry, want string }{
		{other, console, "", ""},
		{github, "", "", "any repository"},
		{github, "", "when: {/sub: 'repo:acme/shop:*'}", "no wildcards"},
		{"https://a.hcp.westeurope.azmk8s.io", "", "", "any pod"},
		{github, "", "when: {/ref: refs/heads/main, /environment: production, /actor: ann}", "such as /repository_id"},
		{github, "", "when: {/ref: refs/heads/main, /repository_id: 7}", ""},
		{github, "", "allow-anyone: true", ""},
		{github, "", "allow-anyone: false", "any repository"},
		{github + "/enterprise", "", "", ""},
		{"https://gitlab.com", "", "when: {/ref: main}", "GitLab"},
		{google, "", "when: {/email_verified: true}", "any Google account"},
		{google, "", "when: {/hd: example.com}", ""},
		{google, console, "when: {/hd: example.com}", "set token: id"},
		{"https://kubernetes.default.svc.cluster.local", "", "", "any pod"},
		{other, "keys: 'https://api.example/openid/v1/jwks'", "when: {/kubernetes.io/serviceaccount/name: a}", "any pod"},
		{entraV2, "", "when: {/roles: dba}", "any Entra tenant"},
		{entraV1, "", "tenant: /tid", "any Entra tenant"},
		{entraV2, "", "when: {/tid: [" + acme + ", " + globex + "]}", ""},
		{entraV2, "", "when: {/tid: [" + acme + ", " + personalAccounts + "]}", "is shared"},
		{withTenant(entraV2, personalAccounts), "", "", "any personal Microsoft account"},
		{withTenant(entraV2, "common"), "", "", "{tenantid}/ for many"},
		{withTenant(entraV2, acme), console, "when: {/roles: dba}", "accepts ID tokens"},
		{withTenant(entraV2, acme), console, "when: {/scp: access}", ""},
		{withTenant(entraV2, acme), "", "subject: /preferred_username", "subject: /oid"},
		{okta, "", "", "subject: /uid (/cid for a service)"},
		{other + "/oauth2/aus0123456789abcdefg", "", "subject: /sub", "subject: /uid"},
		{okta, "", "subject: /uid", ""},
		{okta, "", "subject: none", ""},
		{okta, "", "when: {/sub: 0oa1}", ""},
		{other, "", "subject: /email", "subject: /sub"},
		{other, "", "when: {/sub: a@example.com}", "a claim with an opaque id"},
		{other, "", "subject: /email, allow-email: true", ""},
	} {
		t.Run(c.issuer+" "+c.entry, func(t *testing.T) {
			file := fmt.Sprintf("- {issuer: %q, audience: firn, users: [{user: u, %s}], %s}", c.issuer, c.entry, c.more)
			wantWarning(t, must(Check(issuerstest.File(t, file))), c.want)
		})
	}
}
