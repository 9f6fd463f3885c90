//go:build integration

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const (
	paidSchema  = `{type: Paid, category: pay, schema: {type: object, required: [cents], properties: {cents: {type: integer}}}}`
	paysView    = `{view: pays, category: pay, columns: {cents: integer, zone: text, at: time}}`
	paysTest    = `{test: paid, given: [{stream: pay-1, type: Paid, data: {cents: 7}}], expect: [{rows: pays, equals: [{cents: 7}]}]}`
	foldOfPays  = "fold: pay\ncategory: pay\ninitial: {sum: 0}\non: {Paid: .sum += $event.data.cents}\nconstraints: {positive: .sum >= 0}\n"
	stateOfPays = "state: {required: [sum], properties: {sum: {type: integer, maximum: 10}}, additionalProperties: false}\n"
)

func withQueries(t *testing.T, queries string, documents ...string) (dir string) {
	dir = definitions(t, documents...)
	putFile(t, filepath.Join(dir, "queries.sql"), queries)
	return dir
}

func textOfFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// The clients' own tests compile and run these modules.
func TestCommittedModulesAreUpToDate(t *testing.T) {
	t.Parallel()
	for module, dir := range map[string]string{
		"client/typescript/test/generated.ts":   "client/scenarios/types",
		"client/python/tests/generated.py":      "client/scenarios/types",
		"examples/marketplace/src/firn.gen.ts":  "examples/marketplace/definitions",
		"examples/payouts/python/firn_types.py": "examples/payouts/definitions",
	} {
		newCLI(t).ok("types", "../../"+dir, "--out", "../../"+module, "--check")
	}
}

func TestTypesKeepsTheFileInStep(t *testing.T) {
	t.Parallel()
	c, out := newCLI(t), filepath.Join(t.TempDir(), "src", "types.ts")
	const query = "-- name: all\nSELECT cents\nFROM pays\n"
	dir := withQueries(t, query, paidSchema, paysView)
	c.fails(exitOther, "does not exist", "types", dir, "--out", out, "--check")
	c.fails(exitDone, "wrote", "types", dir, "--out", out)

	// Neither the order of the documents nor how a checkout saves them changes the module.
	windows := strings.NewReplacer("\n", "\r\n")
	module := "\uFEFF" + windows.Replace(textOfFile(t, out))
	putFile(t, out, strings.TrimSuffix(module, "\n")) // which adds that again
	same := withQueries(t, "\uFEFF"+windows.Replace(query), paysView, paidSchema)
	c.ok("types", same, "--out", out, "--check")
	if c.ok("types", same, "--out", out); textOfFile(t, out) != module {
		t.Error("a module that was up to date is written again")
	}

	c.fails(exitOther, "is out of date", "types", definitions(t, paidSchema), "--out", out, "--check")
	c.fails(exitUsage, `there is no table "pays"`, "types", withQueries(t, query, paidSchema), "--out", out)
	if textOfFile(t, out) != module {
		t.Error("a failure has changed the module")
	}
	putFile(t, out, "export const mine = 1;\n")
	c.fails(exitUsage, "was not written by firn types", "types", dir, "--out", out)
	for name, words := range map[string]string{"a.js": "cannot tell the language", "a.d.ts": "can have no code", "firn.py": "would hide the package"} {
		c.fails(exitUsage, words, "types", dir, "--out", filepath.Join(t.TempDir(), name))
	}
	c.fails(exitUsage, "--out is required", "types", dir)
}

func TestWrongQueriesAreNamed(t *testing.T) {
	t.Parallel()
	c, out := newCLI(t), filepath.Join(t.TempDir(), "types.py")
	dir := withQueries(t, `-- name: zoned
-- params: zone text
SELECT date(at, :zone) AS day FROM pays;

-- name: misspelt
SELECT
  cnts FROM pays;
-- name: twice
SELECT cents, cents FROM pays;
-- name: promised
-- not null: cent
SELECT cents FROM pays;
-- name: writes
DELETE FROM pays;
`, paysView, paysTest)
	putFile(t, filepath.Join(dir, "migration.sql"), "CREATE TABLE other (a int);\n-- name: GetOther :one\nSELECT $1;")
	tested := c.fails(exitOther, "4 of 5 tests failed", "test", dir, "-o", "text").out
	generated := c.fails(exitUsage, "queries.sql:5: the query misspelt", "types", dir, "--out", out).err
	if !strings.Contains(generated, "migration.sql is not read") {
		t.Errorf("got %s", generated)
	}
	for _, part := range []string{"no such column: cnts, at line 7, column 3", `two columns are named "cents"`, "did you mean cents?", "queries.sql:13"} {
		if !strings.Contains(tested, part) || !strings.Contains(generated, part) {
			t.Errorf("%q is missing:\n%s\n%s", part, tested, generated)
		}
	}
}

