//go:build integration

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn/internal/deploy"
)

var shopEvents = []string{
	`{"stream":"order-1","type":"Placed","data":{"amount":5,"note":"x","lines":[{"article":"A","qty":1},{"article":"A","qty":4},{"qty":2}]}}`,
	`{"stream":"order-1","type":"Paid","data":{"amount":5,"text":"10"}}`,
	`{"stream":"order-2","type":"Placed","data":{"amount":7,"lines":[{"article":"B","qty":1},{"article":"B","qty":1}]}}`,
	`{"stream":"order-2","type":"Paid","data":{"cents":700,"text":"25"}}`,
	`{"stream":"invoice-1","type":"Refunded","data":{}}`,
}

func startShop(t *testing.T) *overTCP {
	o := startNodes(t, 1)
	if r := o.run(strings.Join(shopEvents, "\n"), "append", "--stdin"); r.status != exitDone {
		t.Fatal(r.err)
	}
	return o
}

func plannedNotes(t *testing.T, o *overTCP, args ...string) []string {
	t.Helper()
	var plan deploy.Report
	r := o.run("", append([]string{"apply", "--dry-run", "--yes", "--examples=3"}, args...)...)
	if err := json.Unmarshal([]byte(r.out), &plan); err != nil || r.status != exitDone {
		t.Fatalf("exit %d: %s%s", r.status, r.out, r.err)
	}
	return plan.Notes
}

