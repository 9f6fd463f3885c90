//go:build integration

package main

import (
	"strings"
	"testing"
)

// usesOfPrice has an order with the fields price and buyer, and a definition for each way to use them.
func usesOfPrice(price, buyer string) []string {
	line := "{additionalProperties: false, properties: {" + price + ": {type: number}}}"
	return []string{
		"{type: Placed, category: order, schema: {additionalProperties: false, properties: {" + buyer + ": true, lines: {type: array, items: " + line + "}}}}",
		"{type: Paid, category: order, schema: {additionalProperties: false, properties: {buyer: true}}}",
		`{fold: order, category: order, on: {Placed: merge}, constraints: {known: '$event.type != "Placed" or $event.data.buyer != "x"'}}`,
		`{view: buyers, category: order, key: $event.data.buyer, on: {Placed: .n += 1, Paid: .n -= 1}, columns: {n: integer}}`,
		`{view: lines, category: order, each: '$event.data.lines[]?', key: $event.stream, on: {Placed: merge}, columns: {price: decimal}}`,
		`{view: paid, category: order, key: $event.stream, remember: {Placed: $event.data}, on: {Paid: '.who = $remembered.buyer'}, columns: {who: text}}`,
		`{upcaster: tags, category: order, tags: [{type: Placed, key: buyer, value: /buyer}]}`,
	}
}

var notesOnPrice = []string{
	"fold order: the constraint known reads $event.data.buyer, which the schema of Placed lacks",
	"view buyers: the key reads $event.data.buyer, which the schema of Placed lacks",
	"view lines: the column price reads .price, which the schema of Placed lacks; did you mean .unit_price?",
	"view paid: the rule for Paid reads $remembered.buyer, which the schema of Placed lacks",
	"upcaster tags: the rule for the tag buyer of Placed names /buyer, which the schema of Placed lacks",
}

func wantSchemaNotes(t *testing.T, output string, notes ...string) {
	t.Helper()
	for _, note := range notes {
		if !strings.Contains(output, note) {
			t.Errorf("no note says %s:\n%s", note, output)
		}
	}
	if n := strings.Count(output, " lacks;"); n != len(notes) {
		t.Errorf("%d notes, want %d:\n%s", n, len(notes), output)
	}
}

func TestTestNamesTheUsesOfARenamedField(t *testing.T) {
	t.Parallel()
	const test = "{test: t, given: [{stream: order-1, type: Paid, data: {%s: ann}}], expect: [{rows: lines, equals: []}]}"
	c := newCLI(t)
	c.ok("test", definitions(t, append(usesOfPrice("price", "buyer"), strings.Replace(test, "%s", "buyer", 1))...), "--fail-on-warning")

	r := c.run("", "test", definitions(t, append(usesOfPrice("unit_price", "customer"), strings.Replace(test, "%s", "byuer", 1))...))
	wantSchemaNotes(t, r.err, append([]string{"test event Paid: it has /byuer, which its schema lacks; did you mean /buyer? ("}, notesOnPrice...)...)
	if !strings.Contains(r.err, ".yaml:9)") {
		t.Errorf("the column's line is not named:\n%s", r.err)
	}
}

func TestAPlanNamesTheUsesOfARenamedField(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	o.terminal = true
	plan := func(documents ...string) string {
		r := o.run("", "apply", definitions(t, documents...), "--dry-run")
		return strings.Join(strings.Fields(r.out+r.err), " ")
	}
	renamed := usesOfPrice("unit_price", "customer")
	wantSchemaNotes(t, plan(renamed...), notesOnPrice...)

	o.want(exitDone, "", "apply", definitions(t, usesOfPrice("price", "buyer")...), "--yes", "--fail-on-warning")
	wantSchemaNotes(t, plan(renamed[0]), notesOnPrice...)
	o.want(exitDone, "", "append", "order-1", "--type", "Placed", "--data", `{"buyer":"ann","lines":[{"price":1}]}`)
	wantSchemaNotes(t, plan(renamed...), notesOnPrice...)

	r := o.run("{fold: other, category: order, on: {Paid: '.a = $event.data.sum'}}", "fold", "check", "-")
	wantSchemaNotes(t, r.out+r.err, "the rule for Paid reads $event.data.sum, which the schema of Paid lacks")
}

func TestAFirstSchemaSparesTheFieldsOfOtherTypes(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	o.want(exitDone, "", "append", "order-1", "--type", "Shipped", "--data", `{"carrier":"dhl"}`)
	o.want(exitDone, "", "apply", definitions(t, "{view: orders, category: order, columns: {carrier: text}}"), "--yes")
	o.want(exitDone, "", "apply", definitions(t, usesOfPrice("price", "buyer")[0]), "--yes", "--fail-on-warning")
}

const placedWithPrice = "{type: Placed, category: order, schema: {additionalProperties: false, properties: {price: {type: number}}}}"

func TestAHalfFinishedRenameGetsANote(t *testing.T) {
	t.Parallel()
	const state = "category: order, state: {type: object, properties: {total: {type: number}}}"
	dir := definitions(t, placedWithPrice,
		"{view: a, category: order, on: {Placed: '{price: $event.data.price}'}, columns: {total: decimal}}",
		"{fold: b, "+state+", on: {Placed: merge}}",
		"{fold: c, "+state+", on: {Placed: '.price = $event.data.price'}}",
		"{test: t, expect: [{rows: a, equals: []}]}")
	o := startNodes(t, 1)
	o.terminal = true
	wantNotes := func(column string, args ...string) {
		t.Helper()
		r := o.run("", args...)
		output := strings.Join(strings.Fields(r.out+r.err), " ")
		for _, note := range []string{
			"view a: the column total " + column,
			"fold b: the schema under state declares .total, which the schema of Placed lacks",
			"fold c: the schema under state declares .total, and no rule sets it",
		} {
			if !strings.Contains(output, note) || strings.Count(output, "the column total") != 1 {
				t.Errorf("%s: want one note that says %s:\n%s", args[0], note, output)
			}
		}
	}
	wantNotes("reads .total, and no rule sets it", "test", dir)
	wantNotes("reads .total, and no rule sets it", "apply", dir, "--dry-run")
	o.want(exitDone, "", "append", "order-1", "--type", "Placed", "--data", `{"price":1}`)
	wantNotes("reads .total, and no rule sets it", "apply", dir, "--dry-run")
}

func TestOnlyTheRuleGetsTheNoteOnItsMisspeltType(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	o.terminal = true
	wantOneNote := func(note string, documents ...string) {
		t.Helper()
		r := o.run("", "apply", definitions(t, documents...), "--dry-run")
		if output := strings.Join(strings.Fields(r.out+r.err), " "); !strings.Contains(output, note) || strings.Count(output, "no event has the type") != 1 {
			t.Errorf("want only the note %s:\n%s", note, output)
		}
	}
	for _, others := range []string{"ignore", "fail"} {
		wantOneNote(`fold o: no event has the type "Palced"`, placedWithPrice, "{fold: o, category: order, on: {Palced: .n += 1, '*': "+others+"}}")
	}
	o.want(exitDone, "", "apply", definitions(t, "{fold: o, category: order, on: {Placed: .n += 1}}"), "--yes")
	wantOneNote(`no event has the type "Palced"; did you mean "Placed"?`, strings.Replace(placedWithPrice, "Placed", "Palced", 1))
}
