//go:build integration

package erasure_test

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
)

func TestErasureKeepsTheAmountsOfALedger(t *testing.T) {
	const adds = `.balance += $event.data.amount | .name = $event.data.name`
	for _, c := range []struct {
		rule, erases string
		refused      bool
	}{
		{adds, `replace: {/name: ""}`, false},
		{adds, `replace: {/age: 0, /text: ""}`, false},
		{adds, `replace: {/amount: 0}`, true},
		{adds, `data: all`, true},
		{`.balance += ($event.data.text | tonumber)`, `replace: {/text: ""}`, true},
		{`merge`, `replace: {/age: 0}`, true},
		{`.n += 1`, `data: all`, false},
		{`ignore`, `data: all`, false},
	} {
		s := newShop(t)
		s.define(`{upcaster: personal, personal: [{type: Paid, subject: customer, ` + c.erases + `}]}`)
		paid := firn.Draft{Type: "Paid", Tags: []string{ada.Subject}, Data: []byte(`{"name":"Ada","age":36,"amount":10,"text":"2.50"}`)}
		if _, err := s.Append(t.Context(), firn.To("account-1", firn.Any, paid)); err != nil {
			t.Fatal(err)
		}
		s.constrain("Paid: "+c.rule, "'true'")

		_, err := s.erase(ada)
		refused := errors.Is(err, firn.ErrConflict) && strings.Contains(err.Error(), "the fold account has constraints")
		if refused != c.refused || !refused && err != nil {
			t.Errorf("%s, with %s: %v", c.rule, c.erases, err)
		}
		if refused && s.mustErase(firn.EraseRequest{Subject: ada.Subject, Force: true}).Events != 1 {
			t.Errorf("%s, with %s: the forced erasure has not changed the event", c.rule, c.erases)
		}
	}
}

func (s *shop) constrain(rules, constraint string) {
	s.defineConstrained("constraints:\n  only: " + constraint + "\non:\n  " + rules)
}

func (s *shop) defineConstrained(keys string) {
	source := "fold: account\ncategory: account\n" + keys
	body, _ := json.Marshal(map[string]any{"source": source, "category": "account", "constrained": true})
	s.apply(&command.Define{ID: firn.NewID(), Class: command.ClassFold, Name: []byte("account"), Body: body})
}

func TestErasureMayChangeUniqueValuesButNoConservedAmount(t *testing.T) {
	const ledger = "permanent: true\ninitial: {n: 0, text: EUR}\n"
	for keys, refused := range map[string]bool{
		"unique: {a: .text, b: .n}":                              false,
		ledger + "conserved: {money: .n}\nunique: {name: .text}": false,
		ledger + "conserved: {money: '{(.text): .n}'}":           true,
	} {
		s := newShop(t)
		s.define(`{upcaster: personal, personal: [{type: Paid, subject: customer, replace: {/text: x}}]}`)
		s.write(firn.To("account-1", firn.Any, firn.Draft{Type: "Paid", Tags: []string{ada.Subject}, Data: []byte(`{"amount":10,"text":"USD"}`)}))
		s.defineConstrained("on: {Paid: .text = $event.data.text | .n += $event.data.amount}\n" + keys)
		if _, err := s.erase(ada); errors.Is(err, firn.ErrConflict) != refused || err != nil && !refused {
			t.Errorf("%q: %v", keys, err)
		}
	}
}

func TestErasureMustNotBreakAFoldWithUniqueValues(t *testing.T) {
	for rule, refused := range map[string]bool{".text = ($event.data.text | ascii_downcase)": true, ".text = $event.data.text": false, "error($event.data.text)": false} {
		s := newShop(t)
		s.define(`{upcaster: personal, personal: [{type: Paid, subject: customer, replace: {/text: null}}]}`)
		s.write(firn.To("account-1", firn.Any, firn.Draft{Type: "Paid", Tags: []string{ada.Subject}, Data: []byte(`{"text":"Ada"}`)}))
		s.defineConstrained("unique: {name: .text}\non:\n  Paid: " + rule)
		if _, err := s.erase(ada); errors.Is(err, firn.ErrConflict) != refused || err != nil && !refused {
			t.Errorf("%s: %v", rule, err)
		}
	}
}

