//go:build integration

package issuers

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/issuers/issuerstest"
)

func TestUnsafeFiles(t *testing.T) {
	t.Parallel()
	const (
		github = "https://token.actions.githubusercontent.com"
		okta   = "https://acme.okta.com/oauth2/default"
		other  = "https://login.example"
	)
	for _, c := range []struct{ issuer, more, entry, want string }{
		{github, "", "", "any repository"},
		{github, "", "when: {/sub: 'repo:acme/shop:*'}", "no wildcards"},
		{"https://a.hcp.westeurope.azmk8s.io", "", "", "any pod"},
		{github, "", "when: {/ref: refs/heads/main, /environment: production, /actor: ann}", "such as /repository_id"},
		{github, "", "when: {/ref: refs/heads/main, /repository_id: 7}", ""},
		{github, "", "allow-anyone: true", ""},
		{github, "", "allow-anyone: false", "any repository"},
		{github + "/acme", "", "", "any repository"},
		{github + "/acme", "", "when: {/enterprise: acme}", ""},
		{github, "", "when: {/sub: 'environment:production'}", "any repository"},
		{github, "", "when: {/sub: 'job_workflow_ref:acme/ci/a.yml@main'}", "any repository"},
		{github, "", "when: {/sub: 'repo:acme/shop:environment:production'}", ""},
		{github, "", "when: {/repository_id: 7}, user: u}, {when: {/ref: main}", "any repository"},
		{"https://agent.buildkite.com", "", "when: {/pipeline_slug: deploy}", "any Buildkite"},
		{"https://app.terraform.io", "", "when: {/terraform_workspace_name: prod}", "any HCP Terraform"},
		{"https://gitlab.com", "", "when: {/ref: main}", "GitLab"},
		{"https://gitlab.com", "", "when: {/sub: 'ref_type:branch:ref:main'}", "GitLab"},
		{"https://gitlab.com", "", "when: {/sub: ['project_path:acme/shop:ref_type:branch:ref:main', '1234']}", ""},
		{"https://appleid.apple.com", "", "", "any account"},
		{"https://www.linkedin.com/oauth", "", "when: {/email_verified: true}", "any account"},
		{"https://slack.com", "", "", "any Slack workspace"},
		{"https://slack.com", "", "when: {'/https:~1~1slack.com~1team_id': T1}", ""},
		{"https://api.pulumi.com/oidc", "", "when: {/stack: prod}", "any Pulumi"},
		{"https://api.pulumi.com/oidc/v2", "", "", "any Pulumi"},
		{"https://api.pulumi.com/oidc", "", "when: {/org: acme}", ""},
		{"https://oidc.vercel.com", "", "when: {/environment: production}", "any Vercel team"},
		{"https://oidc.vercel.com/acme", "", "", ""},
		{"https://oidc.codefresh.io", "", "", "any Codefresh"},
		{"https://login.app.env0.com/", "", "", "any env zero"},
		{"https://oidc.modal.com", "", "when: {/app_name: shop}", "any Modal"},
		{google, "", "when: {/email_verified: true}", "any Google account"},
		{google, "", "when: {/hd: example.com}", ""},
		{"https://kubernetes.default.svc.cluster.local", "", "", "any pod"},
		{other, "keys: 'https://api.example/openid/v1/jwks'", "when: {/kubernetes.io/serviceaccount/name: a}", "any pod"},
		{entraV2, "", "when: {/roles: dba}", "any Entra tenant"},
		{entraV1, "", "tenant: /tid", "any Entra tenant"},
		{entraV2, "", "when: {/tid: [" + acme + ", " + globex + "]}", ""},
		{entraV2, "", "when: {/tid: [" + acme + ", " + personalAccounts + "]}", "any Entra tenant"},
		{withTenant(entraV2, personalAccounts), "", "", "any personal Microsoft account"},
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
		file := fmt.Sprintf("- {issuer: %q, audience: firn, users: [{%s}], %s}", c.issuer, strings.TrimPrefix(c.entry+", user: u", ", "), c.more)
		if _, err := Check(issuerstest.File(t, file)); (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s: got %v, want %q", file, err, c.want)
		}
	}
}

func TestUnsafeTokens(t *testing.T) {
	t.Parallel()
	p := issuerstest.Start(t)
	file := p.Entry("[{when: {/roles: dba}, user: dba}, {user: u}]")
	with := func(setting string) string { return strings.Replace(file, "{user: u", "{user: u, "+setting, 1) }
	for _, c := range []struct {
		claims         claims
		want, repaired string
	}{
		{claims{"sub": "ada@example.com", "uid": "00u1"}, "set subject: /uid", with("subject: /uid")},
		{claims{"sub": "saml|ada@example.com"}, "a claim with an opaque id", with("allow-email: true")},
		{claims{"cnf": claims{"jkt": "x"}}, "bound-tokens: accept", file + "  bound-tokens: accept"},
		{claims{"_claim_names": overage}, "groups-as-roles: false", file + "  groups-as-roles: false"},
		{claims{"kubernetes.io": claims{"namespace": "a"}}, "any pod", with("when: {/kubernetes.io/namespace: a}")},
		{claims{"repository_owner": "a"}, "any repository", with("allow-anyone: true")},
	} {
		s := trust(t, c.repaired)
		token := s.present(p.Token(time.Hour, c.claims))
		must(token.Check(s.now()))
		if err := s.rewrite(with("subject: /email")); err == nil {
			t.Error("an unsafe file was loaded")
		}
		must(token.Check(s.now()))
		if err := s.rewrite(file); err != nil {
			t.Fatal(err)
		}
		s.want(token, firn.ErrUnauthenticated, c.want)
	}
}
