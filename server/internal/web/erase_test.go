//go:build integration

package web_test

import (
	"context"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server/internal/web"
)

// doorWithCustomers has an event of the customers 1 and 2 in the streams a-1 and b-1.
func doorWithCustomers(t *testing.T) *door {
	d := newDoor(t, web.Options{})
	d.send("PUT /v1/definitions/upcasters/p", source(`{upcaster: p, personal: [{type: T, subject: customer, replace: {/name: ""}}]}`)).wants(t, 200)
	d.send("POST /v1/append", `{"events":[{"stream":"a-1","type":"T","tags":["customer:1"],"data":{"name":"Ada"}},{"stream":"b-1","type":"T","tags":["customer:2"],"data":{"name":"Bob"}}]}`).wants(t, 200)
	return d
}

func TestEraseAndList(t *testing.T) {
	t.Parallel()
	d := doorWithCustomers(t)
	erase := func(body string, status int, words ...string) {
		t.Helper()
		d.send("POST /v1/erase", body).wants(t, status, words...).isAsDescribed(t, "POST /v1/erase")
	}
	erase(`{}`, 400, "a stream or a subject")
	erase(`{"subject":"customer:1","subject":"customer:2"}`, 400, "twice")
	erase(`{"subject":["customer:1","customer:2"]}`, 400, "must be a string")
	d.send("POST /v1/erase?subject=customer:2", `{"subject":"customer:1"}`).wants(t, 400)
	erase(`{"prefix":"a-"}`, 400, "a stream or a subject")
	erase(`{"stream_prefixes":[]}`, 400, "0 stream prefixes")
	erase(`{"stream_prefixes":["a-",null]}`, 400, "empty")
	erase(`{"stream_prefixes":["a-"],"subject":"customer:1"}`, 400, "cannot be combined")
	erase(`{"stream_prefixes":["a-"]}`, 400, "whole category")
	erase(`{"stream_prefixes":["b-","a-"],"dry_run":true,"force":true}`, 200, `"stream_prefixes":["a-","b-"]`, `"stream_count":2`)
	erase(`{"subject":"customer:3"}`, 404)
	erase(`{"subject":"customer:1","prefix":""}`, 400, "set a value")
	erase(`{"subject":"customer:1","prefix":null}`, 400, "set a value")
	erase(`{"subject":"customer:1","prefix":"b-"}`, 404, "Only streams that begin with")
	erase(`{"subject":"customer:1","prefix":"a-","dry_run":true}`, 200, `"prefix":"a-"`, `"streams":["a-1"]`, `"checked":true`)
	erase(`{"subject":"customer:1","dry_run":true}`, 200, `"fields":["/name"]`)
	d.get("/v1/events?stream=a-1").wants(t, 200, "Ada")
	erase(`{"subject":"customer:1"}`, 200, `"events":1`, `"purged":false`)
	erase(`{"subject":"customer:1"}`, 200, `"repeated":true`)
	d.get("/v1/events?stream=a-1").wants(t, 200, `{"name":""}`, `"erased":true`).isAsDescribed(t, "GET /v1/events")
	erase(`{"stream":"b-1","purge":true}`, 200, `"purged":true`)

	d.get("/v1/erasures").isAsDescribed(t, "GET /v1/erasures")
	first := decoded[jsonapi.ErasurePage](t, d.get("/v1/erasures?limit=1"))
	rest := decoded[jsonapi.ErasurePage](t, d.get("/v1/erasures?after="+first.Next.String()))
	if !first.More || first.Erasures[0].Subject != "customer:1" || rest.More || len(rest.Erasures) != 1 || rest.Erasures[0].Stream != "b-1" {
		t.Errorf("the pages are %+v and %+v", first, rest)
	}
	d.get("/v1/erasures?after="+firn.NewID().String()).wants(t, 404, "is not an erasure")
}

