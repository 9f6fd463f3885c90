//go:build integration

package console_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/firndb/firn"
)

// endToken leaves the cookies as they are when the token has ended.
func (c company) endToken() {
	c.setCookie("firn_token", c.provider.Token(-time.Second, nil))
	c.setCookie("firn_fresh", "")
}

// wantVisits counts how often a step goes to the provider.
func (c company) wantVisits(want int64, step func()) {
	c.Helper()
	before := c.login.Visits.Load()
	step()
	if got := c.login.Visits.Load() - before; got != want {
		c.Errorf("the provider was visited %d times, want %d", got, want)
	}
}

func (c company) update(address string) reply {
	return c.send("GET", address, nil, map[string]string{"X-Requested-With": "fetch"})
}

func testReturn(c company) {
	c.signIn()
	for _, address := range []string{orderPage, "", "?a=1"} {
		c.endToken()
		c.wantVisits(1, func() { c.open(address).isAt(c.base + address) })
	}

	c.endToken()
	first, second := c.get(orderPage), c.get("streams")
	c.settle(second).isAt(c.base + "streams")
	c.settle(first).isAt(c.base + orderPage)

	// The browser did not come back from the provider.
	c.endToken()
	c.get(orderPage).is(http.StatusSeeOther)
	stuck := url.Values{"issuer": {c.provider.URL}, "renewal": {fmt.Sprint(time.Now().Add(-time.Minute).UnixMilli())}}
	c.wantPart(c.cookie("firn_provider"), "&renewal=")
	c.setCookie("firn_provider", stuck.Encode())
	c.wantVisits(0, func() { c.open(orderPage).has("expired", "Sign in with Acme", "token of your Firn user") })
}

func (c company) wantPart(text, part string) {
	c.Helper()
	if !strings.Contains(text, part) {
		c.Errorf("%.2000s lacks %s", text, part)
	}
}

// testNoLoop has a node refuse the token that another one has just accepted.
func testNoLoop(c company) {
	c.signIn()
	c.setCookie("firn_token", c.provider.Token(-time.Second, nil))
	c.wantVisits(0, func() { c.open(orderPage).is(http.StatusForbidden).has("the token expired", "Sign in with Acme") })
	update := c.update(orderPage).has("the token expired")
	update.check(!strings.Contains(update.html, "data-may-renew"), "no automatic return")
}

func testEndedUpdates(c company) {
	c.signIn()
	c.endToken()
	c.wantVisits(0, func() { c.wantPart(c.update("").is(http.StatusForbidden).has("out of date").html, "data-may-renew") })

	// The token ends while the page waits for events. The answer names the viewer only if the token was
	// valid at first, which on a busy machine can take a longer one.
	head := c.admin.write("order-2", "{}")
	for life := 2 * time.Second; life <= 16*time.Second; life *= 2 {
		c.setCookie("firn_token", c.provider.Token(life, nil))
		ended := c.update(fmt.Sprint("live?await=", head+1)).is(http.StatusForbidden)
		c.wantPart(ended.html, "data-may-renew")
		if strings.Contains(ended.html, `data-actor="staff::ann"`) {
			return
		}
	}
	c.Error("no token was valid when the page began to wait")
}

func testEndedForms(c company) {
	form := url.Values{"stream": {"typed-1"}, "type": {"Noted"}, "expect": {"none"}, "id": {firn.NewID().String()}, "plan": {"seen"}, "data": {"{\r\n\"a\": \"<b>&amp;\"}"}}
	c.signIn()
	c.endToken()
	var kept reply
	for _, address := range []string{"editor?kind=folds", "erase", "schedule", "parked", "check", "append"} {
		kept = c.post(address, form).is(http.StatusForbidden).has("Send the form again")
		kept.check(kept.hiddenFields().Encode() == form.Encode() && kept.Header.Get("Refresh") == "", "the form, which waits")
		c.wantPart(kept.html, `action="`+address+`"`)
	}
	c.post("append", kept.hiddenFields()).has("Send the form again") // too early
	c.settle(c.visit(kept.link("Sign in with Acme"))).has("Close this tab")
	c.get("stream?name=typed-1").is(http.StatusNotFound)
	c.settle(c.post("append", kept.hiddenFields())).has("<b>&amp;")

	c.post("sign-out", nil)
	c.post("append", form).has("signed out", "Send the form again")
}

func testLongAddress(c company) {
	address := link("sql", "q", "SELECT 1 -- "+strings.Repeat("long ", 1000))
	c.settle(c.visit(c.open(address).has("continue here").link("Sign in with Acme"))).has("Close this tab")
	c.endToken()
	kept := c.open(address)
	c.settle(c.visit(kept.link("Sign in with Acme")))
	c.open(kept.link("Continue")).isAt(c.base + address)
}

func testSignOutEndsReturn(c company) {
	c.signIn()
	c.endToken()
	c.wantVisits(0, func() { c.settle(c.post("sign-out", nil)).has("Sign in with Acme").lacks("expired") })

	// A callback that was already on its way sets its cookies after the sign-out.
	c.signIn()
	late := c.jar.Cookies(c.baseURL())
	c.settle(c.post("sign-out", nil))
	c.jar.SetCookies(c.baseURL(), late)
	c.get("streams").leadsTo("sign-in?next=streams")
	c.get("streams").leadsTo("sign-in?next=streams")

	// A token of Firn's ends the return too.
	c.signIn()
	c.settle(c.post("sign-in", url.Values{"token": {c.admin.token}})).has("boss")
	c.setCookie("firn_token", "firn_rotated")
	c.get("streams").leadsTo("sign-in?next=streams")
}
