//go:build integration

package web_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
)

func TestUsageHasNamesOnlyForOperators(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := startCluster(t, nil)
		leader, follower, _ := c.roles()
		d, atLeader, store := c.client(follower, nil, time.Minute), c.client(leader, nil, time.Minute), c.nodes[leader].Store()
		admin := addUser(t, store, "boss", firn.UserChange{Role: firn.RoleAdmin})
		watcher := addUser(t, store, "ops", firn.UserChange{Allow: &[]firn.Rule{{Rights: firn.RightMetrics}}})
		tenant := addUser(t, store, "acme", firn.UserChange{Role: firn.RoleWrite, Streams: &[]string{"a-"}})
		for range 7 {
			d.send("POST /v1/append", eventFor("a-1"), tenant).wants(t, 200)
		}

		request := "GET /v1/usage?node=" + leader
		d.send(request, "", admin).wants(t, 200, `"users":[{"slot":1,"user":"acme"`, `"requests":7`).isAsDescribed(t, "GET /v1/usage")
		atLeader.send("GET /metrics", "", admin).wants(t, 200, `firn_user_info{slot="1",user="acme"} 1`)
		for _, a := range []answer{
			d.send(request, "", watcher).wants(t, 200, `"users":[{"slot":1,"since"`),
			atLeader.send("GET /metrics", "", watcher).wants(t, 200, `firn_user_requests_total{slot="1"} 7`, `firn_user_requests_total{slot="other"} 0`),
		} {
			if strings.Contains(a.body, "acme") || strings.Contains(a.body, "boss") {
				t.Errorf("a name is in %s", a.body)
			}
		}
		d.send(request, "", tenant).wants(t, 403, "needs the metrics permission")
		atLeader.send("GET /metrics", "", tenant).wants(t, 403, "needs the metrics permission")
	})
}
