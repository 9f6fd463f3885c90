//go:build integration

package console_test

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/internal/issuers/issuerstest"
	"github.com/firndb/firn/server/servertest"
)

// company is three nodes behind a proxy with a prefix, which takes another node for each request.
type company struct {
	browser
	cluster  *servertest.Cluster
	provider *issuerstest.Provider
	login    *issuerstest.Login
	admin    user
}

func TestProvider(t *testing.T) {
	t.Parallel()
	c := startCompany(t)
	for name, test := range map[string]func(company){
		"flow": testFlow, "two tabs": testTwoTabs, "next": testNext, "refusals": testRefusals, "callback": testCallback,
		"unreachable": testUnreachable, "return": testReturn, "no loop": testNoLoop, "updates": testEndedUpdates,
		"forms": testEndedForms, "long address": testLongAddress, "sign out": testSignOutEndsReturn, "abandoned": testAbandonedAttempts,
		"other actor": testEndedFormOfOtherActor, "cancelled": testCancelledAttempts, "other account": testOtherAccount,
		"large tokens": testLargeTokens,
	} {
		t.Run(name, func(t *testing.T) { // not in parallel: they tell the provider what to do
			c := c
			c.admin.T = t
			c.browser = newBrowser(c.admin)
			c.login.Set(issuerstest.Outcome{})
			test(c)
		})
	}
}

func startCompany(t *testing.T) company {
	c := company{provider: issuerstest.Start(t)}
	var requests atomic.Int64
	forward := testenv.BufferRequests(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(&url.URL{Scheme: "http", Host: c.cluster.HTTP(int(requests.Add(1) % 3))})
	}})
	proxy := httptest.NewUnstartedServer(http.StripPrefix("/tools", forward))
	t.Cleanup(proxy.Close)
	base := "http://" + proxy.Listener.Addr().String() + "/tools/console/"
	c.login = c.provider.ServeLogin(base, "")
	file := issuerstest.File(t, c.provider.Entry("[{when: {/sub: ann}, user: staff}, {when: {/sub: cid}, user: staff}, {when: {/sub: dan}, user: missing}]")+c.login.Entry("name: Acme"))
	token := firn.NewToken()
	c.cluster = servertest.StartWith(t, 3, func(_ int, config *server.Config) {
		config.Issuers, config.AdminToken = file, token
	})
	proxy.Start()
	c.admin = user{T: t, transport: http.DefaultTransport, base: base, db: servertest.Dial(t, c.cluster.Addresses, client.Options{Token: token})}
	c.admin = c.admin.addUser("boss", firn.UserChange{Role: firn.RoleAdmin})
	c.admin.define(firn.UserDefinition, "staff", string((&firn.UserChange{Role: firn.RoleWrite}).Source()))
	c.admin.write("order-1", `{"total":1}`)
	return c
}

const orderPage = "stream?name=order-1"

// begin returns the provider's answer to a sign-in that should end at a page.
func (c company) begin(next string) reply {
	c.Helper()
	atProvider, _ := c.step(c.visit(c.open(link("sign-in", "next", next)).link("Sign in with Acme")))
	return atProvider
}

func link(page, name, value string) string { return page + "?" + url.Values{name: {value}}.Encode() }

func (c company) signIn() { c.settle(c.begin("./")).isAt(c.base) }

func testFlow(c company) {
	// The visitor has come under another name than the one that the provider knows.
	elsewhere := c.settle(c.visit("http://" + strings.Replace(c.cluster.HTTP(0), "127.0.0.1", "localhost", 1) + "/console/" + orderPage))
	start := c.visit(elsewhere.has("token of your Firn user").link("Sign in with Acme"))
	start.check(strings.HasSuffix(start.Header.Get("Set-Cookie"), "; Max-Age=1800; HttpOnly; SameSite=Lax"), "a lax cookie")
	atProvider, _ := c.step(start)
	callback, _ := c.step(atProvider)
	token := c.cookie("firn_token")
	callback.is(http.StatusOK).check(callback.Header.Values("Set-Cookie")[1] == "firn_token="+token+"; HttpOnly; SameSite=Strict", "a strict cookie")
	callback.check(!strings.Contains(callback.html, token) && len(c.jar.Cookies(c.baseURL())) == 3, "no token on the page, and no attempt left")
	c.settle(callback).isAt(c.base+orderPage).has("staff", "ann", "Sign out")
}

func testLargeTokens(c company) {
	withGroups := func(bytes int) issuerstest.Claims { return issuerstest.Claims{"groups": strings.Repeat("x", bytes)} }
	for _, bytes := range []int{11_200, 3000, 7000, 10} {
		c.login.Set(issuerstest.Outcome{Access: withGroups(bytes)})
		c.settle(c.begin(orderPage)).isAt(c.base + orderPage).has("staff::ann")
	}
	pasted := c.provider.Token(time.Hour, withGroups(11_200))
	c.settle(c.post("sign-in", url.Values{"token": {pasted}})).has("staff::ann")
	for _, cookie := range c.jar.Cookies(c.baseURL()) {
		if size := len(cookie.String()); size > 4096 {
			c.Errorf("browsers drop the cookie %s of %d bytes", cookie.Name, size)
		}
	}
	c.post("sign-out", nil)
	if left := c.jar.Cookies(c.baseURL()); len(left) != 1 || left[0].Name != "firn_ask" {
		c.Errorf("after the sign-out, the browser has %.40v", left)
	}
}

