//go:build integration

package web_test

import (
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/web"
)

func TestAnErasureNamesOnlyGroupsThatTheCallerSees(t *testing.T) {
	t.Parallel()
	d := newDoor(t, web.Options{})
	d.fill("a-1", 1)
	d.send("POST /v1/groups", `{"name":"g","category":"a"}`).wants(t, 200)
	d.ack(d.take(t)).wants(t, 200)
	admin := addUser(t, d.store, "boss", firn.UserChange{Role: firn.RoleAdmin})
	eraser := addUser(t, d.store, "dpo", firn.UserChange{Allow: &[]firn.Rule{{Rights: firn.RightErase}}})
	const unnamed = `"findings":[{"kind":"delivered","events":1}]`
	d.send("POST /v1/erase", `{"stream":"a-1"}`, eraser).wants(t, 200, unnamed)
	d.send("GET /v1/erasures", "", eraser).wants(t, 200, unnamed)
	d.send("GET /v1/erasures", "", admin).wants(t, 200, `{"kind":"delivered","detail":"g","events":1}`)
}
