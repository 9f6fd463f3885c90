//go:build integration

package console_test

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
	"github.com/firndb/firn/server/wire"
)

// TestFollower uses the console of a follower over TLS, until it is the only node left.
func TestFollower(t *testing.T) {
	t.Parallel()
	authority := servertest.NewAuthority(t)
	cluster := servertest.StartWith(t, 3, func(_ int, c *server.Config) {
		authority.Node(c.ID)
		c.TLS = authority.Dir
	})
	certificate := authority.User("ann")
	db := servertest.Dial(t, cluster.Addresses, client.Options{TLS: certificate})
	status, err := db.Status(t.Context(), cluster.Address(0))
	if err != nil {
		t.Fatal(err)
	}
	follower := map[string]int{"n1": 1, "n2": 2, "n3": 0}[status.Leader]
	u := user{
		T: t, db: db, base: "https://" + cluster.HTTP(follower) + "/console/", transport: &http.Transport{TLSClientConfig: certificate},
	}
	token := u.addUser("ann", firn.UserChange{Role: firn.RoleAdmin}).token
	signedIn := u.post("sign-in", url.Values{"token": {token}})
	signedIn.check(strings.Contains(signedIn.Header.Get("Set-Cookie"), "; Secure"), "a secure cookie")

	u.park("bill", 1)
	u.get("stream?name=bill-0").has("Appended by ann").lacks("Sign out")
	u.get(dropAll("bill")).submit().has("Dropped 1 event")
	u.wantParked("bill", 0)
	u.get("append?stream=note-1").appendEvent("type", "Typed").has("Appended by ann")
	u.get("editor?kind=folds").save().has("Version 1", "by ann")

	cluster.Stop((follower + 2) % 3) // the leader
	u.get("stream?name=bill-0").is(http.StatusOK)
	cluster.Stop((follower + 1) % 3)
	// The last node may be handed the leadership, and keep it for a moment.
	for start := time.Now(); time.Since(start) < time.Minute; time.Sleep(20 * time.Millisecond) {
		status, err := db.Status(t.Context(), cluster.Address(follower))
		if err == nil && status.Leader == "" && slices.ContainsFunc(status.Nodes, func(n wire.NodeStatus) bool { return !n.Up }) {
			break
		}
	}
	u.get("").is(http.StatusOK).has("There is no leader", "is not responding", "bill-0", "Append latency", "are missing from the charts", "can be a second old")
	u.get("stream?name=bill-0").is(http.StatusOK).has("may be out of date", "could not be checked", "State after Noted")
}
