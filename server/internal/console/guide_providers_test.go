//go:build integration

package console_test

import (
	"slices"
	"strings"

	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/internal/issuers/issuerstest"
	"github.com/firndb/firn/server/wire"
)

func testOkta(n guideNode) {
	const actor, service = "dba::" + issuerstest.OktaUser, "0oa1checkout"
	okta := issuerstest.StartOkta(n.T, n.base)
	entry := withKey(n.entry("Okta", "ORG", "acme", "SERVER_ID", "aus1firn", "SERVICE_CLIENT_ID", service), "discovery", okta.Discovery)
	n.load(entry)
	dba, other := claims{"groups": []string{"Everyone", "dba"}}, claims{"groups": []string{"Everyone"}}
	n.admits(okta.Person(dba), actor)
	n.admits(okta.Service(service, nil), "checkout::"+service)
	n.refuses(okta.Person(other), noEntry)
	n.refuses(okta.Service("0oa1other", nil), noEntry)
	n.refuses(okta.IDToken(dba), "audience")
	n.refuses(okta.Service(service, claims{"cnf": claims{"jkt": "thumbprint"}}), "bound")
	n.refuses(okta.Person(dba.With(claims{"events": claims{"http://schemas.openid.net/event/backchannel-logout": claims{}}})), "logout")
	n.consoleAdmits(okta.Login, dba, actor)
	n.consoleRefuses(okta.Login, other, noEntry)
	n.hasNoWarning()

	n.refusesEntry(strings.Replace(entry, ", subject: /uid", "", 1), "/uid")
}

func testCognito(n guideNode) {
	const actor, service = "dba::" + issuerstest.CognitoUser, "4checkout"
	pool := issuerstest.StartCognito(n.T, n.base)
	entry := n.entry("Amazon Cognito", "REGION", "eu-west-1", "POOL_ID", "eu-west-1_shop", "SERVICE_CLIENT_ID", service)
	entry = withKey(entry, "discovery", pool.Discovery)
	n.load(entry)
	dba := claims{"cognito:groups": []string{"dba"}}
	n.admits(pool.Person(dba), actor)
	n.admits(pool.Service(service), "checkout::"+service)
	n.refuses(pool.Person(nil), noEntry)
	n.refuses(pool.Person(dba.With(claims{"client_id": "5other"})), "5other")
	n.refuses(pool.Service("5other"), "5other")
	n.refuses(pool.IDToken(dba), "client_id")
	n.consoleAdmits(pool.Login, dba, actor)
	n.consoleRefuses(pool.Login, nil, noEntry)
	n.hasNoWarning()

	n.load(withKey(entry, "audience-claim", ""))
	n.refuses(pool.Person(dba), "audience-claim")
}

func testGoogle(n guideNode) {
	const actor, service = "dba::" + issuerstest.GoogleUser, "100000000000000000001"
	google := issuerstest.StartGoogle(n.T, n.base)
	entry := withKey(n.entry("Google", "SERVICE_ACCOUNT_ID", service), "discovery", google.Discovery)
	n.load(entry)
	for _, person := range []claims{nil, {"iss": "accounts.google.com"}} {
		n.admits(google.Person(person), actor)
		n.consoleAdmits(google.Login, person, actor)
	}
	// A private account can have an address of the company, but has no hd.
	for _, person := range []claims{{"hd": nil}, {"email": "bob@acme.example"}} {
		n.refuses(google.Person(person), noEntry)
		n.consoleRefuses(google.Login, person, noEntry)
	}
	n.admits(google.Service(service, "https://firn.example"), "checkout::"+service)
	n.refuses(google.Service(service, "https://other.example"), "audience")
	n.refuses(google.Service("100000000000000000002", issuerstest.Client), noEntry)
	n.hasNoWarning()

	n.load(strings.Replace(entry, "    token: id\n", "", 1))
	n.admits(google.Person(nil), actor)
	n.consoleRefuses(google.Login, nil, "token: id")
	n.refusesEntry(withKey(entry, "users", "[{when: {/email_verified: true, /azp: "+issuerstest.Client+"}, user: dba}]"), "/hd")
}

func testGitHub(n guideNode) {
	github := issuerstest.StartGitHub(n.T)
	entry := withKey(n.entry("GitHub Actions", "REPOSITORY_ID", "74"), "discovery", github.Discovery)
	n.load(entry)
	forFirn := claims{"aud": "https://firn.example"}
	n.admits(github.Workflow("acme/shop.io", "74", forFirn), "ci::repo:acme@65%2Fshop.io@74:ref:refs%2Fheads%2Fmain")
	n.refuses(github.Workflow("acme/shop.io", "74", nil), "audience")
	n.refuses(github.Workflow("acme/shop.io", "74", forFirn.With(claims{"ref": "refs/heads/draft"})), noEntry)
	n.refuses(github.Workflow("acme/shop.io", "74", forFirn.With(claims{"event_name": "pull_request_target"})), noEntry)
	n.refuses(github.Workflow("acme/shop.io", "75", forFirn), noEntry)
	n.refuses(github.Workflow("stranger/any", "76", forFirn), noEntry)
	n.hasNoWarning()

	n.refusesEntry(withKey(entry, "users", "[{user: ci}]"), "/repository")
	n.refusesEntry(withKey(entry, "users", "[{when: {/ref: refs/heads/main, /environment: live, /actor: ann, /job_workflow_ref: x}, user: ci}]"), "/repository")
}

// testKubernetes runs against the mock, and against a real API server.
func testKubernetes(n guideNode, k *issuerstest.Kubernetes) {
	const actor = "checkout::system:serviceaccount:shop:checkout"
	n.writeFile("ca.crt", k.CA)
	n.writeFile("keys.json", k.Keys)
	n.writeFile("token", k.Token("firn", "nodes", issuerstest.KubernetesIssuer))
	inside := n.entry("Kubernetes", "https://kubernetes.default.svc/", k.URL+"/", "/var/run/secrets/kubernetes.io/serviceaccount/", "")
	anonymous := withKey(inside, "token-file", "")
	outside := withKey(withKey(anonymous, "ca", ""), "keys", "keys.json")
	discovered := withKey(withKey(inside, "keys", ""), "discovery", k.URL+"/.well-known/openid-configuration")
	for _, entry := range []string{inside, outside, discovered} {
		n.load(entry)
		n.admits(k.Token("shop", "checkout", "firn"), actor)
		n.admits(k.Token("pipelines", "deploy", "firn"), "ci::system:serviceaccount:pipelines:deploy")
		n.refuses(k.Token("shop", "checkout", issuerstest.KubernetesIssuer), "audience")
		n.refuses(k.Token("shop", "other", "firn"), noEntry)
		n.refuses(k.Token("other", "checkout", "firn"), noEntry)
		n.hasNoWarning()
	}
	n.refusesEntry(withKey(inside, "users", "[{when: {/kubernetes.io/serviceaccount/name: checkout}, user: checkout}]"), "/sub")

	n.load(anonymous)
	testenv.Await(n.T, "the advice to set token-file", func() bool {
		status, err := n.db.Status(n.Context(), n.cluster.Address(0))
		n.must(nil, err)
		return slices.ContainsFunc(status.Tasks, func(task wire.TaskStatus) bool { return strings.Contains(task.LastError, "set token-file") })
	})
}
