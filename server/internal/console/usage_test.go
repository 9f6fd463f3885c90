//go:build integration

package console_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/servertest"
)

func TestLoadByUser(t *testing.T) {
	t.Parallel()
	cluster := servertest.Start(t, 1)
	u := user{T: t, transport: http.DefaultTransport, db: cluster.Dial(), base: "http://" + cluster.HTTP(0) + "/console/"}
	u.get("").has("Load by user", "(no user)")
	admin := u.addUser("boss", firn.UserChange{Role: firn.RoleAdmin})
	admin.db = servertest.Dial(t, cluster.Address(0), client.Options{Token: admin.token})
	watcher := admin.addUser("ops", firn.UserChange{Allow: &[]firn.Rule{{Rights: firn.RightMetrics}}})
	tenant := admin.addUser("acme", firn.UserChange{Role: firn.RoleRead, Streams: &[]string{"a-"}})
	tenant.get("").lacks("Load by user")
	watcher.get("").has("Load by user", "Name hidden").lacks("acme")
	admin.get("").has("acme").lacks("All others")
	for i := range 8 {
		admin.addUser(fmt.Sprint("user", i), firn.UserChange{Role: firn.RoleRead}).get("streams")
	}
	admin.get("").has("All others")
}
