//go:build integration

package web_test

import (
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/web"
)

func TestNamesAndCounts(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	for _, e := range [][2]string{{"a-Case1", "Opened"}, {"a-Case1", "Closed"}, {"a-Ärger", "Opened"}, {"b-case1", "Paid"}, {"plain", "Opened"}} {
		d.send("POST /v1/append", `{"events":[{"stream":"`+e[0]+`","type":"`+e[1]+`","data":1}]}`).wants(t, 200)
	}
	admin := addUser(t, d.store, "boss", firn.UserChange{Role: firn.RoleAdmin})
	narrow := addUser(t, d.store, "bob", firn.UserChange{Role: firn.RoleRead, Streams: &[]string{"b-"}})
	excepted := addUser(t, d.store, "eve", firn.UserChange{Role: firn.RoleRead, Deny: &[]firn.Rule{{Rights: firn.RightRead, Prefix: "a-"}}})
	for _, c := range []struct{ user, request, want string }{
		{admin, "names?contains=CASE1", `"names":["a-Case1","b-case1"],"checked":4,"next":"plain","more":false`},
		{admin, "names?contains=%C3%A4rger", `"names":["a-Ärger"]`},
		{admin, "names?contains=case&limit=1", `"names":["a-Case1"],"checked":2,"next":"a-Ärger","more":true`},
		{admin, "names?contains=b-&budget=0s", `"names":[],"checked":1,"next":"a-Case1","more":true`},
		{admin, "names?contains=case&after=a-Case1", `"names":["b-case1"]`},
		{admin, "categories", `[{"name":"","count":1},{"name":"a","count":2},{"name":"b","count":1}],"total":4,"next":"plain","more":false`},
		{admin, "categories?limit=1", `[{"name":"a","count":2}],"total":2,"next":"a-Ärger","more":true`},
		{admin, "types?category=a", `[{"name":"Closed","count":1},{"name":"Opened","count":2}],"total":3,"next":"start","more":false`},
		{admin, "types?budget=0s", `[{"name":"Opened","count":1}],"total":1,"next":"@4","more":true`},
		{admin, "types?from=@4", `{"name":"Opened","count":2},{"name":"Paid","count":1}],"total":4`},
		{narrow, "names?contains=case", `"names":["b-case1"],"checked":1,"next":"b-case1","more":false`},
		{narrow, "types", `[{"name":"Paid","count":1}],"total":1`},
		{excepted, "names?budget=0s", `"names":["b-case1"],"checked":1,"next":"b-case1","more":true`},
		{excepted, "categories", `[{"name":"","count":1},{"name":"b","count":1}],"total":2`},
		{excepted, "types", `[{"name":"Opened","count":1},{"name":"Paid","count":1}],"total":2`},
	} {
		d.send("GET /v1/"+c.request, "", c.user).wants(t, 200, c.want)
	}
	for _, budget := range []string{"soon", "-1s", "1h"} {
		d.send("GET /v1/names?budget="+budget, "", admin).wants(t, 400, budget, "such as 200ms")
	}
}
