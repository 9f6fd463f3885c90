package upcaster_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/upcaster"
)

// personalRules returns the rules for customers, after they were stored and read again.
func personalRules(t *testing.T, rules string) *upcaster.Personal {
	t.Helper()
	d, err := upcaster.Parse([]byte("upcaster: u\ntags: [{type: T, key: customer, value: /customer}]\npersonal: ["+rules+"]"), firn.BinaryNumbers)
	if err != nil {
		t.Fatal(err)
	}
	stored, err := json.Marshal(upcaster.PersonalRules("customer", []*upcaster.Definition{d}))
	if err != nil {
		t.Fatal(err)
	}
	p, err := upcaster.ParsePersonal(stored)
	if err != nil || !p.DerivesAs([]*upcaster.Definition{d}) || p.DerivesAs(nil) {
		t.Fatalf("%s: %v", stored, err)
	}
	return p
}

func TestPersonalFields(t *testing.T) {
	for _, c := range []struct{ rule, data, want, changed string }{
		{`replace: {/name: "", /address: null}`, `{"name":"Ada","address":{"city":"X"},"cents":1.10}`, `{"name":"","address":null,"cents":1.10}`, "/address /name"},
		{`replace: {/name: "<gone>"}`, `{"name":"Ada"}`, `{"name":"<gone>"}`, "/name"},
		{`replace: {/name: ""}`, `{ "name": "", "a": 1 }`, `{ "name": "", "a": 1 }`, ""},
		{`replace: {/name: "", /a/b: ""}`, `{"name":null,"a":3}`, `{"name":null,"a":3}`, ""},
		{`replace: {/guests/*/name: ""}`, `{"guests":[{"name":"A"},{"n":1},{"name":"B"}]}`, `{"guests":[{"name":""},{"n":1},{"name":""}]}`, "/guests/*/name"},
		{`replace: {/phones/*: ""}`, `{"phones":{"home":"1","work":"2"}}`, `{"phones":{"home":"","work":""}}`, "/phones/*"},
		{`replace: {/*/*/0: 0}`, `[[[5,6]]]`, `[[[0,6]]]`, "/*/*/0"},
		{`replace: {/name: ""}`, `{"name":"Ada","name":"Bo"}`, `{"name":""}`, "/name"},
		{`replace: {/name: ""}`, `{"n\u0061me":"Ada"}`, `{"n\u0061me":""}`, "/name"},
		{`data: all`, `{"name":"Ada"}`, `{}`, "data"},
		{`version: 1`, `{"name":"Ada"}`, `{"name":"Ada"}`, ""},
	} {
		e := firn.Event{Stream: "s-1", Type: "T", ContentType: firn.JSON, Data: []byte(c.data)}
		original := e.Data
		changed, ruled := personalRules(t, "{type: T, subject: customer, "+c.rule+"}").Erase(&e)
		if !ruled || string(e.Data) != c.want || strings.Join(changed, " ") != c.changed || string(original) != c.data {
			t.Errorf("%s on %s: %s, changed %q, ruled %t", c.rule, c.data, e.Data, changed, ruled)
		}
	}
}

func TestPersonalMetadataAndTags(t *testing.T) {
	p := personalRules(t, `{type: T, subject: customer, data: all, metadata: {/ip: null}, tags: [mail]}`)
	e := firn.Event{Type: "T", ContentType: "image/png", Data: []byte("face"), Metadata: []byte(`{"ip":"::1","v":2}`), Tags: []string{"mail:a@example.com", "customer:7"}}
	changed, _ := p.Erase(&e)
	if len(e.Data) > 0 || string(e.Metadata) != `{"ip":null,"v":2}` || !slices.Equal(e.Tags, []string{"customer:7"}) || len(changed) != 3 {
		t.Errorf("%+v, changed %q", e, changed)
	}
	if !p.Concerns(&e, "customer:7") || p.Concerns(&e, "customer:8") {
		t.Error("the stored tag does not decide about the subject")
	}
}

func TestEventsThatNoPersonalRuleFits(t *testing.T) {
	p := personalRules(t, `{type: T, version: 1, subject: customer, replace: {/name: ""}}, {type: U, subject: clerk, data: all}`)
	for _, e := range []firn.Event{
		{Type: "U", ContentType: firn.JSON, Data: []byte(`{"name":"Ada"}`)},
		{Type: "T", Schema: 2, ContentType: firn.JSON, Data: []byte(`{"name":"Ada"}`)},
		{Type: "T", ContentType: "text/plain", Data: []byte(`Ada`)},
		{Type: "T", ContentType: firn.JSON, Data: []byte(`{"name":"Ada"`)},
	} {
		if changed, ruled := p.Erase(&e); ruled || changed != nil || !strings.Contains(string(e.Data), "Ada") {
			t.Errorf("%+v: changed %q, ruled %t", e, changed, ruled)
		}
	}
}

func TestFaultyPersonalRules(t *testing.T) {
	for rule, want := range map[string]string{
		`{type: T, replace: {/name: ""}}`:                       "subject",
		`{type: T, subject: "customer:78"}`:                     "such as customer",
		`{type: T, subject: c, replace: {name: ""}}`:            "name",
		`{type: T, subject: c, data: none}`:                     "use all",
		`{type: T, subject: c, data: all, replace: {/a: 1}}`:    "both",
		`{type: T, subject: c, tags: ["mail:x"]}`:               "before its colon",
		`{type: T, subject: c, item: /id}`:                      "has no *",
		`{type: T, subject: c, item: ""}`:                       "use the path of a field",
		`{type: T, subject: c, item: /g/*/id, data: all}`:       "both item",
		`{type: T, subject: c, item: /g/*, replace: {/n: 0}}`:   "not within the item",
		`{type: T, subject: c, fields: [/a]}`:                   "unknown key",
		`{type: T, subject: c, replace: {/customer: "erased"}}`: "is the source of the tag customer",
	} {
		_, err := upcaster.Parse([]byte("upcaster: u\ntags: [{type: T, key: customer, value: /customer}]\npersonal: ["+rule+"]"), firn.BinaryNumbers)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v; want %q in it", rule, err, want)
		}
	}
}

// A schedule may fire after an erasure has replaced its values, and before that reads the events.
func TestEventFiredDuringAnErasureIsChecked(t *testing.T) {
	rules := personalRules(t, `{type: T, subject: customer, replace: {/name: ""}}`)
	for cause, wantUnchecked := range map[string]bool{"schedule": false, "other": true} {
		check := upcaster.NewErasureCheck(upcaster.ErasureCheckOptions{Subject: "customer:7", Rules: rules, Today: rules})
		e := firn.Event{Stream: "s-1", Type: "T", ContentType: firn.JSON, CausationID: "schedule", Data: []byte(`{"customer":7,"name":"Ada"}`)}
		check.Before(&e)
		e.Position, e.CausationID, e.Erased, e.Data = 5, cause, true, []byte(`{"customer":7,"name":""}`)
		check.Before(&e)
		unchecked := slices.ContainsFunc(check.Findings(), func(f firn.ErasureFinding) bool { return strings.Contains(f.Detail, "replaced earlier") })
		if unchecked != wantUnchecked {
			t.Errorf("caused by %s: %+v", cause, check.Findings())
		}
	}
}
