//go:build integration

package servertest_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/servertest"
	"github.com/firndb/firn/server/wire"
)

// TestOperationsByRoleAndRule tries every operation of every door on behalf of
// callers of every sort, and holds what comes of it against the rules.
func TestOperationsByRoleAndRule(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, testOperationsByRoleAndRule)
}

func testOperationsByRoleAndRule(t *testing.T) {
	c := servertest.Start(t, 1)
	all := callers()
	open := c.Dial()
	put(t, open, tableStreams...)
	for _, who := range slices.Backward(all) { // an admin comes first
		if who.role != 0 {
			db := open
			if boss := all[len(all)-1]; boss.token != "" {
				db = as(t, c.Addresses, boss.token)
			}
			who.token = defineUser(t, db, who.name, who.role, who.streams...)
		}
	}
	boss := as(t, c.Addresses, all[len(all)-1].token)
	define(t, boss, firn.RoleDefinition, "no-orders", `{"deny":["read,append,delete:order-"]}`)
	for _, who := range all {
		if who.rules != "" {
			who.token = userWith(t, boss, who.name, who.rules)
		}
	}
	rows := slices.Concat(wireOperations(), httpOperations(), scheduleOperations(), viewOperations())
	complete(t, rows, c.HTTP(0))
	for i := range rows {
		o := &rows[i]
		for j, who := range all {
			name := "rights: " + o.name + " by " + who.name
			d := &doing{boss: boss, http: "http://" + c.HTTP(0), token: who.token, group: fmt.Sprintf("g-%d-%d", i, j), t: t}
			if o.of == onGroup {
				if _, err := boss.CreateGroup(t.Context(), firn.Group{Name: d.group, Category: "order"}); err != nil {
					t.Fatal(err)
				}
			}
			seen, err := o.try(t, d, c.Addresses)
			switch want := o.want(who); {
			case want != 0:
				if !errors.Is(err, want) {
					t.Errorf("%s: %v, want %v", name, err, want)
				}
				if len(seen) > 0 {
					t.Errorf("%s was refused, and has seen %v", name, seen)
				}
			case errors.Is(err, firn.ErrForbidden) || errors.Is(err, firn.ErrUnauthenticated):
				t.Errorf("%s: %v, and it may", name, err)
			case o.of == onVisible || o.of == onCategory && o.role == firn.RoleRead:
				if err != nil || !slices.Equal(seen, o.wantSeen(who)) {
					t.Errorf("%s has seen %v (%v), want %v", name, seen, err, o.wantSeen(who))
				}
			}
			if err != nil && strings.Contains(err.Error(), `{"n":1}`) {
				t.Errorf("%s: the error tells what the stream holds: %v", name, err)
			}
		}
	}
}

// try does an operation with a connection of its own.
func (o *operation) try(t *testing.T, d *doing, addresses string) (seen []string, err error) {
	ctx, cancel := context.WithTimeout(t.Context(), hangs)
	defer cancel()
	d.ctx = ctx
	if o.http == "" {
		if d.db, err = client.Dial(ctx, addresses, client.Options{Token: d.token, Dial: servertest.Network(t).Dial}); err != nil {
			return nil, err
		}
		defer d.db.Close()
	}
	seen, err = o.do(d)
	slices.Sort(seen)
	return slices.Compact(seen), err
}

// complete fails where an operation of a door has no row.
func complete(t *testing.T, rows []operation, address string) {
	t.Helper()
	tried := map[wire.Kind]bool{}
	routes := map[string]bool{}
	for i := range rows {
		for _, k := range rows[i].is {
			tried[k] = true
		}
		routes[rows[i].http] = true
	}
	for _, k := range wire.Kinds() {
		if isRequest := k.Operation().Answer != 0; isRequest && !tried[k] {
			t.Errorf("the wire's %v has no row in the table of operations", k)
		}
	}
	var described struct {
		Paths map[string]map[string]json.RawMessage
	}
	_, text := ask(t, "GET", "http://"+address+"/openapi.json", "", "")
	if err := json.Unmarshal([]byte(text), &described); err != nil || len(described.Paths) == 0 {
		t.Fatalf("%v: %.200s", err, text)
	}
	for path, methods := range described.Paths {
		for method := range methods {
			if route := strings.ToUpper(method) + " " + path; method != "parameters" && !routes[route] && !strings.HasPrefix(path, "/v1/") { // package web has their table
				t.Errorf("%s has no row in the table of operations", route)
			}
		}
	}
}

