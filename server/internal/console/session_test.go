//go:build integration

package console_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/firndb/firn"
)

func testSignIn(u user) {
	token := u.token
	for _, u.token = range []string{"firn_unknown", ""} {
		u.get("stream?name=a").leadsTo("sign-in?next=stream%3Fname%3Da")
	}
	refused := u.post("sign-in", url.Values{"token": {"firn_unknown"}}).is(http.StatusForbidden)
	refused.check(len(refused.Cookies()) == 0, "no cookie")
	refused.check(strings.HasPrefix(refused.Header.Get("Content-Security-Policy"), "default-src 'none'; script-src 'self';"), "a strict policy")

	for next, want := range map[string]string{"stream?name=a": "stream?name=a", "//other.invalid": "./", "https:other.invalid": "./", "../metrics": "./"} {
		r := u.post("sign-in", url.Values{"token": {token + "\n"}, "next": {next}}).leadsTo(want)
		r.check(r.Header.Get("Set-Cookie") == "firn_token="+token+"; HttpOnly; SameSite=Strict", "a strict cookie")
	}
	proxied := u.send("POST", "sign-in", url.Values{"token": {token}}, map[string]string{"Origin": "https://proxy.invalid", "Sec-Fetch-Site": "same-origin"})
	proxied.check(strings.Contains(proxied.Header.Get("Set-Cookie"), "; Secure"), "a secure cookie")

	u.base, u.token = strings.TrimSuffix(u.base, "console/"), token
	u.get("").leadsTo("console/")
	u.get("console").leadsTo("console/")
	u.get("v1/events").is(http.StatusUnauthorized) // the cookie opens only the console
}

func testRights(u user) {
	u.park("team", 1)
	secret := u.write("payroll-1", `{"pay":1}`)
	allow := func(name string, rules ...firn.Rule) user { return u.addUser(name, firn.UserChange{Allow: &rules}) }
	read := firn.Rule{Rights: firn.RightRead, Prefix: "team-"}

	reader := allow("reader", read)
	for _, address := range []string{"", "streams", "streams?order=name", "live", "groups", "definitions", "stream?name=team-0"} {
		reader.get(address).is(http.StatusOK).has("read-only").lacks("payroll").lacks("cannot be shown")
	}
	reader.get("live").follow("Noted").has("Data as stored")
	reader.get("stream?name=payroll-1").is(http.StatusForbidden)
	reader.get("search?budget=5s&q=payroll-1").has("Nothing matches")
	reader.get(eventPage(secret)).is(http.StatusNotFound)
	reader.get(fmt.Sprint("payload?position=", secret)).is(http.StatusNotFound)

	excepted := u.addUser("excepted", firn.UserChange{Role: firn.RoleWrite, Deny: &[]firn.Rule{{Rights: firn.RightRead, Prefix: "payroll-"}}})
	excepted.get("search?budget=5s&q=payroll-1").has("Nothing matches")
	excepted.get(eventPage(secret)).is(http.StatusNotFound)

	for _, other := range []user{reader, allow("neighbour", read, firn.Rule{Rights: firn.RightConsume, Prefix: "other-"})} {
		other.get("group?name=team").has("declined").lacks("Drop")
		other.get(dropAll("team")).submit().is(http.StatusForbidden)
	}
	u.wantParked("team", 1)
	allow("worker", firn.Rule{Rights: firn.RightConsume, Prefix: "team-"}).get("group?name=team").has("Drop all")
	deployer := allow("deployer", firn.Rule{Rights: firn.RightDefine}).get("").lacks("cannot be shown")
	deployer.follow("Groups").has("team", "progress hidden").lacks("1 parked").lacks("caught up")
	groups := deployer.follow("Groups").has("category team")
	groups.check(!strings.Contains(groups.html, `href="stream`), "no links to streams")
	deployer.follow("Definitions").is(http.StatusOK)
	allow("appender", firn.Rule{Rights: firn.RightAppend}).get("").follow("Definitions").is(http.StatusOK)
	allow("planner", read, firn.Rule{Rights: firn.RightDefine}).get("").follow("Schedules").is(http.StatusOK)
	allow("monitor", firn.Rule{Rights: firn.RightMetrics}).get("").has("Append latency").lacks("Live").lacks("Latest events")
}

func testOtherOrigins(u user) {
	u.park("origin", 1)
	for _, header := range []map[string]string{{"Sec-Fetch-Site": "cross-site"}, {"Sec-Fetch-Site": "same-site"}, {"Origin": "http://127.0.0.1:1"}} {
		u.send("POST", "parked", u.get(dropAll("origin")).hiddenFields(), header).is(http.StatusForbidden)
		u.send("POST", "sign-in", url.Values{"token": {u.token}}, header).is(http.StatusForbidden)
		for _, address := range []string{"append", "schedule", "editor"} {
			u.send("POST", address, nil, header).is(http.StatusForbidden)
		}
		u.send("POST", "sign-out", nil, header).is(http.StatusForbidden)
	}
	u.wantParked("origin", 1)
}
