//go:build integration

package main

import (
	"bytes"
	"context"
	"fmt"
	"iter"
	"math/rand/v2"
	"reflect"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

var acceptFlag = regexp.MustCompile(`--accept [a-z]+:[^\s"]+`)

// accepting runs a command, and if that stops, runs it again with the flags that it asks for.
func (o *overTCP) accepting(args ...string) result {
	o.t.Helper()
	r := o.run("", args...)
	if flags := acceptFlag.FindAllString(r.err, -1); r.status == exitOther && flags != nil {
		r = o.run("", append(args, strings.Fields(strings.Join(flags, " "))...)...)
	}
	if r.status != exitDone {
		o.t.Errorf("firn %s: %s", strings.Join(args, " "), r.story())
	}
	return r
}

func sumView(field, more string) string {
	return fmt.Sprintf("{view: pay, category: pay, on: {Paid: .sum += ($event.data.%s // 0)}, columns: {sum: integer}%s}", field, more)
}

func TestEveryCommandStopsUntilItIsAcceptedByName(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	o.store(`pay-1 Paid {"amount":500,"fee":1}`)
	o.want(exitDone, "", "view", "create", file(t, sumView("amount", "")))
	o.want(exitDone, "", "group", "create", "g", "--category", "pay", "--types", "Paid")
	step := func(operation string) string {
		return file(t, "{upcaster: u, category: pay, steps: [{type: Paid, from: 1, to: 2, "+operation+"}]}")
	}
	for _, c := range []struct {
		name string
		args []string
	}{
		{"rows:view/pay", []string{"view", "create", file(t, sumView("fee", ""))}},
		{"rows:view/pay", []string{"view", "rollback", "pay", "1"}},
		{"rows:view/pay", []string{"upcaster", "create", step("jq: .amount *= 2")}},
		{"rows:view/pay", []string{"upcaster", "delete", "u"}},
		{"rows:view/pay", []string{"apply", definitions(t, sumView("fee", ""))}},
		{"schema:schema/pay.Paid.1", []string{"schema", "create", file(t, `{"required":["cents"]}`), "--type", "Paid", "--category", "pay"}},
		{"progress:group/g:selects-Paid", []string{"upcaster", "create", step("renameType: Settled")}},
		{"states:fold/f:fail", []string{"fold", "create", file(t, `{fold: f, category: pay, on: {Paid: 'error("no")'}}`)}},
		{"note:view/v:no-event-type-Paied", []string{"view", "create", file(t, "{view: v, category: pay, on: {Paied: .n += 1}, initial: null, columns: {n: integer}}")}},
	} {
		before := o.run("", "read", "$definitions").out
		for _, flag := range []string{"--yes", "--dry-run", "--confirm", "--accept=rows:view/other"} {
			if r := o.run("y\n", append(c.args, flag)...); r.status != exitOther || !strings.Contains(r.err, "--accept "+c.name) {
				t.Errorf("%s %s: %s", c.args, flag, r.story())
			}
		}
		if o.run("", "read", "$definitions").out != before {
			t.Fatalf("%s has changed a definition", c.args)
		}
		if o.accepting(c.args...); o.run("", "read", "$definitions").out == before {
			t.Fatalf("%s has changed nothing", c.args)
		}
	}
}

func TestAMisspeltFieldStopsANewDefinition(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	o.store(`pay-1 Paid {"cents":500}`)
	for class, text := range map[string]string{
		"fold":     "{fold: f, category: pay, on: {Paid: .n += $event.data.cnts}}",
		"view":     "{view: v, category: pay, key: $event.data.cnts + 1, columns: {cents: integer}}",
		"upcaster": "{upcaster: u, category: pay, steps: [{type: Paid, from: 1, to: 2, jq: .cents = .cnts * 2}]}",
	} {
		r := o.run(text, class, "create", "-")
		_, first, _ := strings.Cut(r.err, "the first error is at @1: ")
		if r.status != exitOther || !strings.Contains(first, ".cnts is missing or null") || strings.Contains(r.err, "pay-1") {
			t.Errorf("%s: %s", class, r.story())
		}
	}
}

func TestOrdinaryChangesNeedNoAcceptance(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	const fold = "{fold: pay, category: pay, on: {Paid: .sum += $event.data.amount}}"
	o.want(exitDone, "", "apply", definitions(t, fold, sumView("amount", "")))
	o.store(`pay-1 Paid {"amount":500}`, `pay-2 Paid {"amount":7}`, "pay-2 Closed")
	o.want(exitDone, "0 of 2 states change; 0 fail; new fields: done, set in 1 state (pay-2: done true)",
		"fold", "create", file(t, strings.Replace(fold, "Paid:", "Closed: .done = true, Paid:", 1)), "--examples=1")
	wider := strings.NewReplacer("0)}", "0) | .n += 1}", "integer", "integer, n: integer").Replace(sumView("amount", ""))
	o.want(exitDone, "new columns: n, set in 2 rows", "view", "create", file(t, wider))

	const slip = "{view: v, category: pay, on: {Paied: .n += 1}, columns: {n: integer}}"
	o.accepting("apply", definitions(t, slip))
	o.want(exitDone, `"applied":true`, "apply", definitions(t, "# a comment\n"+slip))
	o.want(exitDone, "", "view", "create", file(t, slip+" # another"))
	o.want(exitDone, "Paied", "view", "create", file(t, strings.Replace(slip, "+= 1", "+= 2", 1)))
	o.want(exitDone, "Paied", "view", "check", file(t, slip))

	o.want(exitDone, "2 rows can no longer be queried", "view", "delete", "pay")
	o.want(exitDone, "2 states can no longer be read", "fold", "delete", "pay")
	o.want(exitDone, `"applied":true`, "apply", definitions(t, "{view: v, absent: true}"))
}

func TestThePlanFindsWhatASampleMisses(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	db := servertest.Dial(t, o.addr, client.Options{})
	for i := range 30 {
		var writes []firn.Write
		for stream := range 100 {
			drafts := make([]firn.Draft, 10)
			for j := range drafts {
				if drafts[j] = (firn.Draft{Type: "Paid", Data: []byte(`{"amount":1,"cents":1}`)}); i == 17 && stream == 61 && j == 9 {
					drafts[j].Data = []byte(`{"amount":900000}`)
				}
			}
			writes = append(writes, firn.To(fmt.Sprint("pay-", 100*i+stream), firn.Any, drafts...))
		}
		appendAll(t, db, 1, writes)
	}
	o.want(exitDone, "", "apply", definitions(t, sumView("amount", "")))
	o.want(exitDone, "929999", "sql", "SELECT sum(sum) FROM pay")
	next := file(t, sumView("cents", ""))
	o.want(exitOther, "1 of 3000 rows changes, sum 900009 → 9", "apply", next, "--examples=1")
	o.want(exitOther, "--accept rows:view/pay", "view", "create", next)
	o.want(exitDone, "929999", "sql", "SELECT sum(sum) FROM pay")
}

func TestCreatePlansAgainIfADefinitionChangesMeanwhile(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	o.store(`pay-1 Paid {"amount":500}`)
	db := servertest.Dial(t, o.addr, client.Options{})
	var once sync.Once
	o.watch = writerFunc(func(said []byte) {
		if !bytes.Contains(said, []byte("Continue?")) {
			return
		}
		once.Do(func() {
			if _, err := db.Define(t.Context(), firn.ViewDefinition, "pay", []byte(sumView("amount", "")), firn.Any); err != nil {
				t.Error(err)
			}
		})
	})
	if r := o.run("y\ny\n", "upcaster", "create", file(t, amountToCents), "--confirm"); r.status != exitOther || !strings.Contains(r.err, "--accept rows:view/pay") {
		t.Error(r.story())
	}
}

// countedReads counts the passes over a category.
type countedReads struct {
	dryrun.Events
	passes *atomic.Int64
}

func (c countedReads) Read(ctx context.Context, q firn.Query) iter.Seq2[firn.Event, error] {
	if q.Stream == "" {
		c.passes.Add(1)
	}
	return c.Events.Read(ctx, q)
}

func TestAPlanIsTheSameInLittleMemory(t *testing.T) {
	t.Parallel()
	store, r := firn.Memory(), rand.New(rand.NewPCG(135, 1))
	const events = 600
	for range events {
		draft := firn.Draft{Type: "Paid", Tags: []string{"who:1"}, Data: fmt.Appendf(nil, `{"amount":%d,"name":"n"}`, r.IntN(40))}
		if r.IntN(3) == 0 {
			draft = firn.Draft{Type: "Moved", Data: fmt.Appendf(nil, `{"shop":%d}`, r.IntN(150))}
		}
		if _, err := store.Append(t.Context(), firn.To(fmt.Sprint("pay-", r.IntN(70)), firn.Any, draft)); err != nil {
			t.Fatal(err)
		}
	}
	view := func(key, rule string) firn.Definition {
		text := "{view: v, category: pay, remember: {Moved: merge}, key: '" + key + "', on: {Paid: '" + rule + "'}, columns: {sum: integer}}"
		return firn.Definition{Class: firn.ViewDefinition, Name: "v", Source: []byte(text)}
	}
	change := &dryrun.Change{
		InForce: []firn.Definition{
			view(`if $event.data.amount == 1 then error("a") else $remembered.shop end`, ".sum += $event.data.amount"),
			{Class: firn.UpcasterDefinition, Name: "u", Numbers: firn.DecimalNumbers, Source: []byte("{upcaster: u, category: pay, personal: [{type: Paid, subject: who, replace: {/name: x}}]}")},
		},
		Next: []firn.Definition{view(`if $event.data.amount == 2 then error("b") elif $event.data.amount == 3 then null else $remembered.shop end`,
			`if $event.data.amount == 4 or $event.data.name == "x" and $event.data.amount == 5 then error("c") end | .sum += ([$event.data.amount, 30] | min)`)},
		All: true,
	}
	plan := func(bytesMax int) ([]dryrun.Finding, int64) {
		var passes atomic.Int64
		o := dryrun.Options{Head: events, Workers: 1, Failures: 100, Samples: 5, Now: time.Now(), ParseView: server.Parsers().View, RowsBytesMax: bytesMax}
		effects, err := dryrun.Compare(t.Context(), countedReads{store, &passes}, change, o)
		if err != nil {
			t.Fatal(err)
		}
		return effects.Findings, passes.Load()
	}
	want, few := plan(0)
	got, many := plan(40 << 10)
	if len(want) != 2 || want[0].Changed == 0 || want[0].Failed == 0 || many < few+8 || !reflect.DeepEqual(got, want) {
		t.Errorf("in %d reads: %+v\nin %d reads: %+v", few, want, many, got)
	}
}

func TestAPlanCountsRowsThatAreLargerThanTheirEvents(t *testing.T) {
	t.Parallel()
	store := firn.Memory()
	const events = 40
	for i := range events {
		if _, err := store.Append(t.Context(), firn.To("pay-1", firn.Any, firn.Draft{Type: "Paid", Data: fmt.Appendf(nil, `{"id":%d}`, i)})); err != nil {
			t.Fatal(err)
		}
	}
	const text = `{view: v, category: pay, key: $event.data.id, on: {Paid: '.terms = "x" * 30000'}, columns: {terms: text}}`
	change := &dryrun.Change{Next: []firn.Definition{{Class: firn.ViewDefinition, Name: "v", Source: []byte(text)}}, All: true}
	passesWithin := func(bytesMax int) int64 {
		var passes atomic.Int64
		o := dryrun.Options{Head: events, Workers: 1, Now: time.Now(), ParseView: server.Parsers().View, RowsBytesMax: bytesMax}
		effects, err := dryrun.Compare(t.Context(), countedReads{store, &passes}, change, o)
		if err != nil || effects.Findings[0].Total != events {
			t.Fatalf("%+v, %v", effects, err)
		}
		return passes.Load()
	}
	if few, many := passesWithin(0), passesWithin(1<<20); many < few+2 {
		t.Errorf("%d reads with room for all rows, and %d with room for a fifth", few, many)
	}
}
