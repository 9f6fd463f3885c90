//go:build integration

package main

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
)

// store appends events that are written as "stream Type data".
func (o *overTCP) store(events ...string) {
	var lines string
	for _, e := range events {
		parts := strings.SplitN(e, " ", 3)
		lines += fmt.Sprintf(`{"stream":%q,"type":%q,"data":%s}`+"\n", parts[0], parts[1], append(parts, "{}")[2])
	}
	if r := o.run(lines, "append", "--stdin"); r.status != exitDone {
		o.t.Fatal(r.err)
	}
}

// planOf returns the plan for some documents, and the names of its harmful findings and likely mistakes.
func (o *overTCP) planOf(documents ...string) (plan deploy.Report, names string) {
	r := o.run("", "apply", "--dry-run", definitions(o.t, documents...))
	if err := json.Unmarshal([]byte(r.out), &plan); err != nil {
		o.t.Fatalf("%s: %s%s", documents, r.out, r.err)
	}
	var all []string
	for _, f := range plan.Findings {
		all = append(all, f.Name)
	}
	for _, w := range plan.Warnings {
		all = append(all, w.Name)
	}
	return plan, strings.Join(strings.Fields(strings.Join(all, " ")), " ")
}

const (
	orderRules = `Placed: .status = "held", Settled: .status = "settled"`
	delivered  = orderRules + `, Delivered: .status = "delivered"`
)

func ordersView(rules, more string) string {
	return "{view: orders, category: order, columns: {status: text}, on: {" + rules + "}" + more + "}"
}

func orderFold(rules string) string { return "{fold: order, category: order, on: {" + rules + "}}" }

func startWithOrders(t *testing.T) *overTCP {
	o := startNodes(t, 1)
	o.store(`order-1 Placed {"why":"gift","at":"a"}`, `order-1 Delivered {"at":"b"}`, `order-1 Settled {"at":"a"}`, `order-2 Placed {"why":"own","at":"a"}`)
	return o
}

func TestThePlanSaysWhenThePastChanges(t *testing.T) {
	t.Parallel()
	o := startWithOrders(t)
	const (
		named   = "{view: orders, category: order, fold: order, columns: {status: text}}"
		byPlace = "{view: orders, category: order, key: '%s', on: {'*': .type = $event.type}, columns: {type: text}}"
		settles = "Placed: .n = 1, Delivered: .n = 1, Settled: '%s'"
	)
	for name, c := range map[string]struct {
		before, after []string
		want          string
		position      int
	}{
		"a rule":            {[]string{ordersView(orderRules, "")}, []string{ordersView(delivered, "")}, "past:view/orders", 2},
		"a kept history":    {[]string{ordersView(orderRules, ", history: 1d")}, []string{ordersView(delivered, ", history: 1d")}, "past:view/orders", 2},
		"a named fold":      {[]string{orderFold(orderRules), named}, []string{orderFold(delivered)}, "past:fold/order past:view/orders", 2},
		"an upcaster":       {[]string{ordersView(orderRules, "")}, []string{"{upcaster: u, category: order, steps: [{type: Delivered, from: 1, to: 2, renameType: Settled}]}"}, "past:view/orders", 2},
		"a key":             {[]string{fmt.Sprintf(byPlace, `$event.data.at | select(. == "a")`)}, []string{fmt.Sprintf(byPlace, `$event.data.at | "a"`)}, "past:view/orders", 2},
		"a later beginning": {[]string{ordersView(`Delivered: .status = "x", Settled: .status = "x"`, ", initial: null")}, []string{ordersView(`Settled: .status = "x"`, ", initial: null")}, "past:view/orders", 2},
		"an earlier one":    {[]string{ordersView(`Settled: .status = "x"`, ", initial: null")}, []string{ordersView(`Delivered: .status = "x", Settled: .status = "x"`, ", initial: null")}, "past:view/orders", 2},
		"an earlier field":  {[]string{orderFold("Settled: .a.b = 1, Placed: .a.c = 1")}, []string{orderFold("Settled: .a.b = 1, Placed: .a.c = 1, Delivered: .a.b = 1")}, "past:fold/order", 2},
		"today's rows too":  {[]string{ordersView(orderRules, "")}, []string{ordersView(strings.Replace(orderRules, "held", "open", 1), "")}, "rows:view/orders", 1},

		"no history":       {[]string{ordersView(orderRules, ", history: false")}, []string{ordersView(delivered, ", history: false")}, "", 0},
		"a new type":       {[]string{ordersView(orderRules, "")}, []string{ordersView(orderRules+`, Lost: .status = "lost"`, "")}, "", 0},
		"the same results": {[]string{orderFold(orderRules), named}, []string{orderFold(strings.Replace(orderRules, `"held"`, `"he" + "ld"`, 1))}, "", 0},
		"a new column":     {[]string{ordersView(orderRules, "")}, []string{strings.Replace(ordersView(orderRules+", Delivered: .at = $event.data.at", ""), "text", "text, at: text", 1)}, "", 0},
		"a passing field":  {[]string{orderFold(fmt.Sprintf(settles, "{n: 2}"))}, []string{orderFold(strings.Replace(fmt.Sprintf(settles, "{n: 2}"), "1", "1 | .why = $event.data.why", 1))}, "", 0},
		"new rows":         {[]string{ordersView(`Lost: .status = "x"`, ", initial: null")}, []string{ordersView(orderRules, ", initial: null")}, "", 0},
	} {
		o.want(exitDone, "", "apply", "--yes", "--wait=false", definitions(t, "{view: orders, absent: true}", "{fold: order, absent: true}"))
		o.want(exitDone, "", "apply", "--yes", "--wait=false", definitions(t, c.before...))
		plan, names := o.planOf(c.after...)
		i := slices.IndexFunc(plan.Findings, func(f dryrun.Finding) bool { return f.Since != nil })
		if names != c.want || (i >= 0) != (c.position > 0) || i >= 0 && (int(plan.Findings[i].Since.Position) != c.position || plan.Findings[i].Since.Time.IsZero()) {
			t.Errorf("%s: got %q, want %q: %+v %q", name, names, c.want, plan.Findings, plan.Notes)
		}
	}
}

