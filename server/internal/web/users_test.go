//go:build integration

package web_test

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httputil"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/cloudevents"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/internal/web"
)

func TestUsersWithTheSameIdempotencyKey(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	v1 := func(user, stream, data string) answer {
		return d.send("POST /v1/append", `{"events":[{"stream":"`+stream+`","type":"T","data":`+data+`}]}`, "Idempotency-Key: 1\n"+user)
	}
	plain := func(user, stream string) answer {
		return d.do("POST", "/streams/"+stream+"?type=T", plainJSON+"Idempotency-Key: 1\n"+user, "1")
	}
	const stored, repeated = `"repeated":false`, `"repeated":true`
	d.send("POST /v1/append", `{"events":[{"stream":"old-1","type":"T","data":1}]}`, "Idempotency-Key: 1").wants(t, 200, stored)
	boss := addUser(t, d.store, "boss", firn.UserChange{Role: firn.RoleAdmin})
	ann := addUser(t, d.store, "ann", firn.UserChange{Role: firn.RoleWrite})
	bob := addUser(t, d.store, "bob", firn.UserChange{Role: firn.RoleWrite})
	v1(ann, "old-1", "1").wants(t, 200, repeated) // it was stored before there were users

	key := cloudevents.DeriveID("idempotency-key", "1")
	v1(ann, "a-1", "1").wants(t, 200, stored, firn.DeriveID(firn.NameID(key, "a-1"), 0).String())
	v1(bob, "a-1", "1").wants(t, 200, stored, `"first_revision":1`)
	v1(boss, "a-1", "2").wants(t, 200, stored, `"first_revision":2`)
	v1(ann, "a-1", "1").wants(t, 200, repeated, `"first_revision":0`)
	v1(bob, "a-1", "1").wants(t, 200, repeated, `"first_revision":1`)
	v1(ann, "a-1", "2").wants(t, 409, `"kind":"id-reused"`)
	v1(bob, "a-1", "2").wants(t, 409, `"kind":"id-reused"`)
	d.send("POST /v1/stream/truncate", `{"stream":"a-1","before":1}`, boss).wants(t, 200)
	v1(bob, "a-1", "1").wants(t, 200, repeated, `"first_revision":1`)

	plain(ann, "b-1").wants(t, 201, key.String())
	plain(bob, "b-1").wants(t, 201, `"first_revision":1`)
	plain(boss, "c-1").wants(t, 201)
	plain(ann, "b-1").wants(t, 200, repeated, `"first_revision":0`)
	plain(bob, "b-1").wants(t, 200, repeated, `"first_revision":1`)
}

func TestIdempotencyKeyOfSchedules(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	addUser(t, d.store, "boss", firn.UserChange{Role: firn.RoleAdmin})
	ann := addUser(t, d.store, "ann", firn.UserChange{Role: firn.RoleWrite, Streams: &[]string{"a-"}})
	bob := addUser(t, d.store, "bob", firn.UserChange{Role: firn.RoleWrite, Streams: &[]string{"b-"}})
	set := func(user, due, stream string) answer {
		return d.send("PUT /v1/schedule", `{"key":"k","due":"`+due+`","events":[{"stream":"`+stream+`","type":"T"}]}`, "Idempotency-Key: 1\n"+user)
	}
	for _, repeated := range []string{`"repeated":false`, `"repeated":true`} {
		set(ann, "14d", "a-1").wants(t, 200, repeated)
		set(bob, "14d", "b-1").wants(t, 200, repeated)
	}
	set(ann, "1d", "a-1").wants(t, 409, `"kind":"id-reused"`)
	set(bob, "14d", "b-2").wants(t, 409, `"kind":"id-reused"`)
}

// TestAuditBehindAProxy lets two users alternate on one connection to a follower, which
// passes their requests on.
func TestAuditBehindAProxy(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := startCluster(t, func(config *server.Config) { config.Audit = true })
		leader, follower, _ := c.roles()
		store := c.nodes[leader].Store()
		boss := addUser(t, store, "boss", firn.UserChange{Role: firn.RoleAdmin})
		ann := addUser(t, store, "ann", firn.UserChange{Role: firn.RoleRead})
		bob := addUser(t, store, "bob", firn.UserChange{Role: firn.RoleRead})
		proxy := c.client(follower, nil, 0)
		transport := proxy.handler.(*httputil.ReverseProxy).Transport.(*http.Transport)
		transport.DisableKeepAlives = false
		defer transport.CloseIdleConnections()
		for _, user := range []string{ann, bob, ann, bob} {
			proxy.send("POST /v1/append", eventFor("a-1"), user).wants(t, 403)
		}
		proxy.send("POST /v1/schedules/pause", "", boss).wants(t, 200)
		time.Sleep(3 * time.Second)

		got := map[string]int{}
		for e, err := range store.Read(t.Context(), firn.Query{Stream: firn.AuditStream}) {
			var entry struct {
				User, Door string
				Count      int
			}
			if err != nil || json.Unmarshal(e.Data, &entry) != nil {
				t.Fatalf("%s: %v", e.Data, err)
			}
			got[e.Type+" "+entry.User+" "+entry.Door] += entry.Count
		}
		want := map[string]int{"SignedIn ann http": 1, "SignedIn bob http": 1, "Refused ann http": 2, "Refused bob http": 2,
			"SignedIn boss http": 1, "Operated boss http": 1}
		if !maps.Equal(got, want) {
			t.Errorf("the audit has %v, want %v", got, want)
		}
	})
}
