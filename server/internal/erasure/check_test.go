//go:build integration

package erasure_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

func placed(data string) firn.Draft { return firn.Draft{Type: "Placed", Data: []byte(data)} }

// appendAdas appends events, with Ada's tag unless they have tags.
func (s *shop) appendAdas(drafts ...firn.Draft) {
	s.t.Helper()
	for _, d := range drafts {
		if d.Tags == nil {
			d.Tags = []string{ada.Subject}
		}
		if _, err := s.Append(s.t.Context(), firn.To("order-1", firn.Any, d)); err != nil {
			s.t.Fatal(err)
		}
	}
}

func (s *shop) mustErase(r firn.EraseRequest) firn.Erasure {
	s.t.Helper()
	e, err := s.erase(r)
	if err != nil {
		s.t.Fatal(err)
	}
	return e
}

func (s *shop) wantFindings(e firn.Erasure, want ...string) {
	s.t.Helper()
	var got []string
	for _, f := range e.Findings {
		got = append(got, strings.TrimSpace(fmt.Sprint(f.Kind, " ", f.Type, " ", f.Path)))
	}
	if !e.Checked || !slices.Equal(got, want) {
		s.t.Errorf("the findings are %q, want %q; checked %t, repeated %t", got, want, e.Checked, e.Repeated)
	}
}

// replacing returns an upcaster with one rule for the type Placed.
func replacing(rule string) string {
	return "upcaster: personal\npersonal:\n- {type: Placed, subject: customer, " + rule + "}\n"
}

var (
	nameRule     = replacing(`replace: {/name: "[erased]"}`)
	itemRule     = replacing(`item: /g/*/id, replace: {/g/*/name: ""}`)
	versionRules = replacing(`version: 1, replace: {/name: ""}`) + `- {type: Placed, subject: customer, version: 2, replace: {/fullName: ""}}
tags: [{type: Placed, key: customer, value: /customer}]
`
)