// TestMistakesAreNamedAlike gives each definition to its check, to the plan and to firn test.
func TestMistakesAreNamedAlike(t *testing.T) {
	t.Parallel()
	o := startShop(t)
	example := regexp.MustCompile(`first in [^;, ]*[^;,. ]( @\d+)?`)
	fold := func(rule string) string { return "{fold: f, category: order, on: {" + rule + "}}" }
	lines := func(key, rest string) string {
		return `{view: v, category: order, each: "$event.data.lines[]?", key: '` + key + `', columns: {qty: integer}, ` + rest + `}`
	}
	const byArticle, byIndex = `"\($event.stream)/\($item.article // "")"`, `"\($event.stream)/\($index)"`
	for _, test := range []struct{ text, want string }{
		{fold(`Placed: .n = $event.data.amout`), "the rule for Placed reads $event.data.amout, which no event has; did you mean $event.data.amount? (if the name is right, list it"},
		{fold(`Placed: .n = $event.amount`), "did you mean $event.data.amount?"},
		{fold(`Placed: '.n = ($event.data.lines | map(.artcle))'`), "did you mean $event.data.lines[].article?"},
		{fold(`Placed: 'def keep($d): .n = $d.amout; keep($event.data)'`), "did you mean $event.data.amount?"},
		{fold(`Placed: '.n = ($event.data.amout == 5)'`), "did you mean $event.data.amount?"},
		{fold(`Placed: .n = $event.data.amounts`), "give it a default, as in ($event.data.amounts // null)"},
		{fold(`Placed: .n = ($event.data.amounts // null)`), ""},
		{fold(`Placed: .n = $event.data.amount | .all = $event.data.amounts`), ""},
		{fold(`Placed: '.n = ($event.data.gift == "x")'`), ""},
		{fold(`Placed: '.status = "placed"', Paid: '.late = (.status == "plcaed")'`), `compares .status with "plcaed", and no rule sets that value; did you mean "placed"?`},
		{fold(`Placed: .n += 1, Returned: .n -= 1`), ""},
		{fold(`Placed: '.n = ($event.data.note == "x") | .note = $event.data.note'`), ""},
		{fold(`Paid: .n += ($event.data.amount // 0)`), ""},
		{fold(`Paid: 'if $event.data | has("amount") then .n += $event.data.amount end'`), ""},
		{fold(`Placed: merge, Paid: .open = .amout`), "did you mean .amount?"},
		{fold(`Placed: .due = $event.data.amount, Paid: .open = (.due > 0) | .n += 1`), ""},
		{"{view: v, category: order, key: $event.stream, remember: {Placed: merge}, on: {Paid: .n = $remembered.amout}, columns: {n: integer}}", "did you mean $remembered.amount?"},
		{fold(`Placed: '.n = ([$event.data.lins[]?.qty] | add)'`), "did you mean $event.data.lines?"},
		{fold(`Placed: '.n = ([$event.data.coupons[]?.qty] | add)'`), ""},
		{fold(`Placed: '.n = ($event.data.lins // [])'`), "the rule for Placed reads $event.data.lins, which no event has; did you mean $event.data.lines?"},
		{fold(`Placed: 'if .lo == null or $event.data.amount < .lo then .lo = $event.data.amount end'`), ""},
		{fold(`Placed: '.lo = ([.lo // infinite, $event.data.amount] | min)'`), ""},
		{lines(byIndex, "replace: $event.data.lnes != null"), "did you mean $event.data.lines?"},
		{lines(byIndex, `replace: '$event.type == "Plcaed"'`), `did you mean "Placed"?`},
		{lines(byIndex, "replace: $event.data.lines != null"), ""},
		{lines(byIndex, `replace: '$event.type == "Amended"'`), ""},
		{fold(`Paied: merge`), `no event has the type "Paied"; did you mean "Paid"?`},
		{fold(`"Paid, Placed": merge`), `not as the list ["Paid" "Placed"]`},
		{"{view: v, category: order, on: {Placed: .n = $event.data.amount / 3}, columns: {n: real}}", ""},
		{"{fold: f, category: order, numbers: binary, on: {Placed: .n = ($event.data.amount | sin | round)}}", ""},
		{fold(`Placed: '.versions = (["1.10", "1.9", "10", "9"] | sort)'`), ""},
		{fold(`PartlyPaid: merge, Placing: merge`), ""},
		{"{fold: f, category: orders, on: {Paid: merge}}", `did you mean "order"? (if the name is right, declare it: {type: "Paid", category: orders, schema: true})`},
		{"{fold: f, category: invoices, on: {BatchOpened: merge}}", ""},
		{"{view: v, category: order, columns: {amout: integer}}", "the column amout reads .amout, and it is NULL in every row; did you mean amount?"},
		{"{view: v, category: order, columns: {qty: integer}}", "events have that field in another place"},
		{"{view: v, category: order, initial: {amout: null}, columns: {amout: integer}}", ""},
		{"{view: v, category: order, columns: {amount: integer, amounts: json, tip: integer}}", ""},
		{"{view: v, category: order, key: 'select($event.data.tip) | $event.id', columns: {tip: integer}}", ""},
		{"{fold: f, category: Order, on: {Paid: merge}}", `no stream has the category "Order"; did you mean "order"?`},
		{"view: v\ncategory: order, invoice\ncolumns: {amount: integer}", `not as the list ["order" "invoice"]`},
		{"{view: v, category: order, prefix: order-*, columns: {amount: integer}}", "* is not a wildcard"},
		{"{view: v, category: order, on: {Paid: .n = $event.data.amout}, columns: {n: integer}}", "did you mean $event.data.amount?"},
		{lines(byArticle, "on: {Placed: merge}"), "in 1 event of the type Placed, items have the same key and overwrite each other (qty), first in … with the key \"order-1/A\"; for a row for each item, put $index"},
		{lines(byArticle, "on: {Placed: .qty = $item.qty}"), "in 1 event of the type Placed, items have the same key"},
		{lines(byArticle, "on: {Placed: .qty += $item.qty}"), ""},
		{lines(byArticle, "on: {Placed: '.qty = ([.qty // 0, $item.qty] | max)'}"), ""},
		{lines(byIndex, "on: {Placed: merge}"), ""},
		{lines(byArticle, "on: {Placed: .qty = 1}"), ""},
		{lines(byIndex, "on: {Placed: .qty = $item.qty | .what = $item.artcle}"), "did you mean $item.article?"},
		{"{upcaster: u, category: order, steps: [{type: Placed, from: 1, to: 2, jq: .gross = .amout}]}", "the step for Placed from version 1 reads .amout, which no event has; did you mean .amount?"},
		{"{upcaster: u, category: order, steps: [{type: Placed, from: 1, to: 2, rename: {/amout: /net}}]}", "names /amout, which no event has; did you mean /amount?"},
		{"{upcaster: u, category: order, tags: [{type: Placed, key: n, value: /amout}]}", "did you mean /amount?"},
		{"{upcaster: u, category: order, tags: [{type: Placed, key: coupon, value: /coupon}]}", ""},
		{"{upcaster: u, category: order, steps: [{type: Placed, from: 1, to: 2, rename: {/amout: /amount}, drop: [/note]}, {type: Paied, from: 1, to: 1, renameType: Paid}]}", ""},
		{"{upcaster: u, category: order, steps: [{type: placed, from: 1, to: 2, drop: [/note]}]}", `did you mean "Placed"?`},
		{"{upcaster: u, category: order, steps: [{type: Placed, from: 1, to: 2, rename: {/amount: /net}, jq: .gross = .net + 1}]}", ""},
	} {
		kind, _, _ := strings.Cut(strings.TrimPrefix(test.text, "{"), ":")
		subject, path := kind+" "+kind[:1]+": ", file(t, test.text)
		dir := definitions(t, test.text, "{test: t, given: ["+strings.Join(shopEvents, ",")+"], expect: [{sql: SELECT 1 AS n, equals: [{n: 1}]}]}")
		planned := plannedNotes(t, o, dir)
		for _, args := range [][]string{{kind, "check", path}, {"apply", dir, "--dry-run", "--examples=3", "-o", "text"}, {"test", dir}} {
			r := o.run("", append(args, "--fail-on-warning")...)
			if got := example.ReplaceAllString(strings.ReplaceAll(r.out, "\n        ", " ")+r.err, "first in …"); !strings.Contains(got, test.want) || (r.status == exitDone) != (test.want == "") {
				t.Errorf("%s\nfirn %s: exit %d: %s\nwant %q", test.text, args[0], r.status, got, test.want)
			}
		}
		checked := o.run("", kind, "check", path)
		if checked.status != exitDone {
			t.Errorf("%s\nexit %d without the flag: %s", test.text, checked.status, checked.err)
		}
		for line := range strings.Lines(checked.err) {
			if note := strings.TrimPrefix(strings.TrimPrefix(strings.TrimSpace(line), "firn: "), "warning: "); !slices.Contains(planned, subject+note) && !slices.Contains(planned, note) {
				t.Errorf("%s\nthe plan lacks %q, and has %q", test.text, note, planned)
			}
		}
	}
}

