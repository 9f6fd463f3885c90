//go:build integration

package web_test

import (
	"net/url"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/internal/web"
	"github.com/firndb/firn/server/internal/web/rest"
)

// addUser returns the header with the new user's token.
func addUser(t *testing.T, store server.Store, name string, user firn.UserChange) string {
	t.Helper()
	token := firn.NewToken()
	user.Token = new(firn.TokenHash(token))
	if _, err := store.Define(t.Context(), firn.UserDefinition, name, user.Source(), firn.None); err != nil {
		t.Fatal(err)
	}
	return "Authorization: Bearer " + token
}

// TestWhoMayUseEachRoute asks every route under /v1 about the category a: without a
// token, from another origin, and as each kind of user.
func TestWhoMayUseEachRoute(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.fill("a-1", 2)
	d.send("POST /v1/groups", `{"name":"g","category":"a"}`).wants(t, 200)
	d.send("POST /v1/groups", `{"name":"quiet","stream":"a-2"}`).wants(t, 200)
	fold := source(`{fold: g, category: a, on: {"*": merge}}`)
	d.send("PUT /v1/definitions/folds/g", fold).wants(t, 200)
	view := source(`{view: g, category: a, on: {"*": .n += 1}, columns: {n: integer}}`)
	d.defineView("g", view)
	admin := addUser(t, d.store, "boss", firn.UserChange{Role: firn.RoleAdmin})
	reader := addUser(t, d.store, "ann", firn.UserChange{Role: firn.RoleRead})
	stranger := addUser(t, d.store, "bob", firn.UserChange{Role: firn.RoleWrite, Streams: &[]string{"b-"}})
	excepted := addUser(t, d.store, "eve", firn.UserChange{Role: firn.RoleWrite, Deny: &[]firn.Rule{{Rights: firn.StreamRights, Prefix: "a-"}}})
	appender := addUser(t, d.store, "app", firn.UserChange{Allow: &[]firn.Rule{{Rights: firn.RightAppend}}})
	eraser := addUser(t, d.store, "dpo", firn.UserChange{Allow: &[]firn.Rule{{Rights: firn.RightErase}}})
	suspended := addUser(t, d.store, "sue", firn.UserChange{Role: firn.RoleAdmin, Suspended: new(true)})
	const stream = `{"stream":"a-1"}`
	bodies := map[string]string{
		"append": eventFor("a-1"), "delete": stream, "tombstone": stream, "truncate": `{"stream":"a-1","before":1}`,
		"metadata": `{"stream":"a-1","metadata":1}`, "limits": `{"category":"a"}`, "groups": `{"name":"h","category":"a"}`,
		"groups/g": "{}", "answer": `{"answers":[]}`, "extend": `{"tokens":[]}`, "due": `{"tokens":[]}`, "replay": stream, "drop": stream,
		"rewind": `{"to":"start"}`, "folds/g": fold, "fold": fold, "upcaster": source(upcasterSource),
		"redeliver": `{"streams":["a-1"]}`, "view": view, "plan": fold, "erase": stream, "sql": `{"sql":"SELECT * FROM g"}`,
		"checks/types": `{"category":"a","types":["T"]}`,
	}
	params := map[string]string{"stream": "a-1", "category": "a", "from": "start", "where": "true", "wait": "0s", "position": "0"}
	forEverybody := map[string]string{
		"GET /v1/head": "", "GET /v1/cluster": "", "GET /v1/whoami": `"name":"bob"`,
		"GET /v1/groups": `"groups":[]`, "GET /v1/definitions/folds": `"definitions":[]`, "GET /v1/views": `"views":[]`,
	}
	const schedule = `{"key":"k","due":"1h","events":[{"stream":"a-1","type":"T","data":1}]}`
	// Schedules take the right to append, even to look at them.
	schedules := map[string]struct {
		query, body                string
		reader, stranger, appender int
		strangerSees               string
	}{
		"GET /v1/schedule":             {"?key=k", "", 403, 404, 200, ""},
		"PUT /v1/schedule":             {"", schedule, 403, 403, 200, ""},
		"POST /v1/schedule/move":       {"", `{"key":"k","due":"2h"}`, 403, 200, 200, `"state":"none"`},
		"POST /v1/schedule/cancel":     {"", `{"key":"k"}`, 403, 200, 200, `"state":"none"`},
		"POST /v1/schedule/retry":      {"", `{"key":"k"}`, 403, 404, 409, ""},
		"POST /v1/schedule/edit":       {"", `{"key":"k","every":"1h"}`, 403, 404, 400, ""},
		"POST /v1/schedule/preview":    {"?action=move", `{"key":"k","due":"2h"}`, 403, 404, 200, ""},
		"GET /v1/schedules":            {"", "", 403, 200, 200, `"schedules":[]`},
		"GET /v1/schedules/status":     {"", "", 200, 200, 200, `"pending":0`},
		"POST /v1/schedules/retry":     {"", `{"prefix":"none"}`, 403, 200, 200, `"set":0`},
		"POST /v1/schedules/take-over": {"", `{"prefix":"none"}`, 403, 200, 200, `"set":0`},
		"POST /v1/schedules/cancel":    {"", `{"prefix":"k"}`, 403, 200, 200, `"count":0`},
		"POST /v1/schedules/pause":     {"", "", 403, 403, 403, ""},
		"GET /v1/clock":                {"", "", 501, 501, 501, "--test-clock"},
		"POST /v1/clock/advance":       {"", `{"by":"1d"}`, 403, 403, 403, "operate"},
		"GET /v1/idle":                 {"?group=quiet", "", 200, 404, 403, ""},
		"POST /v1/schedules/resume":    {"", "", 403, 403, 403, ""},
	}
	for _, to := range rest.Routes {
		if row, ok := schedules[to.Pattern]; ok {
			t.Run(to.Pattern, func(t *testing.T) {
				d.send("PUT /v1/schedule", schedule, admin).wants(t, 200)
				request := to.Pattern + row.query
				d.send(request, row.body).wants(t, 401)
				d.send(request, row.body, suspended).wants(t, 401)
				d.send(request, row.body, reader).wants(t, row.reader)
				d.send(request, row.body, stranger).wants(t, row.stranger, row.strangerSees)
				d.send(request, row.body, excepted).wants(t, row.stranger)
				d.send(request, row.body, appender).wants(t, row.appender)
				if !strings.HasPrefix(request, "GET") {
					d.send(request, row.body, admin, "Sec-Fetch-Site: same-site").wants(t, 403, "--cors-origin")
				}
			})
			continue
		}
		if to.Is(rest.Shared) { // see TestSharedAppendsNeedTheirOwnRights
			continue
		}
		route := strings.NewReplacer("{name}", "g", "{kind}", "folds").Replace(to.Pattern)
		query, body := url.Values{}, ""
		for name := range strings.FieldsSeq(to.Params) {
			if params[name] != "" && (name != "stream" || !strings.Contains(to.Params, "category")) {
				query.Set(name, params[name])
			}
		}
		if route == "GET /v1/outstanding" { // where it is a number
			query.Del("from")
		}
		for end := range bodies {
			if strings.HasSuffix(route, "/"+end) {
				body = bodies[end]
			}
		}
		request := route + "?" + query.Encode()
		t.Run(route, func(t *testing.T) {
			d.send(request, body).wants(t, 401).isAsDescribed(t, to.Pattern)
			a := d.send(request, body, stranger)
			if words, ok := forEverybody[route]; ok {
				a.wants(t, 200, words)
			} else if a.status != 404 { // others' groups and definitions do not exist
				a.wants(t, 403)
			}
			d.send(request, body, suspended).wants(t, 401)
			d.send(request, body, excepted).wants(t, a.status)
			if strings.HasSuffix(route, "/append") || strings.HasSuffix(route, "/metadata") {
				d.send(request, body, appender).wants(t, 200)
			} else if a.status != 200 && !strings.HasPrefix(route, "GET /v1/definitions") && !strings.HasSuffix(route, "/versions") {
				d.send(request, body, appender).wants(t, 403)
			}
			onlyReads := strings.HasPrefix(route, "GET") || strings.Contains(route, "/checks/") || route == "POST /v1/sql"
			if route == "GET /v1/erasures" {
				d.send(request, body, reader).wants(t, 403, "needs the erase permission")
				d.send(request, body, eraser).wants(t, 200).isAsDescribed(t, to.Pattern)
				return
			}
			if route == "GET /v1/sql/slow" {
				d.send(request, body, reader).wants(t, 403, "operate")
				d.send(request, body, admin).wants(t, 200).isAsDescribed(t, to.Pattern)
				return
			}
			if onlyReads && route != "POST /v1/checks/view" { // which is for admins
				d.send(request, body, reader).wants(t, 200).isAsDescribed(t, to.Pattern)
				return
			}
			d.send(request, body, reader).wants(t, 403)
			d.send(request, body, admin, "Sec-Fetch-Site: same-site").wants(t, 403, "--cors-origin")
		})
	}
	t.Run("views", func(t *testing.T) {
		const streams = `{"sql":"SELECT DISTINCT stream FROM events"}`
		d.send("POST /v1/append", eventFor("b-1"), stranger).wants(t, 200)
		d.send("POST /v1/sql", streams, stranger).wants(t, 200, `"rows":[["b-1"]]`)
		d.send("POST /v1/sql", streams, excepted).wants(t, 200, `"rows":[["b-1"]]`)
		d.send("PUT /v1/definitions/views/g", view, reader).wants(t, 403)
		d.send("DELETE /v1/definitions/views/g", "", reader).wants(t, 403)
		d.send("GET /v1/definitions/views", "", stranger).wants(t, 200, `"definitions":[]`)
		d.send("POST /v1/checks/view", view, admin).wants(t, 200)
		d.send("POST /v1/views/g/rebuild", "", admin).wants(t, 200)
		refused := d.send("POST /v1/sql", bodies["sql"], stranger).status
		for request, body := range map[string]string{"GET /v1/sql/watch?sql=SELECT+*+FROM+g": "", "POST /v1/sql/watch": bodies["sql"]} {
			d.send(request, body).wants(t, 401)
			d.send(request, body, suspended).wants(t, 401)
			d.send(request, body, stranger).wants(t, refused)
		}
	})
}

