//go:build integration

package console_test

import (
	"fmt"
	"strings"

	"github.com/firndb/firn/server/internal/issuers/issuerstest"
)

const (
	secondTenant  = "7e000000-0000-4000-8000-00000000000b"
	foreignTenant = "7e000000-0000-4000-8000-00000000000f"
	entraDBA      = "dba::" + issuerstest.EntraObject
)

func (n guideNode) startEntra(o issuerstest.EntraOptions) (_ *issuerstest.Entra, entry string) {
	heading := "Microsoft Entra ID"
	if o.Multitenant {
		heading = "Several Entra tenants"
	}
	e := issuerstest.StartEntra(n.T, n.base, o)
	entry = n.entry(heading, "SECOND_TENANT_ID", secondTenant, "TENANT_ID", issuerstest.EntraTenant, "API_CLIENT_ID", issuerstest.EntraAPI,
		"https://sts.windows.net", e.V1, "https://login.microsoftonline.com", e.V2)
	if !o.LoopbackNames {
		entry = withKey(entry, "discovery", e.Discovery)
	}
	return e, entry
}

func (n guideNode) forEachEntra(multitenant bool, test func(guideNode, *issuerstest.Entra)) {
	for _, o := range []issuerstest.EntraOptions{{Version: 1}, {Version: 2}, {Version: 1, LoopbackNames: true}, {Version: 2, LoopbackNames: true}} {
		o.Multitenant = multitenant
		n.run(fmt.Sprintf("v%d loopback names %t", o.Version, o.LoopbackNames), func(n guideNode) {
			e, entry := n.startEntra(o)
			n.load(entry)
			test(n, e)
			n.hasNoWarning()
		})
	}
}

func appRole(name string) claims { return claims{"roles": []string{name}} }

func entraGroups(n int) claims { return claims{"groups": issuerstest.EntraGroups(n)} }

func testEntra(n guideNode) {
	n.forEachEntra(false, func(n guideNode, e *issuerstest.Entra) {
		dba := appRole("dba")
		n.refuses(e.IDToken(dba), "audience")
		for _, person := range []claims{dba, dba.With(entraGroups(200)), dba.With(entraGroups(201))} {
			n.admits(e.Person(person), entraDBA)
			n.consoleAdmits(e.Login, person, entraDBA)
		}
		n.admits(e.Service(appRole("checkout")), "checkout::"+issuerstest.EntraObject)
		n.refuses(e.Service(nil), noEntry)
		n.refuses(e.Service(dba), noEntry)
		n.refuses(e.IDToken(dba.With(claims{"aud": issuerstest.EntraAPI})), noEntry)
		n.consoleRefuses(e.Login, nil, noEntry)

		stranger := dba.With(claims{"tid": foreignTenant})
		n.refuses(e.Person(stranger), "issuer")
		n.consoleRefuses(e.Login, stranger, "ID token")
	})
}

func testEntraTenants(n guideNode) {
	n.forEachEntra(true, func(n guideNode, e *issuerstest.Entra) {
		clerk := appRole("clerk")
		n.refuses(e.IDToken(clerk), "audience")
		for _, tenant := range []string{issuerstest.EntraTenant, secondTenant} {
			person, actor := clerk.With(claims{"tid": tenant}), "customer:"+tenant+":"+issuerstest.EntraObject
			n.admits(e.Person(person), actor)
			n.consoleAdmits(e.Login, person, actor)
		}
		stranger := clerk.With(claims{"tid": foreignTenant})
		n.refuses(e.Person(stranger), noEntry)
		n.consoleRefuses(e.Login, stranger, noEntry)
		for _, wrong := range []claims{{"iss": e.Issuer(foreignTenant)}, {"iss": e.Issuer("{tenantid}")}, {"tid": "{tenantid}"}, {"tid": "common"}, {"tid": nil}} {
			n.refuses(e.Person(clerk.With(wrong)), "issuer")
		}
	})
}

// testEntraOverage has contractors in a group, and gives everybody else more permissions.
func testEntraOverage(n guideNode) {
	const contractor = "contractor::" + issuerstest.EntraObject
	e, entry := n.startEntra(issuerstest.EntraOptions{Version: 2})
	users := "[{when: {/groups: " + issuerstest.EntraGroups(1)[0] + "}, user: contractor, subject: /oid}, {when: {/scp: access}, user: dba, subject: /oid}]"
	n.load(withKey(entry, "users", users))
	n.admits(e.Person(nil), entraDBA)
	n.admits(e.Person(entraGroups(200)), contractor)
	n.consoleAdmits(e.Login, entraGroups(200), contractor)
	n.refuses(e.Person(entraGroups(201)), "app roles")
	n.refuses(e.Person(claims{"hasgroups": true}), "app roles")
	n.consoleRefuses(e.Login, entraGroups(201), "app roles")

	// With emit_as_roles the groups are in roles. Entra does not document which claim an overage then names.
	n.load(withKey(entry, "users", strings.Replace(users, "/groups", "/roles", 1)))
	n.admits(e.Person(claims{"roles": issuerstest.EntraGroups(200)}), contractor)
	n.refuses(e.Person(entraGroups(201)), "roles")
	n.refuses(e.Person(claims{"_claim_names": claims{"roles": "src1"}}), "roles")
}

func testEntraMistakes(n guideNode) {
	for _, o := range []issuerstest.EntraOptions{{Version: 1}, {Version: 2}, {Version: 1, Multitenant: true}, {Version: 2, Multitenant: true}} {
		e, entry := n.startEntra(o)
		n.load(strings.Replace(entry, `, "api://`+issuerstest.EntraAPI+`/access"`, "", 1))
		n.refuses(e.PersonWithPersonalKey(claims{"roles": []string{"dba", "clerk"}}), "key")
		n.consoleRefuses(e.Login, appRole("dba"), "request a scope")
	}

	_, entry := n.startEntra(issuerstest.EntraOptions{Version: 2})
	n.warnsOf(withKey(withKey(entry, "audience", issuerstest.Client), "users", "[{when: {/roles: dba}, user: dba}]"), "ID token")
	n.refusesEntry(strings.ReplaceAll(entry, "/oid", "/preferred_username"), "/oid")

	_, entry = n.startEntra(issuerstest.EntraOptions{Version: 2, Multitenant: true})
	n.refusesEntry(withKey(entry, "users", "[{when: {/scp: access, /roles: dba}, user: dba}]"), "/tid")
}
