package appendline_test

import (
	"reflect"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/appendline"
	"github.com/firndb/firn/internal/encoding/tagjson"
)

// With these defaults even {} is an event, so a condition that is not recognised would be one.
var defaults = appendline.Line{Write: firn.Write{Stream: "a-1"}, Draft: firn.Draft{Type: "T", Data: []byte("1")}}

func TestConditionRoundTrip(t *testing.T) {
	want := firn.UnlessSince(firn.Match{{Types: []string{"A", "B"}, Tags: []string{`x:"1",ä`}}, {All: true}}, firn.Mark{At: 41, History: firn.NewID()})
	for _, want := range []firn.Write{want, want.InStream("b-1"), want.InCategory("b"), want.InPrefix("b")} {
		l, err := appendline.Parse(tagjson.Condition(want.Condition), defaults)
		if err != nil || !l.Check || !reflect.DeepEqual(l.Write, want) {
			t.Errorf("got %+v, %v", l, err)
		}
	}
}

func TestUnlessHas(t *testing.T) {
	var all appendline.Append
	for _, text := range []string{
		`{"unless_has":"A"}`,
		`{"unless_has":["A","B"],"stream":"b-1"}`,
		`{"stream":"c-1","data":2,"unless_has":["C"]}`,
		`{"stream":"c-1","data":3,"unless_has":["C"]}`,
	} {
		l, err := appendline.Parse([]byte(text), defaults)
		if err == nil {
			l, err = appendline.Parse(appendline.Format(&l), defaults)
		}
		if err != nil || all.Add(&l) != nil {
			t.Fatalf("%s: %v", text, err)
		}
	}
	events := firn.To("c-1", firn.Any, firn.Draft{Type: "T", Data: []byte("2")}, firn.Draft{Type: "T", Data: []byte("3")})
	want := []firn.Write{firn.UnlessHas("a-1", "A"), firn.UnlessHas("b-1", "A", "B"), events, firn.UnlessHas("c-1", "C")}
	if !reflect.DeepEqual(all.Writes, want) {
		t.Errorf("got %+v", all.Writes)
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
		{`{"failIfEventsMatch":null}`, "is not a valid query"},
		{`{"failIfEventsMatch":{}}`, "0 items"},
		{`{"failIfEventsMatch":{"tags":["x"]}}`, `unknown key "tags"`},
		{begun + `,"After":1}`, `"After"`},
		{begun + `,"position":1}`, "unknown key"},
		{begun + `,"mark":"caught-up","at":1}`, `"mark"`},
		{begun + `,"data":1}`, "in a separate object"},
		{begun + `,"after":-1}`, "not a valid position"},
		{begun + `,"after":1,"after":9}`, "after"},
		{begun + `,"history":""}`, "history"},
		{begun + `,"prefix":""}`, "it is empty"},
		{begun + `,"prefix":"a","stream":"a-1"}`, "at most one"},
		{begun + `,"unless_has":["A"]}`, "two conditions"},
		{`{"unless_has":[]}`, "one or more types"},
		{`{"unless_has":["A"],"category":"a"}`, "one stream"},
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