// The dry run, the erasure and its repetitions must agree.
func TestFindings(t *testing.T) {
	named, renamed := placed(`{"name":"Ada"}`), firn.Draft{Type: "Placed", Schema: 2, Data: []byte(`{"fullName":"Ada Vale"}`)}
	for name, c := range map[string]struct {
		rules  string
		events []firn.Draft
		want   []string
	}{
		"chance": {
			replacing(`replace: {/name: "", /age: 0, /customer: null}`),
			[]firn.Draft{placed(`{"name":"Ada","age":42,"cents":42,"country":"Canada","customer":0}`), placed(`{"cents":1}`)}, nil,
		},
		"a followed rename":     {nameRule + "steps: [{type: Placed, from: 1, to: 2, rename: {/name: /fullName}}]", []firn.Draft{renamed}, nil},
		"a path within another": {replacing(`replace: {/home: {}, /home/street: ""}`), []firn.Draft{placed(`{"home":{"street":"Adaweg"}}`)}, nil},
		"an unknown version":    {nameRule, []firn.Draft{placed(`{"name":"A. V."}`), renamed}, []string{"unchanged_type Placed"}},
		"wrong paths": {
			replacing(`replace: {/name: "", /Mail: ""}, tags: [fone]`) + `- {type: Moved, subject: customer, replace: {/street: ""}}` + "\n- {type: Paid, subject: customer}",
			[]firn.Draft{named, {Type: "Moved", Data: []byte(`{"Street":"t"}`)}, {Type: "Paid"}, {Type: "Called"}},
			[]string{"no_rule Called", "unmatched_path Moved /street", "unmatched_path Placed /Mail", "unmatched_path Placed tag fone", "unchanged_type Moved"},
		},
		"copies": {
			nameRule,
			[]firn.Draft{{Type: "Placed", Data: []byte(`{"a": [[], {}, null, true, -1e3], "notes":["call \u0041DA!"]}`), Tags: []string{ada.Subject, "nick:ada"}, CorrelationID: "ada/1"}, named},
			[]string{"value_remains Placed /notes/*", "value_remains Placed correlation id", "value_remains Placed tag nick"},
		},
		"a short value": {
			nameRule, []firn.Draft{{Type: "Placed", Data: []byte(`{"name":"n","gift":"n"}`), Metadata: []byte(`{"imported":{"name":"n"}}`)}},
			[]string{"value_remains Placed metadata /imported/name"},
		},
		"values as keys": {
			nameRule, []firn.Draft{placed(`{"name":"Ada","by":{"Ada":{"sign":"Ada"}},"to":{"bo@example.com":"Ada"}}`)},
			[]string{"value_remains Placed /by/* (key)", "value_remains Placed /by/*/sign", "value_remains Placed /to/*"},
		},
		"text": {
			nameRule + "- {type: Mailed, subject: customer}", []firn.Draft{named, {Type: "Mailed", ContentType: "text/plain", Data: []byte("Dear Ada,")}},
			[]string{"value_remains Mailed data"},
		},
		"a float": {nameRule, []firn.Draft{named, {Type: "Placed", Data: named.Data, Tags: []string{"customer:0.0"}}}, []string{"similar_subject Placed"}},
		"as read": {
			replacing(`version: 2, replace: {/fullName: ""}`) + `steps: [{type: Placed, from: 1, to: 2, jq: '{fullName: .a, label: (.a + " " + .b)}'}]`,
			[]firn.Draft{placed(`{"a":"Ada","b":"Vale"}`), renamed},
			[]string{"value_remains Placed /label", "still_read Placed /fullName", "unfollowed_step Placed", "no_rule Placed"},
		},
		"a part of a value as a key": {nameRule, []firn.Draft{placed(`{"name":"Ada Vale","by":{"Ada":"Ada Vale"}}`)}, []string{"value_remains Placed /by/*"}},
		"a value like a field's name": {
			replacing(`replace: {/mail: "", /contacts: []}`), []firn.Draft{placed(`{"mail":"a@b.c","contacts":[{"kind":"mail"}]}`)}, nil,
		},
		"a namesake's own item": {
			replacing(`item: /g/*/id, replace: {/g/*/name: "", /g/*/kin: ""}`),
			[]firn.Draft{{Type: "Placed", Data: []byte(`{"g":[{"id":0,"name":"Vale","kin":"Bo"},{"id":1,"name":"Vale","kin":"Vale"}]}`), Tags: []string{ada.Subject, "customer:1"}}},
			[]string{"value_remains Placed /g/*/kin"},
		},
		"nobody's item": {
			itemRule,
			[]firn.Draft{{Type: "Placed", Data: []byte(`{"g":[{"id":0,"name":"Vale"},{"id":1,"name":"Vale"},{"name":"Vale"}]}`), Tags: []string{ada.Subject, "customer:1"}}},
			[]string{"value_remains Placed /g/*/name"},
		},
		"no own item in one event": {
			itemRule, []firn.Draft{placed(`{"g":[{"id":0,"name":"Ada"}]}`), placed(`{"g":[{"ID":0,"name":"Vale"}]}`)}, []string{"unmatched_path Placed /g/*/id"},
		},
		"paths in a text": {
			nameRule + "- {type: Placed, subject: customer, tags: [mail]}",
			[]firn.Draft{named, {Type: "Placed", ContentType: "text/plain", Data: []byte("Vale"), Tags: []string{ada.Subject, "mail:m"}}}, []string{"unmatched_path Placed /name"},
		},
		"jq moves the subject's id": {
			versionRules + "steps: [{type: Placed, from: 1, to: 2, jq: '{customer: .buyer, fullName: .name}'}]",
			[]firn.Draft{{Type: "Placed", Data: []byte(`{"buyer":0,"name":"Ada"}`), Tags: []string{}}, renamed}, []string{"unfollowed_step Placed"},
		},
		"jq keeps the subject's id": {
			versionRules + "steps: [{type: Placed, from: 1, to: 2, jq: '{customer, fullName: .name}'}]",
			[]firn.Draft{placed(`{"customer":0,"name":"Ada"}`), renamed}, nil,
		},
		"a failing step": {nameRule + "steps: [{type: Placed, from: 1, to: 2, convert: {/n: integer}}]", []firn.Draft{placed(`{"name":"Ada","n":"x"}`)}, []string{"unchecked"}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			s.define(c.rules)
			s.appendAdas(c.events...)
			plan, err := s.Plan(t.Context(), ada)
			if err != nil {
				t.Fatal(err)
			}
			s.wantFindings(plan, c.want...)
			for range 3 {
				s.wantFindings(s.mustErase(ada), c.want...)
			}
			for e, err := range s.Read(t.Context(), firn.Query{Stream: firn.ErasuresStream}) {
				if err != nil || strings.Contains(string(e.Data), "Ada") {
					t.Errorf("the record has %s, %v", e.Data, err)
				}
			}
		})
	}
}

