//go:build integration

package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
)

// TestHints tries what users mistake, each with the words that put them right.
func TestHints(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	for range 4 {
		c.ok("append", "order-1", "--type", "Price, changed")
	}
	c.ok("append", "commanded-car-1", "--type", "T")
	c.ok("append", "caf\u00e9-1", "--type", "T")
	c.ok("append", "bu\u0308ro-1", "--type", "T")
	c.ok("append", "late-1", "--type", "T", "--occurred", "2020-01-01")
	c.ok("append", "late-1", "--type", "T", "--occurred", "2021-01-01")
	c.ok("append", "late-1", "--type", "T")
	c.ok("truncate", "order-1", "--before", "2", "--yes")
	for _, test := range []struct {
		line   string
		status int
		lines  int // on standard output
		words  string
	}{
		{"read order-1 --from 1797829065", exitDone, 0, "if you meant a Unix time, use 2026-12-21T"},
		{"read --all --from 1797829065000", exitDone, 0, "if you meant a Unix time, use 2026-12-21T"},
		{"read order-1 --at 1", exitDone, 0, "order-1 begins at revision 2"},
		{"read order-1 --at 2", exitDone, 1, ""},
		{"read order-1 --backwards --from 1", exitDone, 0, "order-1 begins at revision 2"},
		{"log order-1 --at 1", exitDone, 0, "order-1 begins at revision 2"},
		{"log order-1 --from 1797829065", exitDone, 0, "if you meant a Unix time, use 2026-12-21T"},
		{"read order-1 --types T", exitDone, 0, ""},
		{`read order-1 --types '"Price, changed"'`, exitDone, 2, ""},
		{"read --category commanded-car", exitUsage, 0, "use --all --stream-prefix commanded-car-"},
		{"read --category order-", exitUsage, 0, "use --category order\n"},
		{"streams order", exitUsage, 0, "--category C"},
		{"append a-1 T {}", exitUsage, 0, "--type T --data JSON"},
		{"append a-1 --type T --data {a:1}", exitUsage, 0, "keys and strings need double quotes"},
		{"append a-1 --type T --data @f.json", exitUsage, 0, `--data "$(cat f.json)"`},
		{"restore --dir d", exitUsage, 0, "see firn restore --help"},
		{"append order-2 --type T --metadata [1] --actor bob", exitDone, 1, "the actor bob is not stored"},
		{"append order-2 --type T --actor bob", exitDone, 1, ""},
		{"append order-2 --type T --occurred end", exitUsage, 0, "is not a timestamp"},
		{"append order-2 --type T --occurred 2020-01-01", exitDone, 1, ""},
		{"read order-2 --from 2", exitDone, 1, ""},
		{"read late-1 --occurred --from 2020-06-01", exitDone, 2, ""},
		{"read late-1 --occurred --from 2020-06-01 --limit 1", exitDone, 1, ""},
		{"read late-1 --occurred --from 2020-06-01 --backwards", exitDone, 1, ""},
		{"read --category late --occurred --from 2020-01-01 --at 2021-01-01", exitDone, 2, ""},
		{"read late-1 --occurred --from 1", exitUsage, 0, "with a timestamp"},
		{"read cafe\u0301-1", exitNotFound, 0, `$'caf\u00e9-1'`},
		{"truncate b\u00fcro-1 --before 1 --yes", exitNotFound, 0, `$'bu\u0308ro-1'`},
		{"read caf\u00e9-2", exitNotFound, 0, "check the name\n"},
		{"export", exitDone, 11, "firn backup create to copy everything"},
		{"export order-1", exitDone, 2, ""},
	} {
		r := c.run("", words(test.line)...)
		if r.status != test.status || strings.Count(r.out, "\n") != test.lines || !strings.Contains(r.err, test.words) || test.words == "" && r.err != "" {
			t.Errorf("firn %s: exit %d\n%s%swant exit %d, %d lines, and in the error %q", test.line, r.status, r.out, r.err, test.status, test.lines, test.words)
		}
	}
	if got := c.ok("read", "order-2", "--from", "2"); !strings.Contains(got, `"occurred":"2020-01-01T00:00:00.000000Z"`) {
		t.Errorf("the event is %s", got)
	}
}

// TestLinesOfAnyData appends data that is no JSON, and what happened earlier.
func TestLinesOfAnyData(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	r := c.run(`{"type":"T","data_base64":"AP8=","content_type":"image/png","occurred":"2020-01-01T01:00:00+01:00"}`, "append", "a-1", "--stdin")
	if got := c.run("", "read", "a-1").out; r.status != exitDone || !strings.Contains(got, `"data_base64":"AP8=","metadata":null,"content_type":"image/png","occurred":"2020-01-01T00:00:00.000000Z"`) {
		t.Errorf("exit %d: %s%s", r.status, r.err, got)
	}
}

