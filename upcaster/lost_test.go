package upcaster_test

import (
	"fmt"
	"testing"

	"github.com/firndb/firn/upcaster"
)

func TestLostParts(t *testing.T) {
	t.Parallel()
	const (
		both   = `personal: [{type: T, subject: p, replace: {/name: "", /phone: ""}}]`
		rename = `steps: [{type: T, from: 1, to: 2, rename: {/name: /fullName}}], `
	)
	for _, test := range []struct{ before, after, lost string }{
		{both, both, "[]"},
		{"category: s, " + both, "category: s, " + both, "[]"},
		{"category: s, " + both, both, "[]"},
		{both, "category: s, " + both, "[/name of T /phone of T]"},
		{"category: s, " + both, `category: s, personal: [{type: T, subject: p, replace: {/name: x}}]`, "[/phone of T in the category s]"},
		{both, `personal: [{type: T, subject: q, data: all}]`, "[/name of T /phone of T]"},
		{both, `personal: [{type: T, subject: p, data: all}]`, "[]"},
		{`personal: [{type: T, subject: p, data: all}]`, both, "[data of T]"},
		{`personal: [{type: T, subject: p, replace: {/a/b: ""}}]`, `personal: [{type: T, subject: p, replace: {/a: {}}}]`, "[]"},
		{`personal: [{type: T, subject: p, metadata: {/ip: ""}, tags: [mail]}]`, both, "[metadata /ip of T tag mail of T]"},
		{both, rename + `personal: [{type: T, subject: p, replace: {/fullName: "", /phone: ""}}]`, "[]"},
		{both, `personal: [{type: T, version: 1, subject: p, replace: {/name: "", /phone: ""}}]`, "[/name of later versions of T /phone of later versions of T]"},
		{both, `personal: [{type: T, version: 2, subject: p, replace: {/name: "", /phone: ""}}]`, "[/name of T /phone of T]"},
	} {
		parse := func(text string) []*upcaster.Definition {
			return []*upcaster.Definition{mustParse(t, "{upcaster: u, "+text+"}")}
		}
		if lost := fmt.Sprint(upcaster.LostParts(parse(test.before), parse(test.after))); lost != test.lost {
			t.Errorf("from %s\nto %s\nlost are %s, want %s", test.before, test.after, lost, test.lost)
		}
	}
}