func TestAChangedPastNeedsConfirmation(t *testing.T) {
	t.Parallel()
	o := startWithOrders(t)
	o.want(exitDone, `"applied":true`, "apply", definitions(t, ordersView(orderRules, "")))
	dir := definitions(t, ordersView(delivered, ""))
	o.want(exitOther, `order-1: at @2, status "held" → "delivered"`, "apply", "--examples=3", dir, "-o", "text")
	r := o.run("", "apply", dir, "--examples", "0")
	if !strings.Contains(r.out, "the past of 1 row changes, from 2") || strings.Contains(r.out, "order-1") {
		t.Errorf("without examples: %s", r.out)
	}
	if r := o.run(ordersView(delivered, ""), "view", "create", "-", "--dry-run"); !strings.Contains(r.err, "warning: view orders: the past of 1 row changes") {
		t.Errorf("view create: %s", r.err)
	}
}

func TestAPipelineAcceptsNamesOrAPlan(t *testing.T) {
	t.Parallel()
	o := startWithOrders(t)
	o.want(exitDone, `"applied":true`, "apply", definitions(t, ordersView(orderRules, ""), orderFold(orderRules)))
	next := []string{ordersView(delivered, ""), orderFold(delivered), "{view: lines, category: order, key: $event.position, on: {Placed: $event.data}, columns: {whyy: text}}"}
	dir := definitions(t, next...)
	const both, note = "past:view/orders,past:fold/order", "note:view/lines:column-whyy-reads-.whyy"
	o.want(exitOther, "    --accept past:fold/order\n", "apply", dir, "--accept", "past:view/orders", "-o", "text")
	o.want(exitDone, "", "apply", dir, "--dry-run", "--accept", both)
	o.want(exitOther, "    --accept "+note+"\n", "apply", dir, "--dry-run", "--accept", both, "--fail-on-warning", "-o", "text")
	o.want(exitDone, "", "apply", dir, "--dry-run", "--accept", both, "--accept", note, "--fail-on-warning")
	if r := o.run("", "apply", dir, "--accept", "past:view/order,past:fold/order"); r.status != exitOther || !strings.Contains(r.err, "did you mean past:view/orders?") {
		t.Errorf("a misspelt name: exit %d: %s", r.status, r.err)
	}

	pastOnly, _ := o.planOf(next...)
	o.want(exitUsage, "", "apply", dir, "--plan", "")
	o.want(exitConflict, "", "apply", definitions(t, next[:2]...), "--plan", pastOnly.Fingerprint)
	o.want(exitDone, "", "apply", definitions(t, "{fold: other, category: other, on: {}}"))
	o.want(exitConflict, "", "apply", dir, "--plan", pastOnly.Fingerprint, "--yes")
	o.want(exitDone, "", "apply", "--yes", definitions(t, "{fold: other, absent: true}"))

	o.store("order-2 Delivered")
	if r := o.run("", "apply", dir, "--plan", pastOnly.Fingerprint, "--yes"); r.status != exitOther || !strings.Contains(r.err, "did not have states:fold/order, rows:view/orders") {
		t.Errorf("another harm: exit %d: %s", r.status, r.err)
	}
	reviewed, _ := o.planOf(next...)
	o.store("order-2 Settled", `order-3 Placed {"why":"x"}`)
	o.want(exitDone, `"applied":true`, "apply", dir, "--plan", reviewed.Fingerprint, "--fail-on-warning")
	o.want(exitDone, `"changes":[]`, "apply", dir, "--plan", reviewed.Fingerprint)
}