// TestLinesThatAreNotClear refuses what could be read in two ways, in words for people.
func TestLinesThatAreNotClear(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	for line, words := range map[string]string{
		`{"type":"T","data":1,"data_base64":"AP8="}`:                   "both data and data_base64",
		`{"type":"T","data":1,"metadata":{},"metadata_base64":"AP8="}`: "both metadata and metadata_base64",
		`{"type":"T","data_base64":"AP8"}`:                             "data_base64 is not base64",
		`{"type":"T","data":1,"occurred":"2026-03-01 09:00:00"}`:       `occurred "2026-03-01 09:00:00" has no time zone`,
		`{"type":"T","data":1,"position":7,"time":"yesterday"}`:        `occurred "yesterday" is not a valid time`,
	} {
		if r := c.run(line, "append", "a-1", "--stdin"); r.status != exitUsage || !strings.Contains(r.err, words) {
			t.Errorf("%s: exit %d: %s", line, r.status, r.err)
		}
	}
	c.run(`{"type":"T","data_base64":"AP8="}`, "append", "a-1", "--stdin")
	if got := c.ok("read", "a-1"); !strings.Contains(got, `"content_type":"application/octet-stream"`) || strings.Contains(got, "invalid") {
		t.Errorf("data without a content type is %s", got)
	}
	c.run(`{"type":"T","data_base64":"AP8=","content_type":"application/json"}`, "append", "b-1", "--stdin")
	c.run(c.ok("read", "b-1"), "append", "b-2", "--stdin")
	if got := c.ok("read", "b-2"); !strings.Contains(got, `"invalid":true`) || strings.Contains(got, "content_type") {
		t.Errorf("the copy of what is no JSON, and should be, is %s", got)
	}
}

// TestCopyOfAStream appends what firn read prints to another stream, twice.
func TestCopyOfAStream(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	c.ok("append", "a-1", "--type", "T", "--data", `{"n":1.10}`, "--metadata", `{"by":"web"}`, "--schema", "3", "--correlation", "x", "--causation", "y")
	c.run(`{"type":"P","data_base64":"AP8=","content_type":"image/png","occurred":"2020-01-01T00:00:00Z"}`, "append", "a-1", "--stdin")
	a := c.ok("read", "a-1")
	for range 2 {
		if r := c.run(a, "append", "b-1", "--stdin", "--expect", "none"); r.status != exitDone {
			t.Fatalf("exit %d: %s", r.status, r.err)
		}
	}
	var got []string
	for line := range strings.Lines(c.ok("read", "b-1")) {
		got = append(got, line[strings.Index(line, `"type"`):])
	}
	want := []string{
		`"type":"T","schema":3,"time":"2026-03-01T12:00:00.000000Z","data":{"n":1.10},"metadata":{"by":"web"},"correlation_id":"x","causation_id":"y","occurred":"2026-03-01T12:00:00.000000Z"}` + "\n",
		`"type":"P","schema":0,"time":"2026-03-01T12:00:00.000000Z","data_base64":"AP8=","metadata":null,"content_type":"image/png","occurred":"2020-01-01T00:00:00.000000Z"}` + "\n",
	}
	if !slices.Equal(got, want) {
		t.Errorf("the copy has\n%s\nwant\n%s", got, want)
	}
	for _, format := range []string{"text", "table"} {
		if r := c.run(c.ok("read", "a-1", "-o", format), "append", "b-1", "--stdin"); r.status != exitUsage || !strings.Contains(r.err, "firn read -o json for") {
			t.Errorf("-o %s: exit %d: %s", format, r.status, r.err)
		}
	}
	if r := c.run(c.ok("export", "a-1"), "append", "b-1", "--stdin"); r.status != exitUsage || !strings.Contains(r.err, "firn import") {
		t.Errorf("a CloudEvent: exit %d: %s", r.status, r.err)
	}
}

// TestAnUnchangedDefinitionMakesNoVersion holds that a program may define at each start.
func TestAnUnchangedDefinitionMakesNoVersion(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	fold := file(t, "fold: f\ncategory: order\non: {A: merge}\n")
	o.want(exitDone, `"version":1,`, "fold", "create", fold)
	o.want(exitDone, `"version":1,`, "fold", "create", fold)
	o.want(exitDone, `"version":2,`, "fold", "create", fold, "--expect", "1")
	o.want(exitDone, `"version":3,`, "fold", "create", file(t, "fold: f\ncategory: order\non: {B: merge}\n"))
}

// TestFoldOfTypesThatNothingHas names types that no event has: they may be misspelt.
func TestFoldOfTypesThatNothingHas(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	c.db.caller = &firn.Caller{Admin: true}
	c.ok("append", "a-1", "--type", "Größer", "--data", `{"n":1}`)
	for _, test := range []struct{ text, words string }{
		{"fold: f\ncategory: a\non: {Größer: merge}\n", ""},
		{"fold: f\ncategory: a\non: {\"*\": merge}\n", ""},
		{"fold: f\ncategory: a\non: {\"Größer\u00a0\": merge}\n", `no event has the type "Größer\u00a0"; did you mean "Größer"?`},
		{"fold: f\ncategory: a\non: {Größer: merge, größer: merge, kleiner: merge}\n", ""},
	} {
		r := c.run("", "fold", "check", file(t, test.text))
		if r.status != exitDone || !strings.Contains(r.err, test.words) || test.words == "" && r.err != "" {
			t.Errorf("%s\nexit %d: %swant %q", test.text, r.status, r.err, test.words)
		}
	}
}