// A plan is reviewed on a terminal, and applied by a pipeline.
func TestPlanIsTheSameWithoutExamples(t *testing.T) {
	t.Parallel()
	o := startShop(t)
	dir := definitions(t, `{fold: f, category: order, on: {Paid: '.n = ($event.data.note == "x")', Placed: '.n = ($event.data.note == "X")'}}`,
		`{view: v, category: order, on: {Paid: .n = $event.data.amout}, columns: {n: integer}}`)
	var reviewed, piped deploy.Report
	if err := errors.Join(
		json.Unmarshal([]byte(o.run("", "apply", dir, "--dry-run", "--examples=3").out), &reviewed),
		json.Unmarshal([]byte(o.run("", "apply", dir, "--dry-run").out), &piped),
	); err != nil {
		t.Fatal(err)
	}
	if notes := strings.Join(piped.Notes, "\n"); reviewed.Fingerprint != piped.Fingerprint || !strings.Contains(notes, "a similar value exists") || strings.Contains(notes, `mean "x"`) {
		t.Errorf("reviewed: %q\npiped: %q", reviewed.Notes, piped.Notes)
	}
}

func TestPipedPreviewShowsExamplesOnRequest(t *testing.T) {
	t.Parallel()
	o := startShop(t)
	view := func(rule string) string {
		return file(t, "{view: v, category: order, on: {Paid: '"+rule+"'}, columns: {n: integer}}")
	}
	o.want(exitDone, "", "view", "create", view(".n = 41"))
	for flag, want := range map[string]bool{"--dry-run": false, "--examples=3": true} {
		if r := o.run("", "view", "create", view(".n = 42"), "--dry-run", flag); strings.Contains(r.out+r.err, "order-") != want {
			t.Errorf("%s: %s%s", flag, r.out, r.err)
		}
	}
}

