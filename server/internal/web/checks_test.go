//go:build integration

package web_test

import (
	"context"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/web"
)

// It is not parallel, because all nodes of a process share the places for dry runs.
func TestDryRunOfAReader(t *testing.T) {
	d := newDoor(t, web.Options{})
	d.fillLarge("cart-7", 4000, 1)
	admin := addUser(t, d.store, "boss", firn.UserChange{Role: firn.RoleAdmin})
	reader := addUser(t, d.store, "ann", firn.UserChange{Allow: &[]firn.Rule{{Rights: firn.RightRead, Prefix: "cart-7"}}})
	fold := func(rule, state string) string {
		return source(`{fold: x, category: cart, on: {"*": "` + rule + `"}, state: ` + state + `}`)
	}

	options := strings.Repeat(`{type: object},`, 4000)
	d.send("POST /v1/checks/fold?timeout=5m", fold("ignore", `{anyOf: [`+options+`], oneOf: [`+options+`]}`), reader).wants(t, 200)
	d.send("POST /v1/checks/fold", fold(strings.Repeat("1+", 7000)+"1", "true"), reader).wants(t, 413)
	d.send("POST /v1/checks/view", source(`{view: x, category: cart, columns: {n: integer}, on: {"*": ".n = `+strings.Repeat("1+", 7000)+`1"}}`), admin).wants(t, 413)

	slow := fold("reduce range(20000) as $i (0; . + 1)", "true") // for minutes
	d.send("POST /v1/checks/fold?timeout=50ms", slow, reader).wants(t, 503)

	ctx, disconnect := context.WithCancel(t.Context())
	defer disconnect()
	for range 2 {
		r := httptest.NewRequestWithContext(ctx, "POST", "http://localhost/v1/checks/fold?timeout=5m", strings.NewReader(slow))
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("Authorization", strings.TrimPrefix(reader, "Authorization: "))
		go d.handler.ServeHTTP(httptest.NewRecorder(), r)
	}
	d.awaitRequests(2)
	d.send("POST /v1/checks/plan", source(`{fold: y, category: order, on: {"*": merge}}`), admin).wants(t, 200)
	d.awaitRequests(2)
	disconnect()
	d.awaitRequests(0)
	d.send("POST /v1/checks/fold", fold("ignore", "true"), reader).wants(t, 200)
}
