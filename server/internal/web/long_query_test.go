//go:build integration

package web_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/web"
)

// longQuery has as many items as are allowed, and selects the type T with the tag k:7.
func longQuery() string {
	var items []string
	for i := range 256 {
		items = append(items, fmt.Sprintf(`{"tags":["k:%d"],"types":["T","%s1","%[2]s2","%[2]s3"]}`, i, strings.Repeat("com.example.", 10)))
	}
	return `{"items":[` + strings.Join(items, ",") + "]}"
}

func TestQueryInTheBody(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.send("POST /v1/append", `{"events":[{"stream":"a-1","type":"T","tags":["k:7"]},{"stream":"a-2","type":"x,\"y","tags":["k:7"]}]}`).wants(t, 200)
	for _, path := range []string{"/v1/events", "/v1/follow", "/v1/streams", "/all", "/categories/a"} {
		a := d.send("POST "+path+"?limit=5", `{"query":`+longQuery()+`,"local":true,"tag":null}`).wants(t, 200, `"a-1"`)
		if strings.Contains(a.body, `"a-2"`) {
			t.Errorf("%s ignores the query: %s", path, a.body)
		}
		d.get(path+"?query="+url.QueryEscape(longQuery())).wants(t, 414, "too-large", "POST /v1/events")
	}
	d.send("POST /v1/events", `{"types":["x,\"y"],"limit":1}`).wants(t, 200, `"a-2"`).isAsDescribed(t, "POST /v1/events")
	d.send("POST /v1/events", `{"types":"U,T"}`).wants(t, 200, `"a-1"`)
	d.send("POST /v1/events?stream=a-1", `{"stream":"a-2"}`).wants(t, 400, "appears 2 times")
	for body, words := range map[string]string{
		``: "no body", `{"items":[]}`: "empty list", `{"strem":"a-1"}`: "unknown parameter", `{"stream":{}}`: "it must be a string",
		`{"tag":[null]}`: "it must be a string", `{"stream":""}`: "is empty", `{"cluster-id":"x"}`: "in the URL",
	} {
		d.send("POST /v1/events", body).wants(t, 400, words)
	}
	d.do("POST", "/v1/events", "Content-Type: text/plain", "{}").wants(t, 415)
	d.do("GET", "/v1/events", "X-Large: "+strings.Repeat("x", 80<<10), "").wants(t, 431, "the headers are")

	addUser(t, d.store, "boss", firn.UserChange{Role: firn.RoleAdmin})
	stranger := addUser(t, d.store, "bob", firn.UserChange{Role: firn.RoleRead, Streams: &[]string{"b-"}})
	d.send("POST /v1/events", `{"stream":"a-1"}`).wants(t, 401)
	d.send("POST /v1/events", `{"stream":"a-1"}`, stranger).wants(t, 403)
}
