//go:build integration

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
)

const amountToCents = "{upcaster: shape, category: pay, steps: [{type: Paid, from: 1, to: 2, rename: {/amount: /cents}}]}"

func payView(field string) string {
	return fmt.Sprintf("{view: pay, category: pay, on: {Paid: .n += 1 | .sum += $event.data.%s}, columns: {n: integer, sum: integer}}", field)
}

// definitions writes documents into a new directory.
func definitions(t *testing.T, documents ...string) (dir string) {
	dir = t.TempDir()
	putFile(t, filepath.Join(dir, "all.yaml"), strings.Join(documents, "\n---\n"))
	return dir
}

// payments returns an event of 7 cents for each of some streams.
func payments(streams int, schema uint32) (writes []firn.Write) {
	data := map[uint32]string{1: `{"amount":7}`, 2: `{"cents":7}`}[schema]
	for i := range streams {
		writes = append(writes, firn.To(fmt.Sprint("pay-", i), firn.Any, firn.Draft{Type: "Paid", Schema: schema, Data: []byte(data)}))
	}
	return writes
}

func appendAll(t *testing.T, db *client.Client, times int, writes []firn.Write) {
	t.Helper()
	for range times {
		if _, err := db.Append(t.Context(), writes...); err != nil {
			t.Fatal(err)
		}
	}
}

func TestARenameOnThreeNodesUnderLoad(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 3)
	db := servertest.Dial(t, o.addr, client.Options{})
	appendAll(t, db, 5, payments(500, 1))
	o.want(exitDone, `"applied":true`, "apply", definitions(t, payView("amount")))

	ctx, stop := context.WithCancel(t.Context())
	var load sync.WaitGroup
	defer func() { stop(); load.Wait() }()
	var schema atomic.Uint32
	schema.Store(1)
	repeat := func(do func() error) *atomic.Int64 {
		done := new(atomic.Int64)
		load.Go(func() {
			for ctx.Err() == nil {
				if err := do(); err == nil {
					done.Add(1)
				} else if ctx.Err() == nil && !errors.Is(err, firn.ErrUnavailable) {
					t.Error(err)
					done.Add(1)
				}
			}
		})
		return done
	}
	counts := []*atomic.Int64{repeat(func() error {
		_, err := db.Append(ctx, payments(3, schema.Load())...)
		return err
	})}
	for address := range strings.SplitSeq(o.addr, ",") {
		node := servertest.Dial(t, address, client.Options{})
		counts = append(counts, repeat(func() error {
			result, err := node.SQL(ctx, firn.SQLQuery{SQL: "SELECT sum(n) >= 2500 AND sum(sum) = 7 * sum(n), sum(n), sum(sum) FROM pay", Consistency: firn.Consistency{Local: true}})
			if err == nil && result.Rows[0][0] != int64(1) {
				err = fmt.Errorf("%s has a wrong sum: %v", address, result.Rows[0][1:])
			}
			return err
		}))
	}
	awaitMore := func() {
		for _, count := range counts {
			before := count.Load()
			testenv.Await(t, "more appends and queries", func() bool { return count.Load() > before+3 })
		}
	}

	awaitMore()
	o.want(exitOther, "! view pay: 0 of 500 rows change; 500 fail", "apply", "--examples=3", definitions(t, payView("amount"), amountToCents), "-o", "text")
	awaitMore()
	both := definitions(t, payView("cents"), amountToCents)
	o.want(exitDone, "view pay: 0 of 500 rows change", "apply", both, "--wait=false", "-o", "text")
	schema.Store(2) // earlier than the guide says
	o.want(exitDone, "no changes", "apply", both, "-o", "text")
	awaitMore()
}

// A view stores decimals as bytes that are not text, which a plan must decode.
func TestAPlanComparesAndShowsDecimals(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	view := func(rule string) string {
		return file(t, "view: invoices\ncategory: invoice\non: {Issued: "+rule+"}\ncolumns: {total: decimal}\n")
	}
	o.want(exitDone, "invoice-1", "append", "invoice-1", "--type", "Issued", "--data", `{"total": 10.10}`)
	o.want(exitDone, `invoice-1: {"total":10.1}`, "apply", "--examples=3", view("$event.data"), "-o", "text")
	o.want(exitOther, "1 of 1 row changes", "apply", view("$event.data | .total += 0.01"), "--dry-run", "-o", "text")
	o.want(exitOther, "1 of 1 row changes", "apply", view("$event.data | .total += 1e-30"), "--dry-run", "-o", "text")
}

func TestLineEndingsMakeNoChange(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	text := "# payments\n" + payView("amount") + "\n---\n" + amountToCents + "\n"
	o.want(exitDone, `"applied":true`, "apply", file(t, text))
	for _, ending := range []string{"\r\n", "\r"} {
		o.want(exitDone, `"changes":[],"unchanged":2`, "apply", file(t, "\uFEFF"+strings.ReplaceAll(text, "\n", ending)))
	}
}

func TestASampleSaysSo(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	db := servertest.Dial(t, o.addr, client.Options{})
	appendAll(t, db, 21, payments(1000, 1))
	dir := definitions(t, "{view: pay, category: pay, on: {Paid: .n += 1}, columns: {n: integer}, history: false}")
	for _, flags := range []string{"--dry-run", "--dry-run --sample"} {
		r := o.run("", append([]string{"apply", dir}, strings.Fields(flags)...)...)
		var plan deploy.Report
		if err := json.Unmarshal([]byte(r.out), &plan); err != nil || len(plan.Findings) != 1 {
			t.Fatalf("%s: %v: %s%s", flags, err, r.out, r.err)
		}
		all, f := !strings.HasSuffix(flags, "--sample"), plan.Findings[0]
		if plan.Sampled == all || f.Sampled == all || f.Total == 0 || all && f.Total != 1000 {
			t.Errorf("%s: %s", flags, r.out)
		}
	}
}