// get sends a request with the caller's token and returns the lines of the
// answer. A refusal is its error.
func (d *doing) get(method, path, accept, body string) ([]string, error) {
	r, err := http.NewRequestWithContext(d.ctx, method, d.http+path, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Content-Type", "application/json")
	if accept != "" {
		r.Header.Set("Accept", accept)
	}
	if d.token != "" {
		r.Header.Set("Authorization", "Bearer "+d.token)
	}
	answer, err := servertest.HTTPClient(d.t).Do(r)
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()
	if accept != "" && answer.StatusCode == http.StatusOK {
		return untilCaughtUp(answer.Body)
	}
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		return nil, err
	}
	switch answer.StatusCode {
	case http.StatusUnauthorized:
		if answer.Header.Get("WWW-Authenticate") == "" {
			return nil, errors.New("401 without WWW-Authenticate")
		}
		return nil, firn.Errorf(firn.ErrUnauthenticated, "%s", text)
	case http.StatusForbidden:
		return nil, firn.Errorf(firn.ErrForbidden, "%s", text)
	}
	if answer.StatusCode >= 300 {
		return nil, fmt.Errorf("%d %s", answer.StatusCode, text)
	}
	return strings.Split(string(text), "\n"), nil
}

// untilCaughtUp reads an event stream up to its first mark.
func untilCaughtUp(body io.Reader) (lines []string, err error) {
	var text strings.Builder
	buf := make([]byte, 4096)
	for !strings.Contains(text.String(), "event: caught-up") {
		n, err := body.Read(buf)
		text.Write(buf[:n])
		if err != nil {
			return nil, err
		}
	}
	for line := range strings.Lines(text.String()) {
		lines = append(lines, strings.TrimPrefix(line, "data: "))
	}
	return lines, nil
}

// streamsIn are the streams of the events in some lines.
func streamsIn(lines []string, err error) (seen []string, _ error) {
	for _, line := range lines {
		var e struct {
			Stream   string
			Revision *firn.Revision // which marks do not have
		}
		if json.Unmarshal([]byte(line), &e) == nil && e.Revision != nil {
			seen = append(seen, e.Stream)
		}
	}
	return seen, err
}

func httpOperations() []operation {
	get := func(path, accept string) func(*doing) ([]string, error) {
		return func(d *doing) ([]string, error) { return streamsIn(d.get("GET", path, accept, "")) }
	}
	post := func(path, body string) func(*doing) ([]string, error) {
		return func(d *doing) ([]string, error) { return streamsIn(d.get("POST", path, "", body)) }
	}
	quiet := func(path string) func(*doing) ([]string, error) {
		return func(d *doing) ([]string, error) { _, err := d.get("GET", path, "", ""); return nil, err }
	}
	const sse = "text/event-stream"
	return []operation{
		{name: "POST a stream", http: "POST /streams/{name}", role: firn.RoleWrite, of: onStream, do: func(d *doing) ([]string, error) {
			_, err := d.get("POST", "/streams/order-1?type=Put", "", `{"n":1}`)
			return nil, err
		}},
		{name: "GET a stream", http: "GET /streams/{name}", role: firn.RoleRead, of: onStream, do: get("/streams/order-1", "")},
		{name: "GET a stream that is not there", http: "GET /streams/{name}", role: firn.RoleRead, of: onStream, do: quiet("/streams/order-99")},
		{name: "follow a stream", http: "GET /streams/{name}", role: firn.RoleRead, of: onStream, do: get("/streams/order-1", sse)},
		{name: "GET all", http: "GET /all", role: firn.RoleRead, of: onVisible, do: get("/all", "")},
		{name: "GET all of the system", http: "GET /all", role: firn.RoleRead, of: onSystem, do: get("/all?system", "")},
		{name: "GET definitions", http: "GET /streams/{name}", role: firn.RoleRead, of: onSystem, do: get("/streams/$definitions", "")},
		{name: "follow all", http: "GET /all", role: firn.RoleRead, of: onVisible, do: get("/all", sse)},
		{name: "GET a category", http: "GET /categories/{category}", role: firn.RoleRead, of: onCategory, do: get("/categories/order", "")},
		{name: "follow a category", http: "GET /categories/{category}", role: firn.RoleRead, of: onCategory, do: get("/categories/order", sse)},
		{name: "read all by POST", http: "POST /all", role: firn.RoleRead, of: onVisible, do: post("/all", "{}")},
		{name: "read the system by POST", http: "POST /all", role: firn.RoleRead, of: onSystem, do: post("/all", `{"system":true}`)},
		{name: "read a category by POST", http: "POST /categories/{category}", role: firn.RoleRead, of: onCategory, do: post("/categories/order", "{}")},
		{name: "GET metrics", http: "GET /metrics", role: firn.RoleRead, right: firn.RightMetrics, do: quiet("/metrics")},
		{name: "GET profiles", http: "GET /debug/pprof/", role: firn.RoleAdmin, do: quiet("/debug/pprof/")},
		{name: "GET live", http: "GET /health/live", do: quiet("/health/live")},
		{name: "GET ready", http: "GET /health/ready", do: quiet("/health/ready")},
		{name: "GET openapi.json", http: "GET /openapi.json", do: quiet("/openapi.json")},
		{name: "GET openapi.yaml", http: "GET /openapi.yaml", do: quiet("/openapi.yaml")},
	}
}
