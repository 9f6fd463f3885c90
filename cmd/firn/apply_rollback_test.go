//go:build integration

package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
)

const (
	toCents  = "{type: Paid, from: 1, to: 2, rename: {/amount: /cents}}"
	toAmount = "{type: Paid, from: 2, to: 3, rename: {/cents: /amount}}"
	toGot    = "{type: Paid, from: 1, to: 1, renameType: Got}"
	inCents  = `Paid 2 {"cents":2500}`
)

// wallet is a category with one stream, and a fold and an upcaster of the same name.
type wallet struct {
	*overTCP
	name string
}

func (w wallet) fold(typ, field string) string {
	return fmt.Sprintf("{fold: %s, category: %[1]s, initial: {sum: 0}, on: {%s: .sum += $event.data.%s}}", w.name, typ, field)
}

func (w wallet) upcaster(steps ...string) string {
	if len(steps) == 0 {
		return "{upcaster: " + w.name + ", absent: true}"
	}
	return fmt.Sprintf("upcaster: %s\ncategory: %[1]s\nsteps:\n  - %s", w.name, strings.Join(steps, "\n  - "))
}

// append takes events as "TYPE VERSION DATA".
func (w wallet) append(events ...string) {
	for _, event := range events {
		f := strings.Fields(event)
		w.want(exitDone, "", "append", w.name+"-1", "--type", f[0], "--schema", f[1], "--data", f[2])
	}
}

// release stores 100 in the old shape, and then applies steps and a fold for the new one.
func (w wallet) release(typ, field string, steps ...string) {
	w.append(`Paid 1 {"amount":100}`)
	w.accepting("apply", definitions(w.t, w.fold("Paid", "amount")))
	w.accepting("apply", definitions(w.t, w.fold(typ, field), w.upcaster(steps...)))
}

func (w wallet) reverted(steps ...string) string {
	return definitions(w.t, w.fold("Paid", "amount"), w.upcaster(steps...))
}

// rollback returns the first finding of that kind, or an empty one.
func (w wallet) rollback(dir string) dryrun.Finding {
	r := w.run("", "apply", dir, "--dry-run")
	var plan deploy.Report
	if err := json.Unmarshal([]byte(r.out), &plan); err != nil {
		w.t.Fatalf("%v: %s%s", err, r.out, r.err)
	}
	for _, f := range plan.Findings {
		if f.Kind == dryrun.Rollback {
			return f
		}
	}
	return dryrun.Finding{}
}

func TestRollbacks(t *testing.T) {
	t.Parallel()
	node, count := startNodes(t, 1), 0
	run := func(name string, test func(*testing.T, wallet)) {
		t.Run(name, func(t *testing.T) {
			count++
			o := *node
			o.t = t
			w := wallet{&o, fmt.Sprint("wallet", count)}
			test(t, w)
			// Each plan compiles all folds.
			w.accepting("apply", definitions(t, "{fold: "+w.name+", absent: true}", w.upcaster()))
		})
	}
	testPrintedSteps(run)
	testStepsWithoutInverse(run)
	testSeveralTypes(run)
	testRollbackAdvice(run)
	testOtherRollbacks(run)
	testRollbackPermissions(t, wallet{node, "private"}) // last, because it creates users
}

type walletRunner func(name string, test func(*testing.T, wallet))

func printedSteps(plan string) (steps []string) {
	for _, line := range regexp.MustCompile(`(?m)^      - (\{.*)$`).FindAllStringSubmatch(plan, -1) {
		steps = append(steps, line[1])
	}
	return steps
}

