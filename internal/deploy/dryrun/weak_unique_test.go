//go:build integration

package dryrun

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
)

// planFor compares a change of folds in a store that has a stream item-N with one event for each data.
func planFor(t *testing.T, inForce []firn.Definition, next firn.Definition, data ...string) *Effects {
	t.Helper()
	store := firn.Memory()
	for i, text := range data {
		if _, err := store.Append(t.Context(), firn.To(fmt.Sprint("item-", i+1), firn.Any, firn.Draft{Type: "Set", Data: []byte(text)})); err != nil {
			t.Fatal(err)
		}
	}
	change := &Change{
		InForce: inForce, Next: []firn.Definition{next}, All: true, Succession: Succession{Moves: true},
		Needed: func(context.Context) iter.Seq2[firn.Snapshot, error] { return func(func(firn.Snapshot, error) bool) {} },
		Load:   func(context.Context, firn.LoadQuery) (firn.Loaded, error) { return firn.Loaded{}, nil },
	}
	effects, err := Compare(t.Context(), store, change, Options{Head: firn.Position(len(data)), Workers: 2, Failures: 1, Samples: 3})
	if err != nil {
		t.Fatal(err)
	}
	return effects
}

func uniqueFold(rules, expression string) firn.Definition {
	source := fmt.Appendf(nil, "{fold: item, category: item, %s, unique: {u: '%s'}}", rules, expression)
	return firn.Definition{Class: firn.FoldDefinition, Name: "item", Source: source, Numbers: firn.DecimalNumbers}
}

func TestUniqueThatHardlyRefuses(t *testing.T) {
	t.Parallel()
	const (
		merged  = `on: {Set: merge}`
		devices = `initial: {removed_at: null}, on: {Set: .serial = $event.data.serial, Removed: .removed_at = $event.occurred}`
		users   = `initial: {email: null}, on: {Set: '.tenant = $event.data.tenant | .email = ($event.data.email // null) | .id = $event.stream | .by = $event.id'}`
		seats   = `initial: {seats: []}, on: {Set: '.show = $event.data.show | .seats += [$event.data.seat]'}`
		pairs   = `on: {Set: '.pair = [$event.data.a, $event.data.b]'}`
	)
	for _, c := range []struct {
		rules, expression string
		data              []string
		instead           string // "": there is no note
	}{
		{devices, "[.serial, .removed_at]", nil, "select(.removed_at == null) | .serial"},
		{merged, "{serial, deletedAt}", []string{`{"serial":1}`, `{"serial":1,"deletedAt":"2027-01-01"}`}, "select(.deletedAt == null) | .serial"},
		{merged, "[.room, .guest, .left_at]", []string{`{"room":1,"guest":1}`}, "select(.left_at == null) | [.room, .guest]"},
		{`initial: {gone: null}, on: {Set: .n = $event.data.n, Left: .gone = true}`, "[.n, .gone]", []string{`{"n":1}`}, "select(.gone == null) | .n"},
		{merged, "[.show, .seats[]]", nil, ".seats[] as $item | [.show, $item]"},
		{seats, "select(.show) | {show, seats}", nil, "select(.show) | .seats[]? as $item | [.show, $item]"},
		{seats, ".seats", nil, ".seats[]?"},
		{merged, ".names", []string{`{"names":["a"]}`}, ".names[]?"},
		{merged, ".names | map(casefold)", []string{`{"names":["a"]}`}, ".names[]? | casefold"},
		{users, "[.id, .email]", nil, ".email"},
		{users, "[.tenant, .by, (.email | casefold)]", nil, "[.tenant, (.email | casefold)]"},
		{users, ".id", nil, ".email"},
		{users, ".email |= casefold", nil, ".email | casefold"},
		{merged, "[.id, .email]", []string{`{"id":1,"email":"a"}`, `{"id":"item-2","email":"a"}`}, ".email"},
		{users, ".email | values | ascii_downcase", []string{`{"tenant":1,"email":"jörg@x"}`}, ".email | values | casefold"},
		{users, "if .email == null then null else .email | ascii_downcase end", []string{`{"tenant":1,"email":"jörg@x"}`}, "if .email == null then null else .email | casefold end"},

		{devices, "select(.removed_at == null) | .serial", []string{`{"serial":1}`}, ""},
		{users, "[.tenant, .email]", nil, ""},
		{users, "[.tenant, .email]", []string{`{"tenant":1}`, `{"tenant":2}`}, ""},
		{users, ".email", []string{`{"tenant":1}`}, ""},
		{users, "[.tenant, (.email | ascii_downcase)]", []string{`{"tenant":"Müller","email":"A@x"}`}, ""},
		{merged, "[.doctor, .starts_at]", []string{`{"doctor":1}`, `{"doctor":1,"starts_at":"2027-01-01"}`}, ""},
		{merged, "[.book, .returned_on]", []string{`{"book":1,"returned_on":"2027-01-01"}`}, ""},
		{merged, ".name", []string{`{"name":"1"}`, `{"name":"2"}`}, ""},
		{seats, ".seats[]", []string{`{"show":1,"seat":1}`}, ""},
		{seats, ".show as $s | .seats[] | [$s, .]", []string{`{"show":1,"seat":1}`}, ""},
		{seats, ".seats | sort", []string{`{"show":1,"seat":1}`}, ""},
		{seats, ".seats | tojson", []string{`{"show":1,"seat":1}`}, ""},
		{pairs, ".pair", []string{`{"a":1,"b":2}`}, ""},
	} {
		notesOn := func(inForce []firn.Definition, expression string) []string {
			return slices.DeleteFunc(planFor(t, inForce, uniqueFold(c.rules, expression), c.data...).Warnings, func(note string) bool {
				return !strings.HasPrefix(note, "fold item: the unique constraint u ")
			})
		}
		notes := notesOn(nil, c.expression)
		if c.instead == "" && len(notes) > 0 || c.instead != "" && (len(notes) != 1 || !strings.Contains(notes[0], "`"+c.instead+"`")) {
			t.Errorf("%s on %s: the notes are %q, want %q", c.expression, c.data, notes, c.instead)
		}
		if c.instead == "" {
			continue
		}
		if notes := notesOn(nil, c.instead); len(notes) > 0 {
			t.Errorf("the remedy %s has the notes %q", c.instead, notes)
		}
		if notes := notesOn([]firn.Definition{uniqueFold("on: {Other: merge}", c.expression)}, c.expression); len(notes) > 0 {
			t.Errorf("%s is in force already, and has the notes %q", c.expression, notes)
		}
	}
}

func TestPlanOfAMovedUniqueFold(t *testing.T) {
	t.Parallel()
	for _, rules := range []string{"on: {Set: merge}", "on: {Set: .at = $event.data.at}"} {
		next := uniqueFold(rules, ".at")
		lenient := next
		lenient.Lenient = true
		for values, hasTimes := range map[[2]string]bool{{"a", "a"}: false, {"2027-03-01T09:00:00Z", "2027-03-01T10:00:00+01:00"}: true} {
			effects := planFor(t, []firn.Definition{lenient}, next, fmt.Sprintf(`{"at":%q}`, values[0]), fmt.Sprintf(`{"at":%q}`, values[1]))
			stops := slices.ContainsFunc(effects.Findings, func(f Finding) bool { return f.Harmful && strings.Contains(f.Text, "stored duplicates") })
			if pauses := strings.Contains(fmt.Sprint(effects.Notes), "index"); stops != hasTimes || pauses != hasTimes {
				t.Errorf("%s on %s: %+v, %q", rules, values, effects.Findings, effects.Notes)
			}
		}
	}
}