func TestWrongQueriesFailTheTests(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	const correct = "-- name: share\n-- params: zone text, n integer\nSELECT 100 / count(*) FROM pays WHERE zone = :zone AND cents > :n\n"
	c.ok("test", withQueries(t, correct, paysView))
	const wrong = "-- name: ungrouped\nSELECT count(*), zone FROM pays;\n-- name: sorted\n-- params: by text\nSELECT zone FROM pays ORDER BY :by"
	r := c.run("", "test", withQueries(t, wrong, paysView))
	for _, part := range []string{"the column zone is neither in GROUP BY", "ORDER BY :by has no effect", "CASE :by WHEN"} {
		if !strings.Contains(r.out, part) {
			t.Errorf("%q is missing: %s", part, r.out)
		}
	}
}

func TestTypesNotesAVersionWithoutASchema(t *testing.T) {
	t.Parallel()
	c, out := newCLI(t), filepath.Join(t.TempDir(), "types.ts")
	const step = `{upcaster: pay, category: pay, steps: [{type: Paid, from: 1, to: 2, default: {/a: 1}}]}`
	c.fails(exitDone, `cannot read "Paid" as an upcaster leaves it`, "types", definitions(t, paidSchema, step), "--out", out)
	if r := c.run("", "types", definitions(t, paidSchema, step, `{type: Paid, version: 2, schema: true}`), "--out", out); strings.Contains(r.err, "firn:") {
		t.Errorf("a note on correct files: %s", r.err)
	}
}

func TestStatesAreHeldToTheirSchema(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	c.ok("test", definitions(t, foldOfPays+stateOfPays, paysView, paysTest))

	const passing = `test: a state between two others
expect:
  - append: {stream: pay-1, type: Paid, data: {cents: 11}}
  - append: {stream: pay-1, type: Paid, data: {cents: -5}}`
	r := c.fails(exitOther, "1 of 1 test failed", "test", definitions(t, passing, foldOfPays+stateOfPays), "-o", "text")
	if want := "all.yaml:3: the state of pay-1 after Paid does not match the schema under state of the fold pay: /sum: maximum"; !strings.Contains(r.out, want) {
		t.Errorf("got %s", r.out)
	}

	renamed := definitions(t, foldOfPays+strings.ReplaceAll(stateOfPays, "sum", "total"))
	r = c.fails(exitUsage, "it sets .sum, which the schema under state lacks", "test", renamed, "-o", "text")
	if !strings.Contains(r.out, "FAIL the initial state of pay") {
		t.Errorf("got %s", r.out)
	}
	c.fails(exitUsage, "the initial state of pay", "types", renamed, "--out", filepath.Join(t.TempDir(), "types.ts"))
	const untested = `{fold: f, category: f, state: {properties: {is: {enum: [held, null]}}}, on: {A: .is = "held", B: .is = "hled"}}`
	if r := c.fails(exitOther, `it sets .is to "hled"`, "test", definitions(t, untested, paysView, paysTest)); strings.Contains(r.err, "held") {
		t.Errorf("got %s", r.err)
	}
	c.fails(exitUsage, "all.yaml:6: state must be a JSON Schema", "test", definitions(t, foldOfPays+"state: {type: objet}"))
}

func TestAStateSchemaRecomputesNothing(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	const view = `{view: sums, category: pay, fold: pay, columns: {sum: integer}}`
	o.want(exitDone, "", "apply", definitions(t, foldOfPays, view))
	o.store(`pay-1 Paid {"cents":70}`)

	described := foldOfPays + strings.Replace(stateOfPays, "{", `{description: "from $event", `, 1)
	if plan, names := o.planOf(described, view); len(plan.Changes) != 1 || len(plan.Rebuilt)+len(plan.Refolded) > 0 || names != "" {
		t.Errorf("the plan: %+v", plan)
	}
	o.want(exitDone, "", "apply", definitions(t, described, view))
	o.store(`pay-1 Paid {"cents":1}`) // only firn test checks the schema
	o.want(exitUsage, "state must be a JSON Schema", "fold", "create", file(t, foldOfPays+"state: 5"))
}