func testPrintedSteps(run walletRunner) {
	for _, c := range []struct {
		name, typ, field string
		steps, events    []string
		kept             int
	}{
		{name: "absent", field: "cents", steps: []string{toCents}, events: []string{inCents}},
		{
			name: "last step removed", field: "cents", kept: 1, events: []string{`Paid 3 {"cents":2500}`},
			steps: []string{"{type: Paid, from: 1, to: 2, default: {/fee: 0}}", "{type: Paid, from: 2, to: 3, rename: {/amount: /cents}}"},
		},
		{name: "renamed type", typ: "Got", field: "amount", steps: []string{toGot}, events: []string{`Got 0 {"amount":2500}`}},
		{
			name: "chain", typ: "Got", field: "money.cents", events: []string{`Paid 2 {"cents":500}`, `Got 3 {"money":{"cents":2000}}`},
			steps: []string{toCents, "{type: Paid, from: 2, to: 3, renameType: Got, move: {/cents: /money/cents}}"},
		},
		{
			name: "names that need quotes", typ: `"null"`, field: "cents", events: []string{`null 2 {"cents":2500}`},
			steps: []string{`{type: Paid, from: 1, to: 2, renameType: "null", rename: {/amount: /cents, "/a, b": "/ü: \"#\\\n"}}`},
		},
	} {
		run(c.name, func(t *testing.T, w wallet) {
			w.release(cmp.Or(c.typ, "Paid"), c.field, c.steps...)
			w.append(c.events...)
			dir := w.reverted(c.steps[:c.kept]...)
			r, f := w.run("", "apply", dir, "-o", "text"), w.rollback(dir)
			printed := printedSteps(r.out)
			if r.status != exitOther || f.RollForward == nil || !slices.Equal(printed, f.RollForward.Steps) {
				t.Fatalf("exit %d, %+v\n%s%s", r.status, f, r.out, r.err)
			}
			w.want(exitDone, `"harmful":false`, "apply", w.reverted(append(c.steps, printed...)...))
			w.append(`Paid 1 {"amount":7}`)
			w.want(exitDone, `{"sum":2607}`, "state", w.name+"-1")
			read := w.run("", "read", w.name+"-1", "--types", "Paid").out
			if strings.Count(read, fmt.Sprintf(`"schema":%d,`, f.RollForward.Versions["Paid"])) != len(c.events)+2 {
				t.Errorf("the plan has announced %+v, and readers get\n%s", f.RollForward, read)
			}
		})
	}
}

func testStepsWithoutInverse(run walletRunner) {
	with := func(operation string) []string { return []string{"{type: Paid, from: 1, to: 2, " + operation + "}"} }
	for _, c := range []struct {
		reason                      string
		steps, kept, earlier, later []string
	}{
		{reason: "drop /fee in", steps: with("rename: {/amount: /cents}, drop: [/fee]")},
		{reason: "convert /amount in", steps: with("convert: {/amount: string}")},
		{reason: "default /fee in", steps: with("default: {/fee: 0}")},
		{reason: "jq in", steps: with("jq: .fee = 1")},
		{reason: "an item of an array", steps: with("move: {/fee: /fees/-}")},
		{reason: "the inverse fails", steps: []string{toCents}, later: []string{`Paid 2 {"amount":1,"cents":1}`}},
		{reason: "does not restore", steps: []string{toCents}, earlier: []string{`Paid 1 {"cents":1}`}},
		{reason: "already has version 3", steps: []string{toCents}, later: []string{`Paid 3 {"euros":1}`}},
		{reason: "had the type Got before", steps: []string{toGot}, earlier: []string{"Got 1 {}"}},
		{reason: "merge two shapes", steps: []string{toGot, "{type: Won, from: 1, to: 1, renameType: Got}"}, later: []string{"Got 1 {}"}},
		{reason: "Got 1 to 2 stays", steps: []string{toGot}, kept: []string{"{type: Got, from: 1, to: 2}"}, later: []string{"Got 2 {}"}},
	} {
		run(c.reason, func(t *testing.T, w wallet) {
			w.append(c.earlier...)
			w.release("Paid", "cents", append(c.steps, c.kept...)...)
			w.append(append(c.later, inCents)...)
			if f := w.rollback(w.reverted(c.kept...)); !f.Harmful || f.RollForward != nil || !strings.Contains(f.Text, c.reason) {
				t.Errorf("%+v", f)
			}
		})
	}
}

func testSeveralTypes(run walletRunner) {
	const dueToCents = "{type: Due, from: 1, to: 2, rename: {/amount: /cents}}"
	run("a second type without new events", func(t *testing.T, w wallet) {
		w.release("Paid", "cents", toCents, dueToCents)
		w.append(inCents)
		plan := w.run("", "apply", w.reverted(), "-o", "text").out
		if strings.Count(plan, "Keep the upcaster") != 1 || !strings.Contains(plan, "declare and handle Due version 3 and Paid version 3") {
			t.Errorf("want one list for both types:\n%s", plan)
		}
		w.want(exitDone, "", "apply", w.reverted(append([]string{toCents, dueToCents}, printedSteps(plan)...)...))
		w.append(`Due 1 {"amount":700}`)
		w.want(exitDone, `{"amount":700}`, "read", w.name+"-1")
	})
	run("a second type without an inverse", func(_ *testing.T, w wallet) {
		w.release("Paid", "cents", toCents, "{type: Due, from: 1, to: 2, drop: [/fee]}")
		w.append(inCents)
		w.want(exitOther, "your own steps for Due", "apply", w.reverted(), "-o", "text")
	})
}

