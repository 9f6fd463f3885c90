package appendline_test

import (
	"reflect"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/appendline"
	"github.com/firndb/firn/internal/tagjson"
)

// With these defaults even {} is an event, so a condition that is not recognised would be one.
var defaults = appendline.Line{Write: firn.Write{Stream: "a-1"}, Draft: firn.Draft{Type: "T", Data: []byte("1")}}

func TestConditionRoundTrip(t *testing.T) {
	want := firn.UnlessSince(firn.Match{{Types: []string{"A", "B"}, Tags: []string{`x:"1",ä`}}, {All: true}}, firn.Mark{At: 41, History: firn.NewID()})
	l, err := appendline.Parse(tagjson.Condition(want.Condition), defaults)
	if err != nil || !l.Check || !reflect.DeepEqual(l.Write, want) {
		t.Errorf("got %+v, %v", l, err)
	}
}

func TestBadConditionsAreRefused(t *testing.T) {
	const query = `{"items":[{"tags":["x"]}]}`
	const begun = `{"failIfEventsMatch":` + query
	items := func(list string) string { return `{"failIfEventsMatch":{"items":[` + list + `]}}` }
	for _, c := range [][2]string{
		{`{"failIfEventMatch":` + query + `}`, `"failIfEventMatch"`},
		{`{"fail_if_events_match":` + query + `,"after":1}`, `"fail_if_events_match"`},
		{`{"after":1}`, `no "failIfEventsMatch"`},
		{`{"failIfEventsMatch":null}`, "is no query"},
		{`{"failIfEventsMatch":{}}`, "0 items"},
		{`{"failIfEventsMatch":{"tags":["x"]}}`, `unknown key "tags"`},
		{begun + `,"After":1}`, `"After"`},
		{begun + `,"position":1}`, "unknown key"},
		{begun + `,"mark":"caught-up","at":1}`, `"mark"`},
		{begun + `,"data":1}`, "an object of its own"},
		{begun + `,"after":-1}`, "no position"},
		{begun + `,"after":1,"after":9}`, "after"},
		{begun + `,"history":""}`, "history"},
		{items(`{}`), "item 1 of the query is empty"},
		{items(`{"types":["A"],"tag":["x"]}`), `unknown key "tag"`},
		{items(`{"tags":"x"}`), "must be a list"},
		{items(`{"tags":[null]}`), "tags[0] is null"},
		{items(strings.Repeat(`{"all":true},`, 256) + `{"all":true}`), "257 items; at most 256"},
		{`{"check":true,"tags":["x"]}`, "failIfEventsMatch"},
		{`{"tags":[` + strings.Repeat(`"x",`, 128) + `"x"]}`, "129 tags"},
	} {
		if _, err := appendline.Parse([]byte(c[0]), defaults); err == nil || !strings.Contains(err.Error(), c[1]) {
			t.Errorf("%.100s: got %v, want an error with %s", c[0], err, c[1])
		}
	}
}
