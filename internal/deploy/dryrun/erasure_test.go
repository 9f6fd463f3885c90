//go:build integration

package dryrun

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
)

// people returns a store with four events, and options with one definition in force.
func people(t *testing.T, class firn.DefinitionClass, source string) (memory, Options) {
	db := memory{firn.NewMemory(firn.MemoryOptions{})}
	tags := []string{"person:1"}
	for _, w := range []firn.Write{
		firn.To("p-1", firn.Any, firn.Draft{Type: "Joined", Tags: tags, Data: []byte(`{"name":"Ann","age":"30","home":{"city":"Bern"}}`)}),
		firn.To("p-1", firn.Any, firn.Draft{Type: "Greeted", Data: []byte(`{}`)}),
		firn.To("p-2", firn.Any, firn.Draft{Type: "Joined", Tags: tags, Data: []byte(`{"name":7,"age":"old"}`)}), // fails as stored
		firn.To("p-2", firn.Any, firn.Draft{Type: "Photo", Tags: tags, ContentType: "image/png", Data: []byte("png")}),
	} {
		if _, err := db.Append(t.Context(), w); err != nil {
			t.Fatal(err)
		}
	}
	return db, Options{Head: 4, Workers: 1, Failures: 10, Definitions: func(c firn.DefinitionClass) ([]firn.Definition, error) {
		if c != class || source == "" {
			return nil, nil
		}
		return []firn.Definition{{Class: c, Name: "d", Source: []byte(source)}}, nil
	}}
}

const (
	nameToNull  = "personal: [{type: Joined, subject: person, replace: {/name: null}}]"
	nameSchema  = `{"properties": {"name": {"type": "string"}}}`
	greeterFold = `{fold: d, category: p, on: {Joined: merge, Greeted: '.hello = (.name | ascii_upcase)'}}`
)

func TestErasureRules(t *testing.T) {
	for name, c := range map[string]struct {
		upcaster string
		class    firn.DefinitionClass
		source   string
		want     []string // the beginning of each failure, then of each note
	}{
		"harmless": {`personal: [{type: Joined, subject: person, replace: {/name: ""}}, {type: Photo, subject: person, data: all}]`, firn.FoldDefinition, greeterFold, nil},
		"step": {upcaster: `steps: [{type: Joined, from: 1, to: 2, convert: {/age: number}}], personal: [{type: Joined, subject: person, replace: {/age: x}}]`,
			want: []string{`@1 erasing by rule 1 of u: an event of type "Joined"`}},
		"schema": {nameToNull, firn.SchemaDefinition, `{"type": "Joined", "version": 1, "schema": ` + nameSchema + `}`,
			[]string{"@1 erasing by rule 1 of u: schema d: the data does not match"}},
		"schema of today's shape": {"steps: [{type: Joined, from: 1, to: 2}], " + nameToNull, firn.SchemaDefinition, `{"type": "Joined", "version": 2, "schema": ` + nameSchema + `}`,
			[]string{"@1 erasing by rule 1 of u: schema d"}},
		"schema of another category": {nameToNull, firn.SchemaDefinition, `{"type": "Joined", "version": 1, "category": "q", "schema": ` + nameSchema + `}`, nil},
		"fold, at a later event":     {nameToNull, firn.FoldDefinition, greeterFold, []string{"@2 erasing by rule 1 of u: fold d, once @1 is erased: "}},
		"not JSON": {upcaster: "personal: [{type: Photo, subject: person, replace: {/face: null}}]",
			want: []string{"@4 erasing by rule 1 of u: the event would not be erased, because its data", "personal rule 1 of u: no stored event has"}},
		"new tag": {upcaster: "tags: [{type: Joined, key: city, value: /home/city}], personal: [{type: Joined, subject: person, replace: {/home: {city: X}}}]",
			want: []string{`@1 erasing by rule 1 of u: the event would not be erased, because the replacement would derive the new tag "city:X"`}},
		"misspelt parts": {upcaster: "personal: [{type: Joined, subject: person, replace: {/name: x, /nick: x}, tags: [mail]}]",
			want: []string{`personal rule 1 of u: no stored event has anything to erase at "/nick" "tag mail"`}},
		"misspelt subject and type": {upcaster: "personal: [{type: Joined, subject: persno, data: all}, {type: Jioned, subject: person}]",
			want: []string{"personal rule 1 of u: none of its events has a tag persno:", "personal rule 2 of u: it matches no stored event"}},
		"some without the tag": {upcaster: "tags: [{type: Joined, key: city, value: /home/city}], personal: [{type: Joined, subject: city, replace: {/name: x}}]",
			want: []string{"personal rule 1 of u: events that erasures will miss, because they have no tag city:…: 1 of 2"}},
	} {
		t.Run(name, func(t *testing.T) {
			u := "{upcaster: u, " + c.upcaster + "}"
			db, o := people(t, c.class, c.source)
			r, notes := check(t, db, firn.UpcasterDefinition, u, nil, o)
			var got []string
			for _, f := range r.Erasure.Failures {
				got = append(got, fmt.Sprintf("@%d %s", f.Event.Position, f.Reason()))
			}
			got = slices.Concat(got, notes)
			ok := len(got) == len(c.want) && int(r.Erasure.Failed) == len(r.Erasure.Failures)
			for i := 0; ok && i < len(got); i++ {
				ok = strings.HasPrefix(got[i], c.want[i])
			}
			if !ok {
				t.Errorf("%d failed; got %q, want %q", r.Erasure.Failed, got, c.want)
			}
		})
	}
}