func TestFiltersThatMatchNothingAreNamed(t *testing.T) {
	t.Parallel()
	o := startShop(t)
	for text, want := range map[string]string{
		"{group: g, from: end, all: true, types: [Paid Refunded]}":          `not as the list ["Paid" "Refunded"]`,
		`{group: g, from: end, category: order, types: ["Pla*"]}`:           `* is not a wildcard here, so it does not match "Placed"`,
		"{group: g, from: end, category: order, type_prefixes: [pla]}":      `did you mean "Pla"?`,
		"{group: g, from: end, stream: order-*}":                            "use category: order",
		"{group: g, from: end, stream: order}":                              "use category: order",
		"{group: g, from: end, stream: Order-1}":                            `did you mean "order-1"?`,
		"{group: g, from: end, all: true, stream_prefixes: [orders-]}":      `did you mean "order-"?`,
		"{group: g, from: end, query: {items: [{types: [Refundd]}]}}":       `did you mean "Refunded"?`,
		"{group: g, from: end, stream: order-3}":                            "",
		"{group: g, from: end, category: order, types: [Paid, Unpaid, Go]}": "",
		"{group: g, from: end, category: parcel, types: [Sent]}":            "",
		"{limit: invoices, max_count: 5}":                                   `did you mean "invoice"?`,
		"{limit: session, max_age: 360s}":                                   "",
		`{role: r, allow: [read], deny: ["read:Invoice-"], force: true}`:    `did you mean "invoice-"?`,
		"{type: Payd, category: order, schema: {type: object}}":             `did you mean "Paid"?`,
	} {
		dir := definitions(t, text, "{test: t, given: ["+strings.Join(shopEvents, ",")+"], expect: [{sql: SELECT 1 AS n, equals: [{n: 1}]}]}")
		for _, got := range []string{strings.Join(plannedNotes(t, o, dir), "\n"), o.run("", "test", dir).err} {
			if !strings.Contains(got, want) || want == "" && got != "" {
				t.Errorf("%s\nhas the notes %s\nwant %q", text, got, want)
			}
		}
	}
	o.want(exitDone, `did you mean "Paid"?`, "group", "create", "g", "--category", "order", "--types", "Paied")
	o.want(exitDone, `did you mean "Placed"?`, "group", "update", "g", "--types", "Paid,placed")
	o.want(exitDone, `did you mean "invoice"?`, "limit", "--category", "invoices", "--max-count", "5")
}

func TestMinutesAreNoRetention(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	const advice, view = "for months write 180d, and for minutes 6m0s", "{view: v, category: a, on: {T: .n = 1}, columns: {n: integer}, history: %s}"
	o.want(exitUsage, advice, "apply", definitions(t, "{limit: session, max_age: 6m}"))
	o.want(exitUsage, advice, "view", "create", file(t, fmt.Sprintf(view, "6m")))
	o.want(exitDone, "", "view", "create", file(t, fmt.Sprintf(view, "6m0s")))
	o.want(exitDone, `"max_age":"6m0s"`, "limit", "--category", "session", "--max-age", "360s")
	o.want(exitDone, "--max-age 6m0s", "limit", "--category", "session", "--max-age", "1h", "--dry-run")
	exported := t.TempDir()
	o.want(exitDone, "", "apply", "--export", exported)
	o.want(exitDone, "", "apply", exported, "--dry-run")
}