func TestDefineListsGroupsWithoutTheirProgress(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.fill("a-1", 2)
	d.fill("b-1", 3)
	d.send("POST /v1/groups", `{"name":"g","category":"a"}`).wants(t, 200)
	d.send("POST /v1/groups", `{"name":"h","category":"b"}`).wants(t, 200)
	addUser(t, d.store, "boss", firn.UserChange{Role: firn.RoleAdmin})
	define := firn.Rule{Rights: firn.RightDefine}
	deployer := addUser(t, d.store, "ci", firn.UserChange{Allow: &[]firn.Rule{define}})
	team := addUser(t, d.store, "team", firn.UserChange{Allow: &[]firn.Rule{define, {Rights: firn.RightRead, Prefix: "b-"}}})

	const noProgress = `"passed":0,"head":0,"lag":0,"lag_exact":false`
	d.send("GET /v1/groups", "", deployer).wants(t, 200, `"name":"g","category":"a"`, `"progress_hidden":true},`, `"progress_hidden":true}]`)
	d.send("GET /v1/groups", "", team).wants(t, 200, noProgress, `"progress_hidden":true},{"group":{"name":"h"`, `"waiting_events":0}]`)
	d.send("GET /v1/groups/g", "", deployer).wants(t, 404, "only the settings")
	d.send("GET /v1/groups/absent", "", deployer).wants(t, 404, "there is no group")
}