func TestNewFoldAndSchemaMeetErasedEvents(t *testing.T) {
	db, o := people(t, firn.UpcasterDefinition, "{upcaster: d, "+nameToNull+"}")
	for _, c := range []struct {
		class  firn.DefinitionClass
		source string
		at     firn.Position
	}{
		{firn.FoldDefinition, strings.Replace(greeterFold, "fold: d", "fold: u", 1), 2},
		{firn.SchemaDefinition, `{"type": "Joined", "version": 1, "schema": ` + nameSchema + `}`, 1},
	} {
		if r, _ := check(t, db, c.class, c.source, nil, o); r.Erasure.Failed != 1 || r.Erasure.Failures[0].Event.Position != c.at {
			t.Errorf("the %s: %+v; want a failure at %d", c.class, r, c.at)
		}
	}
}

func TestNoteOnAnErasureThatChangesAProtectedNumber(t *testing.T) {
	db := memory{firn.NewMemory(firn.MemoryOptions{})}
	credit := firn.Draft{Type: "Credited", Tags: []string{"p:1"}, Data: []byte(`{"name":"Ann","amount":5}`)}
	if _, err := db.Append(t.Context(), firn.To("a-1", firn.Any, credit, credit), firn.To("a-2", firn.Any, credit)); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		protection, rule string
		notes            int
	}{
		{"permanent: true", "replace: {/amount: 0}", 1},
		{"constraints: {covered: .n >= 0}", "replace: {/amount: 0}", 1},
		{"permanent: true", `replace: {/name: ""}`, 0},
		{"permanent: false", "replace: {/amount: 0}", 0},
	} {
		fold := "{fold: d, category: a, " + c.protection + ", on: {Credited: .n += $event.data.amount | .name = $event.data.name}}"
		_, o := people(t, firn.FoldDefinition, fold)
		o.Head = 3
		_, notes := check(t, db, firn.UpcasterDefinition, "{upcaster: u, personal: [{type: Credited, subject: p, "+c.rule+"}]}", nil, o)
		if len(notes) != c.notes || c.notes > 0 && !strings.Contains(notes[0], "changes numbers in the states of the fold d") {
			t.Errorf("%s, %s: the notes are %q", c.protection, c.rule, notes)
		}
	}
}

func TestNotesOnWhatPersonalRulesMiss(t *testing.T) {
	const (
		name = `personal: [{type: T, subject: p, replace: {/name: ""}}]`
		step = `steps: [{type: T, from: 1, to: 2, `
	)
	db := memory{firn.NewMemory(firn.MemoryOptions{})}
	_, err := db.Append(t.Context(), firn.To("s-1", firn.Any,
		firn.Draft{Type: "T", Tags: []string{"p:1"}, Data: []byte(`{"name":"Ann","id":1}`)},
		firn.Draft{Type: "T", Schema: 2, Tags: []string{"p:1"}, Data: []byte(`{"full":"Ann"}`)},
		firn.Draft{Type: "Met", Tags: []string{"p:1", "p:2"}, Data: []byte(`[{"id":2,"name":"Bo"}]`)}))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		checked, inForce string
		erasable         uint64
		note             string
	}{
		{name, step + `rename: {/name: /full}}]`, 2, ""},
		{step + `rename: {/name: /full}}]`, name, 2, ""},
		{step + `rename: {/name: /ful}}]`, name, 1, `rule 1 of other: "/name" matches nothing in version 2 of "T"`},
		{step + `jq: "{full: .name}"}]`, name, 1, `version 2 of "T", because of step T 1 to 2 of u: it runs jq`},
		{name, step + `jq: "{full: .name}"}]`, 1, `step T 1 to 2 of other: it runs jq`},
		{step + `rename: {/name: /full, /id: /no}}]`, name + `, tags: [{type: T, key: p, value: /id}]`, 2, "add a rule under tags"},
		{`personal: [{type: T, version: 1, subject: p, data: all}]`, `personal: [{type: X, subject: q}]`, 1, `version 2 of "T" that match no personal rule: 1`},
		{`personal: [{type: Met, subject: p, replace: {/*/name: ""}}]`, name, 2, "erases the fields of all: 1 of 1"},
		{`personal: [{type: Met, subject: p, item: /*/id, replace: {/*/name: ""}}]`, name, 2, ""},
	} {
		u := "{upcaster: u, " + c.checked + "}"
		inForce := []firn.Definition{{Class: firn.UpcasterDefinition, Name: "other", Source: []byte("{upcaster: other, " + c.inForce + "}")}}
		r, all := check(t, db, firn.UpcasterDefinition, u, inForce, Options{Head: 3, Workers: 1, Failures: 10})
		notes := strings.Join(all, "\n")
		if r.Erasure.Erasable != c.erasable || !strings.Contains(notes, c.note) || (notes == "") != (c.note == "") {
			t.Errorf("%s beside %s: %d erasable, notes %s", c.checked, c.inForce, r.Erasure.Erasable, notes)
		}
	}
}
