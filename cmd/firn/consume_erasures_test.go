//go:build integration

package main

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/servertest"
)

// TestConsumeErasures: each kind of consumer gets the replacement, and then the record of the
// erasure if its group asks for that.
func TestConsumeErasures(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	db := servertest.Dial(t, o.addr, client.Options{})
	const rules = `
upcaster: people
category: order
tags: [{type: Placed, key: customer, value: /customer}]
personal: [{type: Placed, subject: customer, replace: {/name: ""}}]`
	if _, err := db.Define(t.Context(), firn.UpcasterDefinition, "people", []byte(rules), firn.Any); err != nil {
		t.Fatal(err)
	}
	post := func(path, body string) string {
		answer, err := http.Post("http://"+o.Configs[0].Listen.HTTP+path, "application/json", strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		defer answer.Body.Close()
		text, err := io.ReadAll(answer.Body)
		if err != nil || answer.StatusCode != http.StatusOK {
			t.Fatalf("%s: %s %s, %v", path, answer.Status, text, err)
		}
		return string(text)
	}
	post("/v1/groups", `{"name":"worker","category":"order","ordered":false,"erasures":true}`)
	o.want(0, "", "group", "create", "exec", "--category", "order", "--types", "Placed", "--erasures")
	o.want(0, "", "group", "create", "hook", "--stream", "order-1", "--erasures")
	o.want(0, "", "group", "create", "plain", "--all")
	o.want(0, `"erasures":true`, "group", "show", "exec")
	o.want(0, "", "append", "order-1", "--type", "Placed", "--data", `{"customer":7,"name":"secret"}`)
	o.want(0, "", "append", "order-2", "--type", "Placed", "--data", `{"customer":8,"name":"secret"}`)
	for _, r := range []firn.EraseRequest{{Subject: "customer:7"}, {Stream: "order-2"}} {
		if _, err := db.Erase(t.Context(), r); err != nil {
			t.Fatal(err)
		}
	}

	hook := newReceiver(t)
	hook.status = func(string) int { return http.StatusOK }
	o.want(0, "", "consume", "hook", "--post", hook.URL, "--until-caught-up")
	for _, c := range []struct {
		group, got string
		erasures   int
	}{
		{"worker", post("/v1/groups/worker/take?limit=9", ""), 2},
		{"exec", o.run("", "consume", "exec", "--exec", "cat", "--until-caught-up").out, 2},
		{"hook", strings.Join(hook.sent, "\n"), 1},
		{"plain", o.run("", "consume", "plain", "--until-caught-up").out, 0},
	} {
		before, _, _ := strings.Cut(c.got, `"type":"$erased"`)
		if !strings.Contains(before, `"name":""`) || strings.Contains(c.got, "secret") || strings.Count(c.got, `"type":"$erased"`) != c.erasures {
			t.Errorf("the group %s has delivered %s; want the replacement and %d erasures", c.group, c.got, c.erasures)
		}
	}
}