func testRollbackAdvice(run walletRunner) {
	run("the type is only in a schedule", func(t *testing.T, w wallet) {
		w.want(exitDone, "", "apply", definitions(t, w.fold("Paid", "cents"), w.upcaster(toCents)))
		w.want(exitDone, "", "schedule", "create", w.name, "--stream", w.name+"-1", "--due", "14d", "--type", "Paid", "--schema", "2", "--data", `{"cents":700}`)
		w.want(exitOther, "To roll back, add "+w.upcaster(), "apply", definitions(t, w.fold("Paid", "amount")), "--dry-run")
		w.want(exitOther, toAmount, "apply", w.reverted())
	})
	run("the old shape is only in a schedule", func(t *testing.T, w wallet) {
		w.want(exitDone, "", "apply", definitions(t, w.fold("Paid", "cents"), w.upcaster(toCents)))
		w.want(exitDone, "", "schedule", "create", w.name, "--stream", w.name+"-1", "--due", "14d", "--type", "Paid", "--data", `{"amount":700}`)
		w.want(exitDone, "were not checked against them", "apply", definitions(t, w.upcaster()), "--dry-run", "-o", "text")
	})
	run("a failed schedule", func(t *testing.T, w wallet) {
		w.release("Paid", "cents", toCents)
		w.want(exitDone, "", "schedule", "create", w.name, "--stream", w.name+"-2", "--due", "14d", "--type", "Paid", "--schema", "2")
		if _, err := servertest.Dial(t, w.addr, client.Options{}).Change(t.Context(), w.name+"-2", firn.Any, firn.Tombstone{}); err != nil {
			t.Fatal(err)
		}
		w.want(exitDone, "", "schedule", "move", w.name, "--due", "now")
		testenv.Await(t, "it fails", func() bool { return strings.Contains(w.run("", "schedule", "show", w.name).out, `"failed"`) })
		w.want(exitOther, "1 schedule would keep", "apply", w.reverted())
	})
	run("file removed", func(t *testing.T, w wallet) {
		w.release("Paid", "cents", toCents)
		w.append(inCents)
		w.want(exitOther, "To roll back, add "+w.upcaster(), "apply", definitions(t, "# no more cents\n"+w.fold("Paid", "amount")))
		if r := w.run("", "apply", w.reverted()); r.status != exitOther || !strings.Contains(r.err, "as the plan says") {
			t.Errorf("exit %d: %s", r.status, r.err)
		}
	})
	for want, steps := range map[string][]string{
		"only the version differs":      {"{type: Paid, from: 1, to: 2}"},
		"already restore the old shape": {toCents, toAmount},
	} {
		run(want, func(t *testing.T, w wallet) {
			w.release("Paid", "amount", steps...)
			w.append(inCents)
			if f := w.rollback(w.reverted()); !f.Harmful || f.RollForward != nil || !strings.Contains(f.Text, want) || !strings.Contains(f.Text, "Keep the upcaster") {
				t.Errorf("%+v", f)
			}
		})
	}
}