func TestNotesOnEmptyColumns(t *testing.T) {
	t.Parallel()
	o := startWithOrders(t)
	const empty = "note:view/v:column-c-reads-.c"
	view := func(fields string) string { return "{view: v, category: order, columns: {c: text}, " + fields + "}" }
	const perEvent = "key: $event.position, on: {Placed: .c = $event.data.why, Settled: ignore}"
	for fields, want := range map[string]string{
		perEvent: "",
		`initial: {c: none}, on: {Settled: .c = "x"}`:                    "",
		`key: $event.data.at, on: {"*": '.c = ([.c // "", "x"] | max)'}`: "",
		`initial: null, on: {Lost: .c = "x"}`:                            "",
		`on: {Placed: .n = 1, Lost: .c = "x"}`:                           "",
		`on: {Placed: .c = $event.data.reason}`:                          "",
		`on: {Placed: merge}`:                                            "",
		`on: {Placed: .C = $event.data.why, Settled: merge}`:             empty,
		`on: {Placed: .d = "x"}`:                                         empty,
	} {
		if plan, names := o.planOf(view(fields)); names != want || len(plan.Notes) != len(plan.Warnings) {
			t.Errorf("%s: got %q, want %q: %q", fields, names, want, plan.Notes)
		}
	}
}

func TestAProtectionThatStaysNeedsNoConsent(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	o.store(`purse-1 Credited {"amount":10}`, `purse-1 Debited {"amount":1}`, "purse-1 Noted", `purse-2 Debited {"amount":1}`)
	const rules = `Credited: .balance += $event.data.amount, Debited: 'if .frozen then error("frozen") end | .balance -= $event.data.amount', Fined: .balance -= 5`
	purse := func(changes ...string) string {
		text := "{fold: purse, category: purse, initial: {balance: 0}, on: {" + rules + "}, constraints: {covered: .balance >= -(.limit // 0), small: '$event.type != \"Credited\" or ($event.data.amount // 0) < 100'}}"
		return strings.NewReplacer(changes...).Replace(text)
	}
	step := func(typ, operation string) string {
		return "{upcaster: u, category: purse, steps: [{type: " + typ + ", from: 1, to: 2, " + operation + "}]}"
	}
	o.want(exitDone, `"applied":true`, "apply", "--yes", definitions(t, purse()))
	const cents, lost = "rename: {/amount: /cents}", "protection:fold/purse:"
	inCents := []string{purse("-= $event.data.amount", "-= $event.data.cents"), step("Debited", cents)}
	for name, c := range map[string]struct {
		next []string
		want string // "": nothing is harmful
	}{
		"a corrected upcaster":           {inCents, lost + "event-type-Debited-upcast-differently"},
		"a new type":                     {[]string{purse("Fined:", "Refunded: .balance += $event.data.amount, Fined:")}, ""},
		"a rule for a stored one":        {[]string{purse("Fined:", "Noted: .noted = true, Fined:")}, ""},
		"a new field":                    {[]string{purse("{balance: 0}", "{balance: 0, n: 0}", "Credited: ", "Credited: .n += 1 | ")}, ""},
		"a field like an event's":        {[]string{purse("Credited: ", "Credited: .amount = $event.data.amount | ")}, ""},
		"a wrong upcaster":               {[]string{step("Debited", "jq: .amount *= 2")}, lost + "event-type-Debited-upcast-differently"},
		"a rule without events":          {[]string{purse(".balance -= 5", "ignore")}, lost + "changes-rule-Fined"},
		"a removed error":                {[]string{purse(`if .frozen then error("frozen") end | `, "")}, lost + "changes-rule-Debited"},
		"a branch without events":        {[]string{purse(`error("frozen")`, `error("frozen") else . `, "if .frozen", "if .frozen and .balance < 0")}, lost + "changes-rule-Debited"},
		"rounding that is idle":          {[]string{purse("-= $event.data.amount", "-= ($event.data.amount | round(0))")}, lost + "changes-rule-Debited"},
		"an operand that is zero":        {[]string{purse("-= $event.data.amount", "-= $event.data.amount - ($event.data.fee // 0)")}, lost + "changes-rule-Debited"},
		"another unit":                   {[]string{purse("-= $event.data.amount", "-= $event.data.cents / 100"), step("Debited", `jq: '{cents: (.amount * 100)}'`)}, lost + "changes-rule-Debited"},
		"a step that is idle":            {[]string{step("Debited", `jq: '.amount |= ([., 5] | min)'`)}, lost + "event-type-Debited-upcast-differently"},
		"an idle rule for a stored type": {[]string{purse("Fined:", "Noted: 'if $event.data.big then .balance += 1000 end', Fined:")}, lost + "adds-rule-Noted"},
		"a field that is read":           {[]string{purse("{balance: 0}", "{balance: 0, limit: 0}")}, lost + "changes-initial-state"},
		"data of a constraint":           {[]string{purse("+= $event.data.amount", "+= $event.data.cents"), step("Credited", cents)}, lost + "event-type-Credited-upcast-differently"},
		"a name without a rule":          {[]string{step("Debited", "renameType: Taken")}, lost + "event-type-Debited-upcast-differently"},
		"a changed constraint":           {[]string{purse("< 100", "< 200")}, lost + "changes-constraint-small"},
	} {
		if plan, names := o.planOf(c.next...); plan.Harmful != (c.want != "") || !strings.Contains(names, c.want) {
			t.Errorf("%s: got %q, want %q: %+v", name, names, c.want, plan.Findings)
		}
	}
	o.want(exitDone, `"applied":true`, "apply", definitions(t, inCents...), "--accept", lost+"changes-rule-Debited,"+lost+"event-type-Debited-upcast-differently")
	o.want(exitDone, `"version":3`, "fold", "create", file(t, strings.Replace(inCents[0], "Fined:", "Refunded: .balance += 1, Fined:", 1)))
}

func TestOneDefinitionForgetsNoUpcaster(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	o.want(exitDone, `"applied":true`, "apply", definitions(t, payView("cents"), amountToCents))
	o.want(exitDone, "no file defines it", "apply", "--dry-run", definitions(t, payView("cents")))
	if r := o.run("", "apply", "--dry-run", file(t, payView("cents"))); strings.Contains(r.out, "no file defines") {
		t.Error(r.out)
	}
}

func TestLongLinesOfAPlan(t *testing.T) {
	t.Parallel()
	const step = "      - {type: Paid, from: 2, to: 3, rename: {/cents: /amount}}"
	for line, want := range map[string]string{
		"! view pay: short": "! view pay: short",
		step:                step,
		"! view pay: 2 of 2 rows change; 0 fail; new columns: a, b":  "! view pay: 2 of 2 rows change; 0 fail;\n        new columns: a, b",
		"  fold a: one two three four five six seven eight nine ten": "  fold a: one two three four five six seven\n        eight nine ten",
	} {
		if got := strings.Join(wrapPlanLine(line, 50), "\n"); got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	}
}
