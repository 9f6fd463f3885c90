package upcaster_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/upcaster"
)

func TestTagRule(t *testing.T) {
	for _, c := range []struct{ rule, stream, data, want string }{
		{"value: /a", "x-1", `{"a":"\u00e4"}`, "k:ä"},
		{"value: /a/b", "x-1", `{"a":{"b":1.50}}`, "k:1.50"},
		{"value: /a", "x-1", `{"a":[1,true,null,{},[2],"","b ","c\n","d"]}`, "k:1 k:true k:d"},
		{"value: /a", "x-1", `{"a":"` + strings.Repeat("x", firn.TagBytesMax) + `"}`, ""},
		{"value: /a", "x-1", `{"b":1}`, ""},
		{"value: /a", "x-1", `{"a":1`, ""},
		{"value: /a", "y-1", `{"a":1}`, ""},
		{"value: /a, version: 1", "x-1", `{"a":1}`, "k:1"},
		{"value: /a, version: 2", "x-1", `{"a":1}`, ""},
		{"value: stream", "x-1-2", `no JSON`, "k:1-2"},
	} {
		rule := mustParse(t, "{upcaster: u, category: x, tags: [{type: T, key: k, "+c.rule+"}]}").Tags[0]
		got := rule.AppendTags(nil, c.stream, upcaster.Shape{Type: "T", ContentType: firn.JSON, Data: []byte(c.data)})
		if !slices.Equal(got, strings.Fields(c.want)) {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

// Stores keep the hash of this text.
func TestTagRuleIdentity(t *testing.T) {
	rule := mustParse(t, "{upcaster: u, category: x, tags: [{type: Tä, version: 2, key: k, value: /a}]}").Tags[0]
	if got, want := rule.String(), `"x" "T\u00e4" 2 "k" "/a"`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestTagRulesRefused(t *testing.T) {
	for rule, want := range map[string]string{
		"":                                    "0 rules",
		"{key: k, value: /a}":                 "a type must be",
		"{type: T, key: 'k:', value: /a}":     `key: "k:"`,
		"{type: T, key: k}":                   "requires a value",
		"{type: T, key: k, value: room}":      "room",
		"{type: T, key: k, value: /a, jq: .}": `unknown key "jq"`,
	} {
		if _, err := upcaster.Parse([]byte("{upcaster: u, tags: ["+rule+"]}"), firn.BinaryNumbers); !strings.Contains(errorText(err), want) {
			t.Errorf("%s: got %v, want %q", rule, err, want)
		}
	}
}

func TestCheckCountsTaggedEvents(t *testing.T) {
	r, _ := upcaster.NewRegistry(mustParse(t, "{upcaster: u, tags: [{type: T, key: k, value: /a}]}"))
	report, err := reportOn(t, r, func(yield func(firn.Event, error) bool) {
		for _, data := range []string{`{"a":1}`, `{"b":1}`} {
			if !yield(firn.Event{Stream: "x", Type: "T", ContentType: firn.JSON, Data: []byte(data)}, nil) {
				return
			}
		}
	})
	if err != nil || report.Changed != 1 || !slices.Equal(report.Samples[0].After.Tags, []string{"k:1"}) {
		t.Errorf("%+v, %v", report, err)
	}
}