func TestASampleDoesNotPassForNoMistakes(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	for range 6 {
		if r := o.run(strings.Repeat(`{"stream":"order-1","type":"Paid","data":{"amount":5}}`+"\n", 4000), "append", "--stdin"); r.status != exitDone {
			t.Fatal(r.err)
		}
	}
	dir := definitions(t, "{fold: f, category: order, on: {Paid: .n += $event.data.amount}}")
	o.want(exitDone, `"sampled":true`, "apply", dir, "--dry-run")
	o.want(exitOther, "add --all", "apply", dir, "--fail-on-warning")
	o.want(exitDone, `"applied":true`, "apply", dir, "--fail-on-warning", "--all")
}

func TestAnOverwrittenGroupUpdateIsNamed(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	o.want(exitDone, "", "group", "create", "g", "--all")
	for i := 20; i < 50; i++ {
		other := make(chan string)
		go func() { other <- o.run("", "group", "update", "g", "--lease", fmt.Sprint(i, "s")).err }()
		notes := o.run("", "group", "update", "g", "--max-attempts", fmt.Sprint(i)).err + <-other
		shown := o.run("", "group", "list").out
		hasBoth := strings.Contains(shown, fmt.Sprintf(`"max_attempts":%d,"lease":"%ds"`, i, i))
		if !hasBoth && !strings.Contains(notes, "may have undone") {
			t.Fatalf("round %d left %s with the notes %q", i, shown, notes)
		}
	}
}

func dryRunOf(t *testing.T, o *overTCP, dir string) (plan deploy.Report) {
	t.Helper()
	r := o.run("", "apply", dir, "--dry-run")
	if err := json.Unmarshal([]byte(r.out), &plan); err != nil {
		t.Fatalf("exit %d: %s%s", r.status, r.out, r.err)
	}
	return plan
}

// likelyMistakes returns the texts of those in the plan for some definitions.
func likelyMistakes(t *testing.T, o *overTCP, documents ...string) (texts []string) {
	t.Helper()
	for _, w := range dryRunOf(t, o, definitions(t, documents...)).Warnings {
		texts = append(texts, w.Text)
	}
	return texts
}

// applyAsPlanned accepts all that the plan has.
func applyAsPlanned(t *testing.T, o *overTCP, documents ...string) {
	t.Helper()
	dir := definitions(t, documents...)
	o.want(exitDone, `"applied":true`, "apply", dir, "--plan", dryRunOf(t, o, dir).Fingerprint)
}

func TestNotesFollowUpcasters(t *testing.T) {
	t.Parallel()
	o := startShop(t)
	const fold = "{fold: f, category: order, on: {Placed: .n = $event.data.amount}}"
	const upcaster = "{upcaster: u, category: order, steps: [{type: Placed, from: 1, to: 2, renameType: Ordered, rename: {/amount: /amounts}}]}"
	o.want(exitDone, "", "apply", definitions(t, fold))

	documents := []string{fold, upcaster, "{group: g, from: end, category: order, types: [Ordered]}"}
	if notes := likelyMistakes(t, o, documents...); len(notes) != 1 || !strings.Contains(notes[0], "did you mean $event.data.amounts?") {
		t.Errorf("after a rename: %q", notes)
	}
	applyAsPlanned(t, o, documents...)

	o.want(exitDone, "apply {upcaster: u, absent: true}", "apply", definitions(t, fold), "--dry-run", "--exit-code", "-o", "text")
	if notes := likelyMistakes(t, o, fold); notes != nil {
		t.Errorf("without the upcaster's file: %q", notes)
	}
}

