//go:build integration

package web_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/web"
)

func TestOtherOrigins(t *testing.T) {
	t.Parallel()
	const shop, token, allow = "Origin: https://shop.example", "Authorization: Bearer any", "Access-Control-Allow-Origin"
	d := newDoor(t, web.Options{CORSOrigins: []string{"https://shop.example"}, Console: func(api http.Handler) http.Handler { return api }})
	for _, request := range []string{"POST /v1/append", "POST /streams/a?type=T"} {
		for _, c := range []struct {
			head           []string
			done, readable bool
		}{
			{[]string{"Origin: http://example.com"}, true, false}, // the host of these requests
			{[]string{"Origin: http://example.com:81"}, false, false},
			{[]string{"Origin: null"}, false, false},
			{[]string{"Origin: https://other.example", token}, false, false},
			{[]string{shop, "Cookie: token=any"}, false, false},
			{[]string{shop, token, "Sec-Fetch-Site: cross-site"}, true, true},
		} {
			a := d.send(request, eventFor("a"), c.head...)
			if a.status < 300 != c.done || a.header.Get(allow) != "" != c.readable {
				t.Errorf("%s %q: %+v", request, c.head, a)
			}
		}
	}
	d.get("/v1/head").wants(t, 200, `"position":4`)
	if h := d.send("OPTIONS /v1/append", "", shop).wants(t, 204).header; h.Get(allow) != "https://shop.example" || h.Get("Access-Control-Allow-Credentials") != "" {
		t.Errorf("a preflight gets %v", h)
	}
	if d.send("GET /v1/events", "", shop).header.Get(allow) != "" {
		t.Error("a page can read without a token")
	}
	d.send("POST /console/x", "", shop, token).wants(t, 403)
}

func TestHosts(t *testing.T) {
	t.Parallel()
	n := startNode(t, nil)
	check := func(o web.Options, answered, refused string) {
		t.Helper()
		d := doorTo(t, n, o)
		for host := range strings.FieldsSeq(answered) {
			d.get("http://"+host+"/openapi.yaml").wants(t, 200)
		}
		for host := range strings.FieldsSeq(refused) {
			for _, path := range []string{"/all", "/v1/events", "/metrics", "/debug/pprof/"} {
				d.get("http://"+host+path).wants(t, 403, "--http-host")
			}
			d.get("http://"+host+"/health/live").wants(t, 200)
		}
	}
	named := []string{"firn.example"}
	check(web.Options{Loopback: true}, "localhost 127.0.0.1:7420 [::1]:1 a.localhost", "shop.example localhost.example 192.0.2.1 0.0.0.0")
	check(web.Options{Loopback: true, Hosts: named}, "localhost Firn.Example.:443", "a.firn.example")
	check(web.Options{}, "shop.example", "")
	check(web.Options{Hosts: named, Advertised: "n1.example:7420"}, "firn.example n1.example 192.0.2.1", "shop.example")
	addUser(t, n.Store(), "boss", firn.UserChange{Role: firn.RoleAdmin})
	check(web.Options{Loopback: true}, "shop.example", "")
}

func TestBehindAProxy(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	trusting := doorTo(t, d.node, web.Options{TrustProxy: true})
	for _, c := range []struct {
		door         *door
		prefix, link string
	}{{d, "/firn", ""}, {trusting, "/firn/", "/firn"}, {trusting, "//other.example", ""}, {trusting, `/\other.example`, ""}} {
		a := c.door.send("POST /streams/a?type=T", "1", "X-Forwarded-Prefix: "+c.prefix)
		if link := a.header.Get("Location"); !strings.HasPrefix(link, c.link+"/streams/a?") {
			t.Errorf("with the prefix %s the link is %s", c.prefix, link)
		}
	}
	own := []string{"Origin: https://firn.example", "X-Forwarded-Host: firn.example"}
	d.send("POST /v1/append", eventFor("a"), own...).wants(t, 403)
	trusting.send("POST /v1/append", eventFor("a"), own...).wants(t, 200)
}
