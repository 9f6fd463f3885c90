//go:build integration

package console_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/statusjson"
	"github.com/firndb/firn/server/internal/console"
	"github.com/firndb/firn/server/servertest"
	"github.com/firndb/firn/server/wire"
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

func TestOverviewStatesFactsWithoutAlarm(t *testing.T) {
	t.Parallel()
	const well, alarm = "Nothing needs attention", "Needs attention"
	now := statusjson.Cluster{Leader: "n1", Access: "open", Nodes: []wire.NodeStatus{{Up: true, DiskFree: 1 << 40, Address: "127.0.0.1:1", HTTP: "localhost:2"}}}
	var groups jsonapi.GroupList
	cluster := servertest.Start(t, 1)
	api := http.NewServeMux()
	api.Handle("/", httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: cluster.HTTP(0)}))
	var answers sync.Map
	for _, route := range []string{"/v1/cluster", "/v1/groups"} {
		api.HandleFunc(route, func(w http.ResponseWriter, _ *http.Request) {
			answer, _ := answers.Load(route)
			if err := json.NewEncoder(w).Encode(answer); err != nil {
				t.Error(err)
			}
		})
	}
	pages := httptest.NewServer(console.New(api, nil, nil))
	defer pages.Close()
	overview := func() reply {
		answers.Store("/v1/cluster", now)
		answers.Store("/v1/groups", groups)
		return user{T: t, transport: http.DefaultTransport, base: pages.URL + "/console/"}.get("")
	}
	overview().has(well, "everyone on this machine has full access").lacks(alarm).lacks("no consumer")

	groups.Groups = []jsonapi.GroupInfo{{Group: jsonapi.Group{Name: "a"}}, {Group: jsonapi.Group{Name: "b"}}, {Group: jsonapi.Group{Name: "c"}, Consumers: 1}}
	overview().has(well, "Groups a and b have no consumer, and no events to handle").lacks(alarm)
	groups.Groups[0].Lag = 3
	overview().has("Group a has events to handle, but no consumer", "Group b has no consumer").lacks(well).lacks(alarm)

	groups.Groups, now.Nodes[0].Address = nil, "db1.example:1"
	overview().has(alarm, "everyone who can reach the cluster's ports has full access").lacks(well)
	now.Access = "users"
	overview().has(well).lacks("full access")
}