func TestAFindingLastsUntilTheValueIsGone(t *testing.T) {
	s := newShop(t)
	s.define(nameRule)
	s.appendAdas(placed(`{"name":"Ada","note":"for Ada"}`))
	s.mustErase(ada)
	s.appendAdas(placed(`{"name":"Late","note":"fragile"}`))
	late := s.mustErase(ada)
	s.wantFindings(late, "value_remains Placed /note")
	if late.Findings[0].Events != 1 {
		t.Errorf("the harmless note counts: %v", late.Findings)
	}
	s.define(replacing(`replace: {/name: "[erased]", /note: "[erased]"}`))
	s.wantFindings(s.mustErase(ada))
	s.wantFindings(s.mustErase(ada))
}

func TestFindingsAreBounded(t *testing.T) {
	s := newShop(t)
	s.define(nameRule)
	data := `{"name":"Ada"`
	for i := range 99 {
		data += fmt.Sprintf(`,"a%d":"Ada","b%[1]d":"Ada"`, i)
	}
	s.appendAdas(slices.Repeat([]firn.Draft{placed(data + "}")}, 12)...)
	for range 2 {
		f := s.mustErase(ada).Findings
		if len(f) != 100 || f[0].Kind != firn.FindingValueRemains || f[0].Detail == "" || f[1].Events != 12 || len(f[1].Positions) != 10 {
			t.Errorf("%d findings: %v", len(f), f)
		}
	}
}

func TestCheckOfAnInterruptedErasure(t *testing.T) {
	for _, deposed := range []bool{false, true} {
		s := newShop(t)
		s.define(nameRule)
		s.appendAdas(placed(`{"name":"Ada","note":"for Ada"}`))
		steps := 0
		s.before = func(command.Item) error {
			steps++
			if steps == 3 && deposed {
				return firn.Errorf(firn.ErrNotLeader, "deposed")
			} else if steps == 3 {
				s.define(nameRule + "# changed")
			}
			return nil
		}
		r, want := firn.EraseRequest{ID: firn.NewID(), Subject: ada.Subject}, []string{"value_remains Placed /note"}
		if _, err := s.erase(r); errors.Is(err, firn.ErrNotLeader) != deposed {
			t.Fatal(err)
		}
		if deposed {
			want = slices.Insert(want, 0, "unchecked")
		}
		s.lead()
		s.wantFindings(s.mustErase(r), want...)
		s.wantFindings(s.mustErase(ada), want...)
	}
}

func TestValuesThatAnotherErasureReplacedAreUnchecked(t *testing.T) {
	s := newShop(t)
	s.define(nameRule)
	s.appendAdas(placed(`{"name":"Ada"}`), firn.Draft{Type: "Placed", Data: []byte(`{"name":"Vale"}`), Tags: []string{ada.Subject, "customer:1"}})
	s.wantFindings(s.mustErase(firn.EraseRequest{Subject: "customer:1", Force: true}))
	s.wantFindings(s.mustErase(ada), "unchecked")
}

func TestANullBesideAnotherErasureWasNotReplaced(t *testing.T) {
	s := newShop(t)
	s.define(nameRule + `- {type: Placed, subject: driver, replace: {/driver: ""}}`)
	s.appendAdas(placed(`{"name":"Ada"}`), firn.Draft{Type: "Placed", Data: []byte(`{"name":null,"driver":"Dan"}`), Tags: []string{ada.Subject, "driver:1"}})
	s.mustErase(firn.EraseRequest{Subject: "driver:1"})
	s.wantFindings(s.mustErase(ada))
}