func testOtherRollbacks(run walletRunner) {
	run("nothing has the new shape", func(_ *testing.T, w wallet) {
		w.release("Paid", "cents", toCents)
		w.want(exitDone, `"applied":true`, "apply", w.reverted())
		w.want(exitDone, `{"sum":100}`, "state", w.name+"-1")
	})
	run("nothing has the old shape", func(t *testing.T, w wallet) {
		w.want(exitDone, "", "apply", definitions(t, w.fold("Paid", "cents"), w.upcaster(toCents)))
		w.append(inCents)
		w.want(exitOther, "Roll forward instead", "apply", w.reverted())
		w.want(exitOther, "No event has the old shape", "apply", definitions(t, w.upcaster()))
	})
	run("changes that are no rollback", func(t *testing.T, w wallet) {
		w.release("Paid", "cents", toCents)
		w.append(inCents)
		w.accepting("apply", definitions(t, w.fold("Paid", "cents * 2")))
		moved := fmt.Sprintf("{upcaster: moved, category: %s, steps: [%s]}", w.name, toCents)
		for _, documents := range [][]string{{w.fold("Paid", "cents")}, {w.fold("Paid", "cents * 3")}, {w.upcaster(), moved}} {
			if f := w.rollback(definitions(t, documents...)); f.Kind != "" {
				t.Errorf("%s: %+v", documents, f)
			}
		}
	})
	run("a schedule", func(_ *testing.T, w wallet) {
		w.release("Paid", "cents", toCents)
		w.want(exitDone, "", "schedule", "create", "later", "--stream", w.name+"-1", "--due", "14d", "--type", "Paid", "--schema", "2")
		w.want(exitOther, "but 1 schedule would keep", "apply", w.reverted())
		w.want(exitDone, "", "schedule", "delete", "later")
		w.want(exitDone, `"applied":true`, "apply", w.reverted())
	})
	run("single commands", func(_ *testing.T, w wallet) {
		w.want(exitDone, "", "apply", w.reverted("{type: Other, from: 1, to: 2}"))
		w.release("Paid", "cents", toCents)
		w.append(inCents)
		w.want(exitUsage, "roll forward with from: 2, to: 3", "apply", w.reverted(toCents, "{type: Paid, from: 2, to: 1}"))
		w.want(exitOther, "- "+toAmount, "upcaster", "rollback", w.name, "1", "--dry-run")
		w.want(exitOther, "- "+toAmount, "upcaster", "delete", w.name)
	})
	run("an upcaster for all categories", func(t *testing.T, w wallet) {
		const steps = "steps: [{type: Sent, from: 1, to: 2, rename: {/a: /b}}]}"
		w.want(exitDone, "", "apply", definitions(t, "{upcaster: all, "+steps))
		w.append(`Sent 1 {"a":1}`, `Sent 2 {"b":1}`)
		w.want(exitOther, "also applies to categories", "apply", definitions(t, "{upcaster: all, category: other, "+steps))
		gone := definitions(t, "{upcaster: all, absent: true}")
		w.want(exitOther, "{type: Sent, from: 2, to: 3, rename: {/b: /a}}", "apply", gone)
		w.accepting("apply", gone)
	})
	run("one event outside the sample", func(t *testing.T, w wallet) {
		db := servertest.Dial(t, w.addr, client.Options{})
		w.name = "pay"
		w.release("Paid", "cents", toCents)
		appendAll(t, db, 1, payments(1000, 1))
		appendAll(t, db, 1, []firn.Write{firn.To("pay-1", firn.Any, manyPaid(500)...)}) // a sample has only the start of a stream
		w.append(inCents)
		appendAll(t, db, 21, payments(1000, 1))
		r := w.run("", "apply", w.reverted(), "--sample", "-o", "text")
		if !strings.Contains(r.err, "found 1 harmful effect;") || !strings.Contains(r.out, toAmount) {
			t.Errorf("want only the rollback as harmful:\n%s%s", r.out, r.err)
		}
	})
}

func testRollbackPermissions(t *testing.T, w wallet) {
	w.release("Paid", "cents", toCents)
	create := func(args ...string) string {
		r := w.run("", append([]string{"user", "create"}, args...)...)
		var user struct{ Token string }
		if err := json.Unmarshal([]byte(r.out), &user); err != nil {
			t.Fatalf("%v: %s%s", err, r.out, r.err)
		}
		return "--token-file=" + file(t, user.Token)
	}
	admin := create("root", "--role", "admin")
	const unknown = "it is unknown whether events have the newer shape: this user may not "
	w.want(exitOther, unknown+"read", "apply", w.reverted(), create("blind", "--allow", "define", admin))
	w.want(exitOther, unknown+"see all pending", "apply", w.reverted(), "--dry-run", create("reader", "--allow", "read", admin))
	team := create("team", "--allow", "read,append:private-", "--allow", "define", admin)
	w.want(exitDone, "also write to streams that this user may not read", "apply", w.reverted(), "--dry-run", "-o", "text", team)
	w.want(exitDone, "", "schedule", "create", "own", "--stream", "private-1", "--due", "14d", "--type", "Paid", "--schema", "2", admin)
	w.want(exitOther, "1 schedule would keep", "apply", w.reverted(), team)
	w.want(exitDone, "", "schedule", "delete", "own", admin)
	w.want(exitDone, `"applied":true`, "apply", w.reverted(), create("ci", "--allow", "define", "--allow", "read", admin))
}
