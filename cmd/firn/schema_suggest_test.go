//go:build integration

package main

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestSuggestedSchemasCanBeApplied(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	o.want(exitNotFound, "firn streams", "schema", "suggest", "order")
	o.run(`{"type":"Placed","data":{"cust":"ann","a\n---\n# b":1,"<<":{"on":null}}}
{"type":"Placed","schema":2,"data":{"customer":"bob","rush":true}}
{"type":"--- # x","data":[1]}
{"type":"Closed"}
{"type":"Scanned","content_type":"text/plain","data_base64":"YW5u"}
`, "append", "order-1", "--stdin")
	o.accepting("apply", file(t, `{upcaster: u, category: order, tags: [{type: Placed, key: who, value: /customer}],
  steps: [{type: Placed, from: 1, to: 2, rename: {/cust: /customer}}], personal: [{type: Placed, version: 2, subject: who, replace: {/customer: ""}}]}`))
	o.want(exitNotFound, `did you mean "order"?`, "schema", "suggest", "ordre")

	r := o.run("", "schema", "suggest", "order")
	for _, want := range []string{"Readers get Placed version 2 instead", "From 2 events, of which 1 upcast", "required: [customer]", "From 1 event without data"} {
		if !strings.Contains(r.out, want) {
			t.Errorf("the drafts lack %q:\n%s", want, r.story())
		}
	}
	if strings.Contains(r.out, "bob") || !strings.Contains(r.err, "Scanned version 1: the data of 1 of 1 event is not JSON") {
		t.Error(r.story())
	}
	if all := o.run("", "schema", "suggest", "order", "--all"); all.out != r.out {
		t.Errorf("--all gives other drafts:\n%s", all.story())
	}
	o.want(exitDone, `"harmful":false,"sampled"`, "apply", file(t, r.out))
	o.want(exitUsage, "rash", "append", "order-2", "--type", "Placed", "--schema", "2", "--data", `{"customer":"cyd","rash":true}`)
}

func TestSuggestedSchemasShowOnlyWhatTheCallerMayRead(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	o.want(exitDone, "", "append", "order-acme-1", "--type", "Placed", "--data", `{"total":1}`)
	o.want(exitDone, "", "append", "order-bolt-1", "--type", "Placed", "--data", `{"secret":1}`)
	create := func(args ...string) string {
		var user struct{ Token string }
		if r := o.run("", append([]string{"user", "create"}, args...)...); json.Unmarshal([]byte(r.out), &user) != nil {
			t.Fatal(r.story())
		}
		return user.Token
	}
	acme := create("acme", "--allow", "read:order-acme-", "--token", create("boss", "--role", "admin"))
	r := o.run("", "schema", "suggest", "order", "--token", acme)
	if !strings.Contains(r.out, "total") || strings.Contains(r.out, "secret") || !strings.Contains(r.err, "only some streams") {
		t.Error(r.story())
	}
}
