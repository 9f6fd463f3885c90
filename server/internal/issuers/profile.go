package issuers

import (
	"regexp"
	"strings"

	"github.com/go-jose/go-jose/v4/jwt"
)

// profile is what is known of a provider from its name as an issuer.
type profile struct {
	name     *regexp.Regexp
	keysPath string // also identifies it, under any name; "": none

	opaqueSubject string // the claim to advise instead of an email address; "": /sub
	prompt        string // makes the provider ask for an account; "": login
	chosenEmail   bool   // people can enter any address as theirs

	// Only for a shared issuer, at which strangers can get a token with Firn's audience.
	strangers string
	marker    string   // a claim that shows such an issuer under any name; "": none
	owned     []string // the claims whose values they cannot choose; a refusal advises the first

	ownedSubject *regexp.Regexp // the values of /sub that they cannot choose; nil: all
}

const (
	entraHosts       = `^https://(login\.microsoftonline\.(com|us)|login\.partner\.microsoftonline\.cn|sts\.windows\.net|sts\.chinacloudapi\.cn)/`
	personalAccounts = "9188040d-6c67-4c5b-b112-36a304b66dad" // the Entra tenant that anybody can join
)

var (
	entraName = regexp.MustCompile(entraHosts)

	// Under a company's own domain, only the path of an authorization server shows Okta.
	oktaName = regexp.MustCompile(`^https://[^/]+\.okta(preview|-emea|-gov)?\.com(/|$)|/oauth2/(default|aus[[:alnum:]]{17})$`)
)

// profiles are searched in order.
var profiles = []profile{
	{
		// A tenant's own admins assign app roles and name groups, so these prove nothing.
		name: regexp.MustCompile(regexp.QuoteMeta(tenantPlaceholder)), opaqueSubject: "/oid",
		strangers: "accounts of any Entra tenant", owned: []string{"/tid", "/iss", "/oid", "/sub"},
	},
	{
		name: regexp.MustCompile(entraHosts + personalAccounts), opaqueSubject: "/oid",
		strangers: "any personal Microsoft account", owned: []string{"/oid", "/sub"},
	},
	{name: entraName, opaqueSubject: "/oid"},
	{name: oktaName, opaqueSubject: "/uid"},
	{name: regexp.MustCompile(`^https://(issuer-)?cognito-idp\.`), chosenEmail: true},
	{
		name: regexp.MustCompile(`^(https://)?accounts\.google\.com$`), prompt: "select_account", chosenEmail: true,
		strangers: "any Google account",
		owned:     []string{"/hd", "/sub", "/email", "/google/compute_engine/project_id", "/google/compute_engine/project_number"},
	},
	{
		// Not job_workflow_ref, since anybody can call a public workflow. Not actor, since a person's
		// comment can start a stranger's workflow. A repository chooses which claims its subject has.
		name:         regexp.MustCompile(`^https://token\.actions\.(githubusercontent|[^/]+\.ghe)\.com(/|$)|/_services/token$`),
		ownedSubject: regexp.MustCompile(`(^|:)(repo|repository(_owner)?(_id)?|enterprise(_id)?|workflow_ref):`),
		strangers:    "workflows of any repository", marker: "/repository_owner",
		owned: []string{"/repository_id", "/repository_owner_id", "/repository", "/repository_owner", "/enterprise_id", "/enterprise", "/workflow_ref", "/sub"},
	},
	{
		name:         regexp.MustCompile(`^https://gitlab\.com$`),
		ownedSubject: regexp.MustCompile(`^[[:xdigit:]]+$|^(\w+_)?(project|namespace)_(path|id):`), // an account's id, or a pipeline
		strangers:    "any account or pipeline on GitLab.com", chosenEmail: true,
		owned: []string{"/project_id", "/namespace_id", "/project_path", "/namespace_path", "/groups_direct", "/email", "/sub"},
	},
	shared(`agent\.buildkite\.com`, "pipelines of any Buildkite organization", "/organization_slug", "/organization_id", "/pipeline_id", "/cluster_id"),
	shared(`app\.(eu\.)?terraform\.io`, "runs of any HCP Terraform organization",
		"/terraform_organization_id", "/terraform_organization_name", "/terraform_project_id", "/terraform_workspace_id", "/terraform_full_workspace"),
	shared(`api\.pulumi\.com/oidc(/v2)?`, "any Pulumi organization", "/org", "/stackId", "/https:~1~1pulumi.com~1org", "/https:~1~1pulumi.com~1org_id"),
	shared(`oidc\.vercel\.com`, "deployments of any Vercel team", "/owner_id", "/owner", "/project_id"), // with a path, it is a team's own
	shared(`oidc\.codefresh\.io`, "pipelines of any Codefresh account", "/account_id", "/account_name", "/pipeline_id"),
	shared(`login\.app\.env0\.com`, "any env zero organization", "/organizationId", "/projectId", "/environmentId"),
	shared(`oidc\.modal\.com`, "functions of any Modal workspace", "/workspace_id", "/environment_id", "/app_id"),
	shared(`slack\.com`, "members of any Slack workspace", "/https:~1~1slack.com~1team_id", "/https:~1~1slack.com~1user_id"),
	shared(`appleid\.apple\.com|www\.facebook\.com|www\.linkedin\.com(/oauth)?`, "any account of that public service", "/email"),
	{
		name:      regexp.MustCompile(`^https://(kubernetes\.default\b|oidc\.eks\.|container\.googleapis\.com/|[^/]*\.(prod-aks\.azure\.com|azmk8s\.io)\b)`),
		keysPath:  "/openid/v1/jwks",
		strangers: "any pod of the cluster", marker: "/kubernetes.io",
		owned: []string{"/sub", "/kubernetes.io/namespace", "/kubernetes.io/serviceaccount/uid"},
	},
}

// shared returns the profile of an issuer whose every subject has an owner. address lacks the scheme.
func shared(address, strangers string, owned ...string) profile {
	return profile{name: regexp.MustCompile(`^https://(` + address + `)/?$`), strangers: strangers, owned: append(owned, "/sub")}
}

// profile returns the zero profile for an unknown provider.
func (s *source) profile() profile {
	for _, p := range profiles {
		hasItsKeys := p.keysPath != "" && strings.HasSuffix(s.keys, p.keysPath)
		if hasItsKeys || p.name.MatchString(s.name) {
			return p
		}
	}
	return profile{}
}

// providersOwnTokenRemedy is for a token that only the provider's own API can verify, and else "".
func providersOwnTokenRemedy(c *jwt.Claims) string {
	switch {
	case overlap(c.Audience, []string{"00000003-0000-0000-c000-000000000000", "https://graph.microsoft.com"}):
		return "this token is for Microsoft Graph, so request a scope of Firn's app registration, such as api://ID/.default"
	case c.Audience.Contains(c.Issuer) && oktaName.MatchString(c.Issuer) && !strings.Contains(c.Issuer, "/oauth2/"):
		return "this token is for Okta's own API, so use a custom authorization server, such as /oauth2/default, or for the console set token: id"
	}
	return ""
}

// unknownIssuerRemedy depends only on the token, so that it tells nothing about the file.
func unknownIssuerRemedy(c *jwt.Claims) string {
	if remedy := providersOwnTokenRemedy(c); remedy != "" {
		return remedy
	}
	if strings.HasPrefix(c.Issuer, entraV1Prefix) {
		return "it is an Entra token of version 1, so set requestedAccessTokenVersion to 2 in Firn's app registration, or list this name under issuer too"
	}
	return "the name must match exactly, even a final slash. The node logs its issuers when it reads that file"
}