func TestADeployedNoteStopsNoOtherChange(t *testing.T) {
	t.Parallel()
	o := startShop(t)
	for _, c := range []struct{ text, unrelated, slip string }{
		{"{fold: f, category: order, on: {Placed: .n = $event.data.amout%s}}", ", Paid: .paid = true", ", Paid: .paid = $event.data.cemts"},
		{"{view: v, category: order, columns: {amout: integer%s}}", ", text: text", ", cemts: integer"},
		{"{upcaster: u, category: order, steps: [{type: Placed, from: 1, to: 2, drop: [/amout%s]}]}", ", /gift", ", /lnes"},
		{"{group: g, from: end, category: order, types: [Plcaed%s]}", ", Sent", ", Piad"},
	} {
		if notes := likelyMistakes(t, o, fmt.Sprintf(c.text, "")); len(notes) != 1 {
			t.Errorf("%s: %q", c.text, notes)
		}
		applyAsPlanned(t, o, fmt.Sprintf(c.text, ""))
		for change, want := range map[string]int{c.unrelated: 0, c.slip: 1} {
			if notes := likelyMistakes(t, o, fmt.Sprintf(c.text, change)); len(notes) != want {
				t.Errorf("%s with %s: %q", c.text, change, notes)
			}
		}
	}
}

// TestCorrectWorkHasNoNote also follows the advice of the notes on similar names.
func TestCorrectWorkHasNoNote(t *testing.T) {
	t.Parallel()
	o := startShop(t)
	const tagged = "{upcaster: u, category: order, tags: [{type: Placed, key: order, value: stream}], personal: [%s]}"
	for _, documents := range [][]string{
		{"{fold: f, category: orders, on: {Paid: merge}}", `{type: "Paid", category: orders, schema: true}`},
		{"{limit: invoices, max_count: 5}", `{type: "TYPE", category: invoices, schema: true}`},
		{"{group: g, from: end, category: order, types: [Laid]}", `{type: "Laid", category: order, schema: true}`},
		{"{fold: f, category: order, on: {Placed: .n = $event.data.amout}}", "{type: Placed, category: order, schema: {properties: {amout: {}}}}"},
		{"{view: v, category: order, on: {Placed: '.n = [range(20000)]'}, columns: {n: json}}"},
		{"{fold: f, category: order, permanent: true, initial: {n: 0}, on: {Placed: .n += $event.data.amount}, constraints: {small: {types: [Placed], check: $event.data.amount < 6}}}"},
		{"{fold: f, category: order, permanent: true, initial: {n: 0}, on: {Paid: .n += 1}, constraints: {some: {types: [Paid], check: $event.data.cents > 0}}}"},
		{fmt.Sprintf(tagged, "{type: Placed, subject: order, replace: {/note: x, /phone: x}}, {type: Returned, subject: order, replace: {/note: x}}")},
	} {
		if notes := likelyMistakes(t, o, documents...); notes != nil {
			t.Errorf("%s: %q", documents, notes)
		}
	}
	for text, want := range map[string]string{
		"{fold: f, category: order, permanent: true, initial: {n: 0}, on: {Paid: .n += 1}, constraints: {some: {types: [Paid], check: $event.data.amount > 0}}}": "the newest event of the type Paid would be refused",
		fmt.Sprintf(tagged, "{type: Placed, subject: order, replace: {/ntoe: x}}"):                                                                               "did you mean /note?",
	} {
		if notes := likelyMistakes(t, o, text); len(notes) != 1 || !strings.Contains(notes[0], want) {
			t.Errorf("%s: %q", text, notes)
		}
	}
}

