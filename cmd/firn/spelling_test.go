//go:build integration

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/firndb/firn"
)

// A script that still has a spelling of release 0.6 must notice that nothing was done.
func TestRemovedSpellingsFail(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for line, says := range map[string]string{
		"backup DIR":                          "run firn backup create DIR",
		"backup":                              "run firn backup create DIR",
		"backup DIR --keep 3":                 "firn backup create",
		"backup --keep 3 DIR":                 "firn backup create",
		"backup --list DIR":                   "firn backup create",
		"backup DIR --verify":                 "firn backup create",
		"backup list":                         "is required",
		"backup create DIR --verify":          "has no flag --verify",
		"backup list DIR --keep 3":            "has no flag --keep",
		"bucket remove file://DIR 1":          "did you mean delete?",
		"cert ca --dir DIR":                   "did you mean create?",
		"cert node n1 --host h --dir DIR":     "did you mean create?",
		"cert user ann --dir DIR":             "did you mean create?",
		"cert show --dir DIR":                 "did you mean list?",
		"cluster delete n1":                   "did you mean remove?",
		"cluster status":                      "did you mean firn status?",
		"fold remove f":                       "did you mean delete?",
		"group remove g":                      "did you mean delete?",
		"metadata --category a":               "has no flag --category",
		"metadata a-1 --max-age 1h":           "has no flag --max-age",
		"metadata a-1 --max-count 1":          "has no flag --max-count",
		"metadata a-1 --set {} --dry-run":     "has no flag --dry-run",
		"reload --pid 1":                      "has no flag --pid",
		"role set shop --allow read":          "did you mean create?",
		"schedule cancel k":                   "did you mean delete?",
		"schedule set k --due 1d":             "did you mean create?",
		"snapshot remove a-1":                 "did you mean delete?",
		"upcaster create --schema - --type T": "has no flag --schema",
		"upcaster delete --schema a.T.1":      "has no flag --schema",
		"upcaster rollback a.T.1 1 --schema":  "has no flag --schema",
		"upcaster show --schema a.T.1":        "has no flag --schema",
		"user add ann --role admin":           "did you mean create?",
		"wait g 1":                            "did you mean group?",
	} {
		c := newCLI(t)
		if r := c.fails(exitUsage, says, strings.Fields(strings.ReplaceAll(line, "DIR", dir))...); r.out != "" {
			t.Errorf("firn %s printed %s", line, r.out)
		}
	}
	if written, err := os.ReadDir(dir); err != nil || len(written) > 0 {
		t.Errorf("the directory has %v: %v", written, err)
	}
}

// These commands exist at the top too, where they act on a stream or on the whole store.
func TestNoHintAtACommandForSomethingElse(t *testing.T) {
	t.Parallel()
	for _, line := range []string{"cert delete ann", "proof delete d", "view truncate v", "group purge g"} {
		words := strings.Fields(line)
		newCLI(t).fails(exitUsage, "see firn "+words[0]+" --help", words...)
	}
}

func TestHelpListsEachCommandOnce(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	for _, noun := range []string{"group", "fold", "upcaster", "schema", "view", "user", "role", "schedule"} {
		help := c.ok(noun, "--help")
		for _, verb := range []string{"create", "delete", "list", "show"} {
			if n := strings.Count(help, "\n  "+verb+" "); n != 1 {
				t.Errorf("firn %s --help lists %s %d times", noun, verb, n)
			}
		}
	}
}

func TestLimit(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	c.ok("append", "order-1", "--type", "Placed")
	c.ok("append", "order-1", "--type", "Paid")
	c.ok("limit", "order-1", "--max-count", "1")
	if got := c.ok("limit", "order-1", "--max-age", "1h"); got != `{"stream":"order-1","max_age":"1h0m0s","max_count":1}`+"\n" {
		t.Errorf("the limits are %s", got)
	}
	if got := c.ok("read", "order-1"); strings.Contains(got, "Placed") || !strings.Contains(got, "Paid") {
		t.Errorf("the stream has %s", got)
	}
	c.fails(exitUsage, "specify either STREAM or --category", "limit")
}

func TestSchemaCheck(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	c.db.caller = &firn.Caller{Admin: true}
	c.ok("append", "order-1", "--type", "Placed", "--data", `{"total":1}`)
	c.ok("append", "order-2", "--type", "Placed", "--schema", "2", "--data", `{}`)
	c.ok("append", "order-2", "--type", "Paid", "--data", `{}`)
	c.ok("append", "cart-1", "--type", "Placed", "--data", `{}`)
	c.ok("append", "cart-2", "--type", "Placed")
	path := filepath.Join(t.TempDir(), "placed.json")
	if err := os.WriteFile(path, []byte("\ufeff{\"type\": \"object\",\r\n\"required\": [\"total\"]}"), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := c.ok("schema", "check", path, "--type", "Placed", "--category", "order"); !strings.Contains(got, `"ok":true,"schema":"order.Placed.1","events":1,`) {
		t.Errorf("it printed %s", got)
	}
	r := c.fails(exitOther, "refuse 2 of 3 events", "schema", "check", path, "--type", "Placed", "--failures", "1")
	if !strings.Contains(r.out, "cart-1") || strings.Contains(r.out, "cart-2") {
		t.Errorf("it printed %s", r.out)
	}
	c.fails(exitOther, "refuse 1 of 1 event", "schema", "check", path, "--type", "Placed", "--version", "2")
	c.fails(exitOther, "no events were checked", "schema", "check", path, "--type", "Plaecd")
	c.fails(exitUsage, "--type is required", "schema", "create", path)
	c.fails(exitUsage, "--version 0 is out of range", "schema", "create", path, "--type", "Placed", "--version", "0")
}
