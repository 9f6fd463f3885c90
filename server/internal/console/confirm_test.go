//go:build integration

package console_test

import (
	"net/http"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

func TestForceCoversOnlyTheHarmsThatWereShown(t *testing.T) {
	t.Parallel()
	cluster := servertest.Start(t, 1)
	u := user{T: t, transport: http.DefaultTransport, db: cluster.Dial(), base: "http://" + cluster.HTTP(0) + "/console/"}
	u = u.addUser("boss", firn.UserChange{Role: firn.RoleAdmin})
	u.db = servertest.Dial(t, cluster.Addresses, client.Options{Token: u.token})
	for _, tenant := range []string{"a", "b"} {
		u.addUser(tenant, firn.UserChange{Allow: &[]firn.Rule{{Rights: firn.RightRead | firn.RightAppend, Prefix: "customer-" + tenant + "-"}}})
	}
	u.define(firn.UpcasterDefinition, "u", `{upcaster: u, personal: [{type: Joined, subject: customer, replace: {/name: ""}}]}`)
	join := func(stream string, tags ...string) {
		u.append(stream, firn.Draft{Type: "Joined", Tags: tags, Data: []byte(`{"name":"Annabel"}`)})
	}
	join("customer-a-1", "customer:5", "customer:6")
	shared := u.get("erase?name=customer:5").has("other subjects").lacks("several tenants")
	join("customer-b-1", "customer:5")
	both := shared.submit("confirm", "customer:5", "force", "on").is(http.StatusConflict).has("effect has changed", "several tenants", "No erasures")
	both.submit("confirm", "customer:5", "force", "on").has("Erased customer:5 in 2 events")
}

// A cluster at version 7 does not record when a group was rewound.
func TestSkipDoesNotGrow(t *testing.T) {
	t.Parallel()
	cluster := servertest.StartWith(t, 1, func(_ int, c *server.Config) { c.HoldVersion = 7 })
	u := user{T: t, transport: http.DefaultTransport, db: cluster.Dial(), base: "http://" + cluster.HTTP(0) + "/console/"}
	u.write("tape-1", "{}", "{}")
	u.must(u.db.CreateGroup(u.Context(), firn.Group{Name: "tape", Category: "tape"}))
	u.acknowledge("tape", "Noted", "Noted")
	u.write("tape-1", "{}")
	asked := u.get("rewind?group=tape&to=end").has("skip 1 event?")
	u.must(u.db.Rewind(u.Context(), "tape", firn.StartPoint(), false))
	asked.submit().is(http.StatusConflict).has("has moved back", "skip 3 events?").submit().has("Moved the group forward")
}