func TestADryRunRefusesTooManyDefinitions(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	many := func(n int, format string) string {
		documents := make([]string, n)
		for i := range documents {
			documents[i] = fmt.Sprintf(format, i)
		}
		return definitions(t, documents...)
	}
	o.want(exitUsage, "there would be 1100 groups, but the limit is 1024", "apply", many(1100, "{group: g%d, all: true}"), "--dry-run")
	o.want(exitUsage, "there would be 101 views, but the limit is 100", "apply", many(101, "{view: v%d, category: a, columns: {n: integer}}"), "--dry-run")
}

func TestAFailedTestPrintsLittle(t *testing.T) {
	t.Parallel()
	dir := definitions(t, `{fold: f, category: a, on: {T: '{list: [range(5000)], a: ("x" * 50000)}'}}`,
		"{test: t, given: [{stream: a-1, type: T}], expect: [{state: a-1, equals: {}}]}")
	r := newCLI(t).run("", "test", dir, "-o", "text")
	if r.status != exitOther || len(r.out) > 10_000 || !strings.Contains(r.out, "more lines") {
		t.Errorf("exit %d, %d bytes: %.300s%s", r.status, len(r.out), r.out, r.err)
	}
}

func TestAHugeFileOfSettingsIsNotRead(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "firn.yaml")
	putFile(t, path, "cache: 1GiB\n")
	if err := os.Truncate(path, 200<<20); err != nil {
		t.Fatal(err)
	}
	newCLI(t).fails(exitUsage, "exceeds the limit of 262144 bytes", "serve", "--config", path, "--check")
}

func TestErasureThatWouldBringBackAListIsNamed(t *testing.T) {
	t.Parallel()
	o := startShop(t)
	view := `{view: v, category: order, each: "$event.data.lines[]?", key: '"\($event.stream)/\($index)"', replace: $event.data.lines != null, columns: {qty: integer}}`
	if r := o.run(view, "view", "create", "-", "--wait"); r.status != exitDone {
		t.Fatal(r.err)
	}
	for rule, isHarmful := range map[string]bool{"replace: {/lines: null}": true, "data: all": true, "replace: {/lines: []}": false} {
		text := "{upcaster: u, category: order, tags: [{type: Placed, key: order, value: stream}], personal: [{type: Placed, subject: order, " + rule + "}]}"
		for _, args := range [][]string{{"upcaster", "check", file(t, text)}, {"apply", definitions(t, text, view), "--dry-run", "--examples=3"}} {
			r := o.run("", args...)
			if strings.Contains(r.out+r.err, "earlier list would count again") != isHarmful || (r.status != exitDone) != isHarmful {
				t.Errorf("%s, firn %s: exit %d: %s%s", rule, args[0], r.status, r.out, r.err)
			}
		}
	}
}

func TestCheckForeseesAViewsDoubtAboutAnErasedEvent(t *testing.T) {
	t.Parallel()
	o := startShop(t)
	view := `{view: v, category: cart, each: "$event.data.lines[]?", key: '"\($event.stream)/\($index)"', replace: $event.data.lines != null, columns: {qty: integer}}`
	for _, args := range [][]string{
		{"view", "create", file(t, view), "--wait"},
		{"append", "cart-1", "--type", "Placed", "--data", `{"lines": [{"qty": 1}]}`},
		{"append", "cart-1", "--type", "Paid", "--tag", "customer:7", "--data", `{"card": "1"}`},
	} {
		if r := o.run("", args...); r.status != exitDone {
			t.Fatal(r.err)
		}
	}
	for steps, fails := range map[string]bool{"": false, "steps: [{type: Paid, from: 1, to: 2, default: {/currency: EUR}}], ": true} {
		r := o.run("", "upcaster", "check", file(t, "{upcaster: u, category: cart, "+steps+"personal: [{type: Paid, subject: customer, replace: {/card: x}}]}"))
		if strings.Contains(r.out+r.err, "if it had a list") != fails || (r.status != exitDone) != fails {
			t.Errorf("%q: exit %d: %s%s", steps, r.status, r.out, r.err)
		}
	}
}
