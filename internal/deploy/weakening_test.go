package deploy

import (
	"strings"
	"testing"

	"github.com/firndb/firn"
)

func TestWeakenings(t *testing.T) {
	type all = []firn.Definition
	fold := func(name, rules string) firn.Definition {
		text := "{fold: " + name + ", category: a, permanent: true, constraints: {covered: .n >= 0}, on: {" + rules + "}}"
		return firn.Definition{Class: firn.FoldDefinition, Name: name, Source: []byte(text)}
	}
	up := func(name, rest string) firn.Definition {
		return firn.Definition{Class: firn.UpcasterDefinition, Name: name, Source: []byte("{upcaster: " + name + ", " + rest + "}")}
	}
	deleted := func(d firn.Definition) firn.Definition { return firn.Definition{Class: d.Class, Name: d.Name} }
	times := func(typ, factor string) string {
		return "steps: [{type: " + typ + ", from: 1, to: 2, jq: .n *= " + factor + "}]"
	}
	const (
		paid     = "Paid: .n += $event.data.n"
		onlyPaid = paid + ", '*': fail"
		anything = "'*': .n += $event.data.n"
		upcast   = `"Paid" are upcast differently`
	)
	account, tenfold := fold("f", paid), up("u", times("Paid", "10"))
	checksType := account
	checksType.Source = []byte(`{fold: f, category: a, on: {Other: merge}, constraints: {never: $event.type != "Paid"}}`)
	renames := up("r", "steps: [{type: Paid, from: 1, to: 1, renameType: Sent}]")
	spanning := func(keys string) firn.Definition {
		text := "{fold: f, category: a, permanent: true, initial: {n: 0}, on: {" + paid + "}, " + keys + "}"
		return firn.Definition{Class: firn.FoldDefinition, Name: "f", Source: []byte(text)}
	}
	conserved, unique := spanning("conserved: {money: .n}"), spanning("unique: {money: .n}")
	for name, c := range map[string]struct {
		inForce, next all
		want          string
	}{
		"a new step":                 {all{account}, all{tenfold}, upcast},
		"a changed step":             {all{account, tenfold}, all{up("u", times("Paid", "11"))}, upcast},
		"a deleted upcaster":         {all{account, tenfold}, all{deleted(tenfold)}, upcast},
		"a moved upcaster":           {all{account, tenfold}, all{up("u", "category: b, "+times("Paid", "10"))}, upcast},
		"a step after a rename":      {all{account, renames}, all{up("u", times("Sent", "10"))}, upcast},
		"a rename to a folded type":  {all{account}, all{up("u", "steps: [{type: Noted, from: 1, to: 1, renameType: Paid}]")}, upcast},
		"a step under the rule *":    {all{fold("f", anything)}, all{tenfold}, upcast},
		"an unreadable upcaster":     {all{account, up("u", "steps: 7")}, all{deleted(tenfold)}, "cannot be compared"},
		"a step for another type":    {all{account}, all{up("u", times("Noted", "10"))}, ""},
		"a step in another category": {all{account}, all{up("u", "category: b, "+times("Paid", "10"))}, ""},
		"a renamed upcaster":         {all{account, tenfold}, all{deleted(tenfold), up("v", times("Paid", "10"))}, ""},
		"personal rules":             {all{account}, all{up("u", "personal: [{type: Paid, subject: p, data: all}]")}, ""},
		"a step with the first fold": {nil, all{account, tenfold}, ""},
		"a renamed fold":             {all{account}, all{deleted(account), fold("g", paid)}, ""},
		"a renamed and changed fold": {all{account}, all{deleted(account), fold("g", "Paid: ignore")}, `the rule for "Paid"`},
		"a rule for a refused type":  {all{fold("f", onlyPaid)}, all{fold("f", onlyPaid+", Sent: merge")}, ""},
		"a rule for a new name":      {all{fold("f", onlyPaid), renames}, all{fold("f", onlyPaid+", Sent: ignore")}, `adds a rule for "Sent"`},
		"a rule for an ignored type": {all{account}, all{fold("f", paid+", Noted: merge")}, `adds a rule for "Noted"`},
		"an exception to the rule *": {all{fold("f", anything)}, all{fold("f", anything+", Paid: ignore")}, `adds a rule for "Paid"`},
		"a type in a constraint":     {all{checksType}, all{renames}, upcast},
		"a renamed quantity":         {all{conserved}, all{spanning("conserved: {cash: .n}")}, "it removes the conserved quantity money"},
		"a changed quantity":         {all{conserved}, all{spanning("conserved: {money: .n * 2}")}, "it changes the conserved quantity money"},
		"a name under another key":   {all{conserved}, all{unique}, "it removes the conserved quantity money"},
		"a changed unique value":     {all{unique}, all{spanning("unique: {money: .n + 1}")}, "it changes the unique constraint money"},
		"a deleted unique fold":      {all{unique}, all{deleted(unique)}, "it removes the unique constraint money"},
		"a step under conserved":     {all{conserved}, all{tenfold}, upcast},
		"a step under unique":        {all{unique}, all{tenfold}, upcast},
		"an added unique value":      {all{conserved}, all{spanning("conserved: {money: .n}, unique: {n: .n}")}, ""},
	} {
		got := ""
		for _, f := range Weakenings(c.inForce, c.next) {
			got += f.Text + "\n"
		}
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
