//go:build integration

package console_test

import (
	"net/http"
	"net/url"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/servertest"
)

// TestErase has its own node, because it purges.
func TestErase(t *testing.T) {
	t.Parallel()
	cluster := servertest.Start(t, 1)
	u := user{T: t, transport: http.DefaultTransport, db: cluster.Dial(), base: "http://" + cluster.HTTP(0) + "/console/"}
	u = u.addUser("boss", firn.UserChange{Role: firn.RoleAdmin})
	u.db = servertest.Dial(t, cluster.Addresses, client.Options{Token: u.token})
	u.get("").follow("Erase").has("No erasures").lacks("Try one")

	const rule = `{upcaster: u, personal: [{type: Joined, subject: member, replace: {/name: ""}}]}`
	tags := []string{"member:1"}
	u.append("member-1", firn.Draft{Type: "Joined", Tags: tags, Data: []byte(`{"name":"Annabel","born":1990}`)}, firn.Draft{Type: "<i>Left", Tags: tags})
	u.get("erase?name=member:1").is(http.StatusBadRequest).has("no upcaster declares")
	u.define(firn.ViewDefinition, "members", "{view: members, category: member, key: $event.data.born, columns: {born: integer}}")
	u.post("check", url.Values{"source": {rule}}).has("1 erasable, 0 failed")
	u.post("check", url.Values{"source": {`{upcaster: u, personal: [{type: Joined, subject: member, replace: {/born: x}}]}`}}).
		has("1 failed", "erasing by rule 1 of u: view members")
	u.define(firn.UpcasterDefinition, "u", rule)
	u.get("erase").has("Try one for member:1")
	u.get("erase?name=member:2").is(http.StatusNotFound).lacks("Erase for good")
	u.get("erase?kind=all&name=member:1").is(http.StatusBadRequest)

	plan := u.get("erase?name=member:1").is(http.StatusConflict).has("1 event and 0 schedules would change", "/name", "<i>Leftnothing: no rule fits")
	plan.submit("confirm", "member:2").is(http.StatusBadRequest).has("nothing was erased", "No erasures")
	stranger := plan
	stranger.user = u.addUser("writer", firn.UserChange{Role: firn.RoleWrite})
	stranger.submit("shown-to", "writer", "confirm", "member:1").is(http.StatusForbidden)
	stranger.user.get("stream?name=member-1").has("Annabel").lacks("Erase").lacks("erased")
	for range 2 {
		plan.submit("confirm", "member:1").has("has changed 1 event", "personal data remains", "incomplete", "1 in all", "boss", "not yet").lacks("Erased member:1")
	}
	plan.submit("confirm", "member:1", "accept", "on").has("Erased member:1 in 1 event", "1 in all", "1 accepted").lacks("incomplete")
	u.get("stream?name=member-1&at=0").has("erased").lacks("Annabel").follow("Open event").has("Joined erased")
	u.get("related?tag=member:1").has("Joined erased")

	u.append("member-3", firn.Draft{Type: "Joined", Tags: []string{"member:3"}, Data: []byte(`{"name":"Cleo","born":1991}`)})
	clean := u.get("erase?name=member:3").has("1 event and 0 schedules")
	u.append("member-3", firn.Draft{Type: "Wrote", Tags: []string{"member:3"}})
	clean.submit("confirm", "member:3", "accept", "on").is(http.StatusConflict).has("effect has changed", "Wrote", "1 in all")

	const odd = `member-<b>"2"&kind=subject`
	u.write(odd, `{}`)
	u.get("stream?name="+url.QueryEscape(odd)).follow("Erase…").has("All content").
		submit("confirm", odd, "purge", "on").has("Erased "+odd, "Every node has cleaned", "2 in all").lacks("not yet")

	for _, stream := range []string{"north-7", "south-7"} {
		u.append(stream, firn.Draft{Type: "Joined", Tags: []string{"member:7", "member:8"}, Data: []byte(`{"name":"Rosalind","note":"Rosalind"}`)})
	}
	u.get("erase?name=member:7").has("In 2 streams: north-7, south-7", "all streams", "would lose data in 2 events", `"/note"`)
	tenant := u.addUser("north", firn.UserChange{Role: firn.RoleRead, Allow: &[]firn.Rule{{Rights: firn.RightErase, Prefix: "north-"}}})
	tenant.get("stream?name=south-7").lacks("Erase…")
	tenant.get("erase?name=member:7").is(http.StatusForbidden).lacks("south")
	tenant.get("erase?name=member:7&prefix=north-").lacks("south").submit("confirm", "member:7", "force", "on").
		has("has changed 1 event", "prefix north-", "1 in all", "personal data remains", `"/note"`).lacks("Rosalind")
}
