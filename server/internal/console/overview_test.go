//go:build integration

package console_test

import (
	"net/http"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/servertest"
)

func TestOverviewSaysWhatItCannotCheck(t *testing.T) {
	t.Parallel()
	cluster := servertest.Start(t, 1)
	u := user{T: t, transport: http.DefaultTransport, db: cluster.Dial(), base: "http://" + cluster.HTTP(0) + "/console/"}
	const unchecked = "outside your permissions are not checked"
	u.get("").lacks(unchecked)
	u = u.addUser("boss", firn.UserChange{Role: firn.RoleAdmin})
	u.db = servertest.Dial(t, cluster.Addresses, client.Options{Token: u.token})
	u.get("").lacks(unchecked)
	u.addUser("writer", firn.UserChange{Role: firn.RoleWrite}).get("").lacks(unchecked)

	for name, change := range map[string]firn.UserChange{
		"monitor":  {Allow: &[]firn.Rule{{Rights: firn.RightMetrics}}},
		"reader":   {Allow: &[]firn.Rule{{Rights: firn.RightRead}}},
		"team":     {Role: firn.RoleWrite, Streams: &[]string{"team-"}},
		"excepted": {Role: firn.RoleWrite, Deny: &[]firn.Rule{{Rights: firn.RightRead, Prefix: "payroll-"}}},
	} {
		u.addUser(name, change).get("").has(unchecked).lacks("Nothing needs attention")
	}
}
