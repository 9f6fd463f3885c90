//go:build integration

package main

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
)

// losing loses the answers to changes of definitions, after they were made.
type losing struct{ store }

func (l losing) DefineWithOptions(ctx context.Context, id firn.ID, class firn.DefinitionClass, name string, source []byte, expect firn.Expectation, o firn.DefineOptions) (firn.Definition, error) {
	if _, err := l.store.DefineWithOptions(ctx, id, class, name, source, expect, o); err != nil {
		return firn.Definition{}, err
	}
	return firn.Definition{}, firn.Errorf(firn.ErrUnknown, "the connection was lost")
}

// lose runs a command line whose answer is lost, and returns the words that
// repeat it.
func (o *overTCP) lose(stdin string, args ...string) []string {
	o.t.Helper()
	var out, errs bytes.Buffer
	c := &console{in: strings.NewReader(stdin), out: &out, err: &errs, now: time.Now, env: func(string) string { return "" }}
	c.dial = func(ctx context.Context, _ string) (store, error) {
		db, err := c.dialCluster(ctx, o.addr)
		return losing{db}, err
	}
	status := run(o.t.Context(), args, c)
	_, repeat, found := strings.Cut(errs.String(), "To retry safely, run:\n  firn ")
	if status != exitUnknown || !found {
		o.t.Fatalf("firn %s: exit %d: %s", strings.Join(args, " "), status, &errs)
	}
	return words(strings.TrimSpace(repeat))
}

// TestAnUnknownDefinitionCanBeRepeated holds that exit status 6 comes with a
// command that defines nothing twice, whatever was defined since.
func TestAnUnknownDefinitionCanBeRepeated(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	for _, step := range []struct {
		stdin   string
		line    string
		version string
	}{
		{"fold: cart\ncategory: order\non: {A: merge}\n", "fold create - --expect none", "1"},
		{"fold: cart\ncategory: order\non: {B: merge}\n", "fold create -", "2"},
		{"", "fold rollback cart 1", "3"},
		{"", "fold delete cart", "4"},
		{`{"type":"object"}`, "schema create - --type T --version 1 --category order", "1"},
		{"", "schema delete order.T.1", "2"},
	} {
		repeat := o.lose(step.stdin, strings.Fields(step.line)...)
		for range 2 {
			o.want(0, `"version":`+step.version+`,`, repeat...)
		}
	}
	if got := strings.Count(o.run("", "fold", "show", "cart", "--versions").out, "\n"); got != 4 {
		t.Errorf("there are %d versions of the fold, want 4", got)
	}
}

// TestChecksOfManyEvents looks through many streams, on a terminal with a bar.
func TestChecksOfManyEvents(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	var lines strings.Builder
	const streams, each = 50, 20
	for n := range streams {
		for i := range each {
			data := `{"n":"1"}`
			if n == 7 && i == 3 || n == 31 {
				data = `{"n":"one"}`
			}
			lines.WriteString(`{"stream":"count-` + string(rune('a'+n/10)) + string(rune('0'+n%10)) + `","type":"Counted","data":` + data + "}\n")
		}
	}
	if r := o.run(lines.String(), "append", "--stdin"); r.status != exitDone {
		t.Fatal(r.err)
	}
	dir := t.TempDir()
	fold, steps := filepath.Join(dir, "fold.yaml"), filepath.Join(dir, "steps.yaml")
	for path, text := range map[string]string{
		fold:  "fold: sum\ncategory: count\ninitial: 0\non: {Counted: '. + ($event.data.n|tonumber)'}\n",
		steps: "upcaster: numbers\ncategory: count\nsteps: [{type: Counted, from: 1, to: 2, convert: {/n: number}}]\n",
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	o.want(1, `"streams":50,"events":965,"failed":2,"failures":[{"stream":"count-a7","revision":3,"position":144,`, "fold", "check", fold)
	o.want(1, `"events":1000,"changed":979,"failed":21,"types":[{"type":"Counted","schema":1,"events":1000,`, "upcaster", "check", steps)
	one := o.run("", "upcaster", "check", steps, "--failures", "1", "-o", "text")
	if !strings.Contains(one.out, "failures\t21\n  count-a7/3 @144 ") || strings.Contains(one.out, "count-d1") {
		t.Errorf("with one failure wanted: %s", one.out)
	}

	misspelt := file(t, "upcaster: numbers\ncategory: count\nsteps: [{type: counted, from: 1, to: 2, convert: {/n: number}}]\n")
	if r := o.run("", "upcaster", "check", misspelt); r.status != exitOther || !strings.Contains(r.err, `no event has the type "counted"; did you mean "Counted"?`) {
		t.Errorf("with a type that no event has: exit %d: %s", r.status, r.err)
	}

	var out, errs bytes.Buffer
	c := &console{in: strings.NewReader(""), out: &out, err: &errs, terminalErr: true, env: func(name string) string { return map[string]string{"FIRN_ADDR": o.addr}[name] }}
	c.dial = c.dialCluster
	for _, line := range [][]string{{"fold", "check", fold}, {"upcaster", "check", steps}} {
		if status := run(t.Context(), line, c); status != exitOther || !strings.Contains(errs.String(), "fail") && !strings.Contains(errs.String(), "cannot be shown") {
			t.Errorf("firn %v on a terminal: exit %d: %s", line, status, &errs)
		}
	}
	// What the upcaster in force cannot show, a fold fails at, too.
	o.accepting("upcaster", "create", steps)
	o.want(1, `"failed":2,"failures":[{"stream":"count-a7","revision":3,"position":144,"type":"Counted","reason":"an event of type`, "fold", "check", fold)
}