func testTwoTabs(c company) {
	first, second := c.begin(orderPage), c.begin("streams")
	c.settle(first).isAt(c.base + orderPage)
	c.settle(second).isAt(c.base + "streams")
}

func testAbandonedAttempts(c company) {
	for range 50 {
		c.begin("streams")
	}
	if kept := len(c.jar.Cookies(c.baseURL())); kept < 10 || kept > 20 {
		c.Errorf("the browser keeps %d of 50 attempts", kept)
	}
	c.signIn()
}

func testCancelledAttempts(c company) {
	for address, form := range map[string]url.Values{"sign-out": nil, "sign-in": {"token": {c.admin.token}}} {
		first, second := c.begin(orderPage), c.begin("streams")
		c.post(address, form)
		c.settle(first).has("already complete")
		c.settle(second).has("already complete")
	}
}

// testOtherAccount wants the provider to ask who is there only if its session may be the wrong one.
func testOtherAccount(c company) {
	signIn := func(subject, wantPrompt string) reply {
		c.Helper()
		c.login.Set(issuerstest.Outcome{Access: issuerstest.Claims{"sub": subject}})
		atProvider := c.begin(orderPage)
		return c.settle(atProvider.check(atProvider.Request.URL.Query().Get("prompt") == wantPrompt, "prompt="+wantPrompt))
	}
	for _, refused := range []string{"bob", "dan"} {
		signIn(refused, "").is(http.StatusForbidden)
		signIn("ann", "login").isAt(c.base + orderPage)
	}
	c.post("sign-out", nil)
	signIn("cid", "login").has("staff::cid")
	signIn("cid", "")

	// The node refuses the person before the token's end.
	c.setCookie("firn_token", c.provider.Token(time.Hour, issuerstest.Claims{"sub": "dan"}))
	c.open(orderPage).is(http.StatusForbidden)
	signIn("ann", "login")
}

func testNext(c company) {
	for next, want := range map[string]string{"//other.invalid": "", "https://other.invalid": "", "../metrics": "", "./../metrics": "", "?a=1": "?a=1"} {
		start := link("sign-in-with", "issuer", c.provider.URL) + "&next=" + url.QueryEscape(next)
		c.open(start).isAt(c.base + want)
	}
	c.open(link("sign-in-with", "issuer", "https://other.invalid")).is(http.StatusForbidden).has("does not offer that provider")
}

// refusedWith wants the cause, a way to try again, and no secret.
func (c company) refusedWith(r reply, cause string) reply {
	c.Helper()
	r.has(cause).link("Sign in with Acme")
	for _, secret := range []string{"eyJ", "code-", "refresh-", "opaque-"} {
		r.check(!strings.Contains(r.html, secret), "no "+secret)
	}
	return r.check(r.StatusCode >= http.StatusBadRequest && c.cookie("firn_token") == "", "a refusal")
}

func testRefusals(c company) {
	for cause, outcome := range map[string]issuerstest.Outcome{
		"access_denied: <b>No</b>": {Callback: url.Values{"error": {"access_denied"}, "error_description": {"<b>No</b>"}}},
		"access token is opaque":   {Tokens: map[string]any{"access_token": "opaque-1"}},
		`audience is ["account"]`:  {Access: claims{"aud": "account"}},
		`/sub is "bob"`:            {Access: claims{"sub": "bob"}},
		"the limit is 15360":       {Access: claims{"groups": strings.Repeat("x", 12000)}},
		"nonce differs":            {ID: claims{"nonce": "other"}},
	} {
		c.login.Set(outcome)
		refused := c.refusedWith(c.settle(c.begin(orderPage)), cause)
		c.login.Set(issuerstest.Outcome{})
		c.settle(c.visit(refused.link("Sign in with Acme"))).isAt(c.base + orderPage)
		c.post("sign-out", nil)
	}
}

func testCallback(c company) {
	callback := c.begin(orderPage).Header.Get("Location")
	c.refusedWith(c.visit(strings.Replace(callback, "state=", "state=x", 1)), "started in another browser")
	c.refusedWith(newBrowser(c.admin).visit(callback), "started in another browser")
	c.refusedWith(c.get("callback?error=Call+this+number"), "started in another browser").lacks("number")

	attempt := c.jar.Cookies(c.baseURL())[0]
	c.settle(c.visit(callback)).isAt(c.base + orderPage)
	c.post("sign-out", nil)
	c.refusedWith(c.visit(callback), "already complete")
	c.setCookie(attempt.Name, attempt.Value)
	c.refusedWith(c.visit(callback), "invalid_grant")
}

func testUnreachable(c company) {
	atProvider := c.begin(orderPage)
	c.provider.Down.Store(true)
	defer c.provider.Down.Store(false)
	c.refusedWith(c.settle(atProvider), "status 503").is(http.StatusServiceUnavailable)
	c.settle(c.post("sign-in", url.Values{"token": {c.admin.token}})).has("boss")
}
