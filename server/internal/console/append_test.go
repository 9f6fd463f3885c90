//go:build integration

package console_test

import (
	"net/http"

	"github.com/firndb/firn"
)

// appendEvent submits the form, and confirms the question unless the form comes back.
func (r reply) appendEvent(changes ...string) reply {
	r.user.Helper()
	if r = r.submit(changes...); r.StatusCode != http.StatusOK {
		return r
	}
	return r.has("This cannot be undone").submit()
}

func testAppend(u user) {
	const data = `{"n":90071992547409931234,"text":"<b>&"}`
	u.get("streams").follow("Append an event").appendEvent("stream", "typed-1", "type", "Opened").has("As of revision 0", "Opened")
	form := u.get("stream?name=typed-1").follow("Append an event")
	for range 2 {
		form.appendEvent("type", "Typed", "data", data, "tags", "a:1 b:2", "version", "2", "metadata", `{"why":"repair"}`).
			has("2 events", "As of revision 1").follow("Open event").has("90071992547409931234", `"<b>&"`, "a:1, b:2", "repair", "boss")
	}
	form.appendEvent("type", "Other", "expect", "any").is(http.StatusConflict).has("already appended").appendEvent().has("3 events")

	stale := u.get("append?stream=typed-1")
	u.write("typed-1", "{}")
	stale.appendEvent("type", "Late", "data", `{"kept":1}`).is(http.StatusConflict).has("revision 3", `{"kept":1}`).appendEvent("expect", "3").has("5 events")
	for field, want := range map[string]string{"data": "data is not JSON", "metadata": "metadata is not JSON", "version": "not a number", "expect": "exists"} {
		u.get("append?stream=typed-1").appendEvent("type", "Bad", field, "{x").is(http.StatusBadRequest).has(want)
	}
	u.must(u.db.Change(u.Context(), "typed-1", firn.Any, firn.Delete{}))
	u.get("append?stream=typed-1").appendEvent("type", "Reopened").has("State after Reopened")

	neighbour := u.addUser("typist", firn.UserChange{Role: firn.RoleWrite, Deny: &[]firn.Rule{{Rights: firn.RightAppend, Prefix: "typed-1"}}})
	neighbour.get("stream?name=typed-1").lacks("Append an event")
	neighbour.get("append?stream=typed-1").is(http.StatusForbidden)
	neighbour.get("append?stream=typed-2").appendEvent("stream", "typed-1", "type", "T", "expect", "any").is(http.StatusForbidden)
	neighbour.get("append?stream=typed-2").appendEvent("type", "T").has("Append an event", "As of revision 0")
	u.addUser("onlooker", firn.UserChange{Role: firn.RoleRead}).get("streams").lacks("Append an event")
	blind := u.addUser("blind", firn.UserChange{Allow: &[]firn.Rule{{Rights: firn.RightAppend, Prefix: "typed-"}}})
	blind.get("append?stream=typed-2").appendEvent("type", "T").has("Appended to typed-2", "revision 1")
}
