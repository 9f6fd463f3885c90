//go:build integration

package console_test

import (
	"net/http"
	"net/url"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/issuers/issuerstest"
)

// testFormOfOtherActor leaves a form open while somebody else signs in.
func testFormOfOtherActor(u user) {
	u.write("handover-1", "{}")
	u.park("handover", 1)
	other := u.addUser("successor", firn.UserChange{Role: firn.RoleAdmin})
	for address, purpose := range map[string]string{
		"append?stream=handover-1":            "prepares an event for handover-1",
		"erase?kind=stream&name=handover-1":   "erases the stream handover-1",
		"parked?group=handover&do=drop&all=1": "drops parked events of the group handover",
		"editor?kind=folds":                   "tries a definition",
		"check":                               "tries an upcaster",
	} {
		form := u.get(address)
		form.user = other
		form.submit("confirm", "handover-1").is(http.StatusConflict).has("opened as boss", "signed in as successor", purpose)
	}
	u.wantParked("handover", 1)

	form := u.get("append?stream=handover-1")
	form.user = other
	asked := form.submit("type", "HandedOver")
	u.get("stream?name=handover-1").is(http.StatusOK).lacks("HandedOver")
	asked.user = u // the question was for the successor alone
	asked.submit().is(http.StatusConflict).has("opened as successor", "signed in as boss")
	asked.user = other
	asked.submit().submit().is(http.StatusOK).has("State after HandedOver")
}

func testEndedFormOfOtherActor(c company) {
	c.signIn()
	form := c.open("append?stream=handover-1")
	c.endToken()
	kept := form.submit("type", "HandedOver").has("your session has ended", "prepares an event for handover-1").lacks("clock")
	kept = kept.submit().has("Send the form again") // too early

	c.login.Set(issuerstest.Outcome{Access: issuerstest.Claims{"sub": "cid"}})
	c.settle(c.visit(kept.link("Sign in with Acme")))
	kept.submit().is(http.StatusConflict).has("opened as staff::ann", "signed in as staff::cid", "HandedOver")

	_, next, _ := strings.Cut(kept.link("Sign in with a Firn token"), "next=")
	c.settle(c.post("sign-in", url.Values{"token": {c.admin.token}, "next": {next}})).has("Close this tab")
	kept.submit().is(http.StatusConflict).has("signed in as boss")
	c.get("stream?name=handover-1").is(http.StatusNotFound)
}
