//go:build integration

package jq

import (
	"maps"
	"strings"
	"testing"
)

// TestFieldsRead erases one text of a state at a time, and lists those whose loss is noticed.
func TestFieldsRead(t *testing.T) {
	const state = `{"balance":5,"name":"NAME","payee":"PAYEE","owner":{"limit":1,"mail":"MAIL"},` +
		`"blocked":{"KEY":"REASON"},"entries":[{"amount":1,"id":"ID","note":"NOTE"}]}`
	const all = "NAME PAYEE MAIL KEY REASON ID NOTE"
	for _, c := range []struct{ rule, condition, want string }{
		{`.`, `.balance >= -(.owner.limit // 0)`, ""},
		{`.`, `.payee != $event.data.to`, "PAYEE"},
		{`.`, `[.[]] | index($event.data.to) == null`, all},
		{`.`, `all(.[]; . != $event.data.to)`, all},
		{`.`, `all(.owner[]; . != $event.data.to)`, "MAIL"},
		{`.`, `[.[] | numbers] | add >= 0`, ""},
		{`.`, `[.. | strings] | contains([$event.data.to]) | not`, all},
		{`.`, `[.entries | .. | numbers] | add >= 0`, ""},
		{`.`, `[.entries[].amount] | add >= 0`, ""},
		{`.`, `.entries | map(.amount) | add >= 0`, ""},
		{`.`, `.entries | length < 9`, ""},
		{`.`, `.name | length > 0`, "NAME"},
		{`.`, `.name[0] == "x"`, "NAME"},
		{`.`, `.name != null and .owner`, ""},
		{`.`, `.entries | sort_by(.id) | last.amount > 0`, "ID"},
		{`.`, `to_entries | any(.value == "x")`, all},
		{`.`, `.blocked | to_entries | any(.key == "x")`, "KEY"},
		{`.`, `.blocked | with_entries(select(.value == "x")) == {}`, "KEY REASON"},
		{`.`, `.blocked | keys | index("x")`, "KEY"},
		{`.`, `keys | length < 9`, ""},
		{`.`, `.blocked | has($event.data.to)`, "KEY"},
		{`.`, `. as $s | $event.data.to | in($s.blocked)`, "KEY"},
		{`.`, `has("name")`, ""},
		{`.`, `contains({payee: "x"})`, all},
		{`.`, `. as $s | $event.data.to | IN($s.entries[].id)`, "ID"},
		{`.`, `IN($event.type; "a", "b")`, ""},
		{`.`, `tojson | test("x")`, all},
		{`.`, `"\(.owner)" != @json "\(.name)"`, "NAME MAIL"},
		{`.`, `@json | length > 0`, all},
		{`.`, `getpath(["owner", "mail"]) == "x"`, "MAIL"},
		{`.`, `getpath(["owner", $event.data.field]) == "x"`, "MAIL"},
		{`.`, `getpath([$event.data.path[]]) == "x"`, all},
		{`.`, `[paths] | length < 9`, all},
		{`.`, `.blocked[$event.data.to] == null`, "KEY"},
		{`.`, `.["pay" + "ee"] == "x"`, all},
		{`.`, `$event.data.rates[.payee] > 0`, "PAYEE"},
		{`.`, `. != $before`, all},
		{`.`, `.owner == $before.owner`, "MAIL"},
		{`.`, `$before[] != "x"`, all},
		{`.`, `{payee, x: .name} | .payee == "x"`, "PAYEE"},
		{`.`, `pick(.owner.mail) == {}`, "MAIL"},
		{`.`, `. as {owner: {$mail}, entries: [{id: $id}]} | {$mail, ($id): 1} == {}`, "MAIL ID"},
		{`.`, `def differs(f; $x): f != $x; differs(.name; .payee)`, "NAME PAYEE"},
		{`.`, `def deep: .a | deep; deep`, all},
		{`.`, `reduce .entries[] as $e ({}; .a = .b | .b = $e.note) | .a == "x"`, "NOTE"},
		{`.`, `try (.name | tonumber > 0) catch false`, "NAME"},

		{`.name = $event.data.name | .entries += [$event.data] | del(.payee, .blocked[$event.data.to])`, `true`, ""},
		{`. + {name: ($event.data.name // .name)} | . * $event.data`, `.balance > 0`, ""},
		{`if .balance > 9 then error("full") else setpath(["owner", "mail"]; .name) end`, `true`, ""},
		{`reduce $event.data.legs[] as $leg (.; .blocked[$leg.to] = $leg.why)`, `true`, ""},
		{`.entries |= (map(select(.id != $event.data.id)) | .[-10:])`, `true`, "ID"},
		{`(.entries[] | select(.id == "x")).note = .name`, `true`, "ID"},
		{`.balance += ([.[] | strings] | join("") | length)`, `true`, all},
		{`.payee = .name`, `true`, ""},
		{`.payee = .owner.mail | .owner.mail = .name`, `.payee != "x"`, "NAME PAYEE MAIL"},
		{`.owner = {was: .owner}`, `true`, ""},
	} {
		rule, err := Compile(c.rule, "$event")
		if err != nil {
			t.Fatal(err)
		}
		condition, err := Compile(c.condition, "$event", "$before")
		if err != nil {
			t.Fatal(err)
		}
		reads := FieldsRead([]*Program{rule}, []*Program{condition})
		seen := func(text string) map[string]string {
			value, err := Decode([]byte(text))
			if err != nil {
				t.Fatal(err)
			}
			return reads.Of(value)
		}
		var noticed []string
		for text := range strings.FieldsSeq(all) {
			if !maps.Equal(seen(state), seen(strings.Replace(state, text, "", 1))) {
				noticed = append(noticed, text)
			}
		}
		if got := strings.Join(noticed, " "); got != c.want {
			t.Errorf("%s, under %s: got %q, want %q", c.rule, c.condition, got, c.want)
		}
	}
}