func TestAPlanKnowsWhatOnlyASnapshotHas(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	const gone = "{fold: count, absent: true}"
	fold := func(name, more string) string {
		return "{fold: " + name + ", category: pay, on: {Paid: .n += 1" + more + "}}"
	}
	o.want(exitDone, `"applied":true`, "apply", definitions(t, fold("count", "")))
	appendAll(t, servertest.Dial(t, o.addr, client.Options{}), 1, []firn.Write{firn.To("pay-1", firn.Any, manyPaid(250)...)})
	testenv.Await(t, "a snapshot", func() bool {
		o.run("", "state", "pay-1")
		return strings.Contains(o.run("", "snapshot", "list", "pay-1").out, "count")
	})
	o.want(exitDone, "pay-1", "truncate", "pay-1", "--before", "50", "--yes")
	const loses = "the states of 1 stream would lose truncated or expired events"
	o.want(exitOther, loses, "apply", definitions(t, fold("count", ", Lost: .n -= 1")))
	o.want(exitOther, loses, "apply", definitions(t, gone, fold("other", ", Lost: .n -= 1")))
	o.want(exitOther, loses, "apply", definitions(t, amountToCents))
	o.want(exitDone, `"applied":true`, "apply", definitions(t, gone, fold("renamed", "")))
	o.want(exitDone, `"state":{"n":250}`, "state", "pay-1")
}

func manyPaid(n int) (drafts []firn.Draft) {
	for range n {
		drafts = append(drafts, firn.Draft{Type: "Paid", Data: []byte(`{"amount":7}`)})
	}
	return drafts
}

func TestTheRightToDefineShowsNoData(t *testing.T) {
	t.Parallel()
	o := startNodes(t, 1)
	const secret = "hunter2"
	o.want(exitDone, "pay-1", "append", "pay-1", "--type", "Paid", "--data", `{"amount":"`+secret+`"}`)
	o.want(exitDone, "late", "schedule", "create", "late", "--due", "100h", "--stream", "pay-1", "--type", "Paid", "--data", `{"amount":"`+secret+`"}`)
	add := func(args ...string) (token string) {
		var user struct{ Token string }
		if r := o.run("", append([]string{"user", "create"}, args...)...); json.Unmarshal([]byte(r.out), &user) != nil || user.Token == "" {
			t.Fatalf("%s%s", r.out, r.err)
		}
		return "--token=" + user.Token
	}
	admin := add("boss", "--role", "admin")
	blind, reader := add("ci", "--allow", "define", admin), add("full", "--allow", "define", "--allow", "read", admin)
	dir := definitions(t, payView("amount"), "{type: Paid, schema: {properties: {amount: {type: integer}}}}", "{group: mail, category: pay}")
	o.want(exitOther, secret, "apply", "--examples=3", dir, reader)
	o.want(exitOther, "would refuse 1 pending schedule", "apply", dir, reader)

	for _, call := range []struct {
		status     int
		part, line string
	}{
		{exitOther, "the effect is unknown", "apply " + dir},
		{exitDone, `"applied":true`, "apply --accept unchecked:schema/Paid.1:effect-unknown,unchecked:view/pay:effect-unknown " + dir},
		{exitDone, `"changes":[]`, "apply " + dir},
		{exitDone, "pay.yaml", "apply --export " + filepath.Join(t.TempDir(), "out")},
		{exitDone, `"failed":0`, "view list"},
		{exitForbidden, "", "view check " + definitions(t, payView("amount")) + "/all.yaml"},
		{exitForbidden, "", "view failures pay"},
		{exitForbidden, "", "read pay-1"},
		{exitForbidden, "", "state pay-1"},
		{exitNotFound, "", "group parked mail"},
		{exitNotFound, "", "group show mail"},
		{exitOther, "may not see whether", "apply " + definitions(t, "{group: mail, category: pay, types: [Late]}")},
		{exitNotFound, "", "schedule show late"},
		{exitForbidden, "only admins", "apply " + definitions(t, "{role: more, allow: read}")},
		{exitForbidden, "delete:pay-", "apply --yes " + definitions(t, "{limit: pay, max_count: 1}")},
		{exitForbidden, "", "user create eve --role admin"},
	} {
		r := o.run("", append(strings.Fields(call.line), blind)...)
		if said := r.out + r.err; r.status != call.status || !strings.Contains(said, call.part) || strings.Contains(said, secret) {
			t.Errorf("firn %s: exit %d, want %d with %q: %s", call.line, r.status, call.status, call.part, said)
		}
	}
}

func TestTheExamplesPassTheirTests(t *testing.T) {
	t.Parallel()
	for _, dir := range []string{"internal/shop/definitions", "../../examples/marketplace/definitions"} {
		if out := newCLI(t).ok("test", dir); !strings.Contains(out, `"ok":true`) {
			t.Errorf("%s: %s", dir, out)
		}
	}
}

func TestApplyFromStandardInput(t *testing.T) {
	t.Parallel()
	c := newCLI(t)
	c.fails(exitUsage, "standard input: the file is empty", "apply", "-")
	c.fails(exitUsage, "needs a directory", "apply", "-", "--export")
	c.fails(exitUsage, "a local directory is required", "apply", "s3://bucket/definitions", "--export")
	if r := c.run(strings.Repeat("#\n", definitionFileBytesMax), "apply", "-"); r.status != exitUsage || !strings.Contains(r.err, "exceeds the limit") {
		t.Errorf("exit %d: %s", r.status, r.err)
	}
}