func TestErasureKeepsTheStatesOfALedger(t *testing.T) {
	const (
		names   = `Paid: .name = $event.data.text | .balance += $event.data.amount`
		holds   = "Paid: .holds[$event.data.text] = $event.data.amount\n  Other: del(.holds[$event.data.text])"
		release = "Other: .holds[$event.data.text] = $event.data.amount\n  Paid: del(.holds[$event.data.text])"
		covered = `.balance >= 0`
	)
	paid := firn.Draft{Type: "Paid", Tags: []string{ada.Subject}, Data: []byte(`{"amount":10,"text":"out"}`)}
	other := firn.Draft{Type: "Other", Data: paid.Data}
	stored := func(drafts ...firn.Draft) func(*shop) {
		return func(s *shop) { s.write(firn.To("account-1", firn.Any, slices.Clone(drafts)...)) }
	}
	scheduled := func(s *shop) {
		stored(other)(s)
		s.write(firn.ScheduleIn("later", time.Hour, firn.To("account-1", firn.Any, paid)))
	}
	after := func(life firn.Life) func(*shop) {
		return func(s *shop) {
			stored(other, paid)(s)
			_, err := s.Change(t.Context(), "account-1", firn.Any, life)
			s.must(err)
		}
	}
	for name, c := range map[string]struct {
		history                    func(*shop)
		rules, constraint, refusal string
	}{
		"a name":                  {stored(paid), names, covered, ""},
		"a merged name":           {stored(paid), `Paid: merge`, covered, ""},
		"a name in a list":        {stored(paid, paid), `Paid: .entries += [$event.data]`, covered, ""},
		"a scheduled name":        {scheduled, names, covered, ""},
		"a constrained name":      {stored(paid), names, `.name != ""`, "would change the state"},
		"a name among all fields": {stored(paid), names, `all(.[]; . != $event.data.payee)`, "would change the state"},
		"a name as a key":         {stored(paid), `Paid: .blocked[$event.data.text] = null`, `.blocked | keys | index("x") == null`, "would change the state"},
		"a name in a whole state": {stored(paid), names, `. != $before`, "would change the state"},
		"a name among amounts":    {stored(paid), `Paid: .entries += [$event.data]`, `all(.entries[]; .amount > 0)`, ""},
		"a direction":             {stored(paid), `Paid: .n += (if $event.data.text == "out" then -1 else 1 end)`, covered, "would change the state"},
		"a flag":                  {stored(paid), `Paid: .frozen = ($event.data.text == "out")`, covered, "would change the state"},
		"the key of a hold":       {stored(paid), holds, covered, "would change the state"},
		"half of a hold":          {stored(paid, other), holds, covered, "would change the state"},
		"a scheduled release":     {scheduled, release, covered, "would change the state"},
		"a rule that would fail":  {stored(paid), `Paid: if $event.data.text == "" then error("empty") else . end`, covered, "make the fold fail"},
		"a rule that fails now":   {stored(paid), `Paid: error($event.data.text)`, covered, "cannot be checked"},
		"a failing schedule":      {scheduled, `Paid: error($event.data.text)`, covered, "cannot be checked"},
		"a name that was checked": {stored(paid), `Paid: .text = $event.data.text`, `$event.data.text != ""`, ""},
		"a name to be checked":    {scheduled, `Paid: .n += 1`, `$event.data.text != ""`, "whether a scheduled event"},
		"a name beside a limit":   {stored(paid), `Paid: .owner = $event.data`, `.owner.amount > 0`, ""},
		"text for a later rule":   {stored(paid), names + "\n  Other: .n += (.name | length)", covered, "erasing /text"},
		"an earlier state":        {stored(paid, other), "Paid: .holds[$event.data.text] = 1\n  Other: del(.holds)", covered, "would change the state"},
		"a deleted stream":        {after(firn.Delete{}), holds, covered, ""},
		"a truncated stream":      {after(firn.Truncate{Before: 1}), names, covered, "truncated"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			s.define(`{upcaster: personal, personal: [{type: Paid, subject: customer, replace: {/text: ""}}]}`)
			c.history(s)
			s.constrain(c.rules, c.constraint)
			_, err := s.erase(ada)
			if c.refusal == "" {
				s.must(err)
				return
			}
			if !errors.Is(err, firn.ErrConflict) || !strings.Contains(err.Error(), c.refusal) {
				t.Fatalf("got %v, want a conflict with %q", err, c.refusal)
			}
			if forced := s.mustErase(firn.EraseRequest{Subject: ada.Subject, Force: true}); forced.Events+forced.Schedules == 0 {
				t.Error("the forced erasure has changed nothing")
			}
		})
	}
}