func TestAnErasureOutdatesETags(t *testing.T) {
	t.Parallel()
	d := doorWithCustomers(t)
	tags := map[string]string{}
	for _, path := range []string{"/streams/a-1", "/streams/a-1?raw", "/streams/a-1?at=0"} {
		tags[path] = "If-None-Match: " + d.get(path).header.Get("ETag")
		d.do("GET", path, tags[path], "").wants(t, 304)
	}
	d.send("POST /v1/erase", `{"subject":"customer:1"}`).wants(t, 200)
	for path, tag := range tags {
		fresh := d.do("GET", path, tag, "").wants(t, 200, `"erased":true`).header.Get("ETag")
		d.do("GET", path, "If-None-Match: "+fresh, "").wants(t, 304)
	}
}

// untilCaughtUp ends a request once the answer has that mark.
type untilCaughtUp struct {
	*httptest.ResponseRecorder
	cancel func()
}

func (u untilCaughtUp) Flush() {
	if strings.Contains(u.Body.String(), "event: caught-up") {
		u.cancel()
	}
}

func TestErasureMarksComeOnRequest(t *testing.T) {
	t.Parallel()
	d := doorWithCustomers(t)
	d.send("POST /v1/erase", `{"subject":"customer:1"}`).wants(t, 200)
	const erased = `"subject":"customer:1","first_revision":0,"last_revision":0`
	d.get("/v1/follow?wait=0s&erasures=true").wants(t, 200, `"stream":"a-1","change":"erasure"`, erased).isAsDescribed(t, "GET /v1/follow")
	d.get("/v1/follow?wait=0s").wants(t, 200, `"changes":[]`)
	d.get("/all?erasures").wants(t, 400, "text/event-stream")
	for path, want := range map[string]bool{"/all?erasures": true, "/all": false} {
		ctx, cancel := context.WithCancel(t.Context())
		r, w := httptest.NewRequestWithContext(ctx, "GET", "http://localhost"+path, nil), untilCaughtUp{httptest.NewRecorder(), cancel}
		r.Header.Set("Accept", "text/event-stream")
		d.handler.ServeHTTP(w, r)
		cancel()
		if body := w.Body.String(); w.Code != 200 || strings.Contains(body, "event: erasure") != want || strings.Contains(body, erased) != want {
			t.Errorf("%s: %s", path, body)
		}
	}
}

func TestErasuresNeedRights(t *testing.T) {
	t.Parallel()
	d := doorWithCustomers(t)
	admin := addUser(t, d.store, "boss", firn.UserChange{Role: firn.RoleAdmin})
	eraser := addUser(t, d.store, "dpo", firn.UserChange{Allow: &[]firn.Rule{{Rights: firn.RightErase}}})
	writer := addUser(t, d.store, "wes", firn.UserChange{Role: firn.RoleWrite})
	excepted := addUser(t, d.store, "eve", firn.UserChange{Role: firn.RoleRead, Deny: &[]firn.Rule{{Rights: firn.RightRead, Prefix: "a-"}}})
	d.send("POST /v1/erase", `{"subject":"customer:1"}`, writer).wants(t, 403, "needs the erase permission")
	d.send("POST /v1/erase", `{"subject":"customer:1"}`, eraser).wants(t, 200, `"actor":"dpo"`)
	d.send("GET /v1/whoami", "", eraser).wants(t, 200, `"rights":["erase"]`)
	d.send("GET /v1/follow?wait=0s&erasures", "", writer).wants(t, 200, `"change":"erasure"`)
	d.send("GET /v1/follow?wait=0s&erasures", "", excepted).wants(t, 200, `"changes":[]`)
	d.send("GET /v1/events?stream=$$a-1", "", excepted).wants(t, 403)
	d.send("GET /v1/events?stream=$erasures", "", writer).wants(t, 403)
	d.send("GET /v1/events?stream=$erasures", "", admin).wants(t, 200, "customer:1")
}
