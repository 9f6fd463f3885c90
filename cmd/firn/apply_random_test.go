//go:build integration

package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/server/servertest"
)

// randomDeployment returns a view v and an upcaster, whose parts may or may not fit each other.
func randomDeployment(r *rand.Rand, routing string) []string {
	pick := func(choices ...string) string { return choices[r.IntN(len(choices))] }
	step := pick("rename: {/amount: /cents}", "default: {/amount: 1}", "convert: {/amount: number}", "renameType: Refunded", "jq: 'if $event.revision == 1 then .amount = 0 end'")
	return []string{
		"{upcaster: u, category: pay, steps: [{type: Paid, from: 1, to: 2, " + step + "}]}",
		fmt.Sprintf("{view: v, category: pay, partial: accept, %s on: {Paid: '.sum += $event.data.%s', Refunded: '%s'}, columns: {sum: decimal(2)}}",
			routing, pick("amount", "amount", "cents"), pick(".sum -= 1", ".sum = 0", "null")),
	}
}

// TestRandomPlans compares what plans predict with the rows that a node has after its build.
func TestRandomPlans(t *testing.T) {
	t.Parallel()
	for seed, routing := range []string{
		"", "key: $event.data.who,", "each: '$event.data.parts[]?', key: $item,",
		`each: '$event.data.parts[]', key: '"\($event.stream)/\($item)/\($index)"', replace: $event.data.who < "c5",`,
	} {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			o, r := startNodes(t, 1), rand.New(rand.NewPCG(61, uint64(seed)))
			db := servertest.Dial(t, o.addr, client.Options{})
			for i := range 40 {
				amount := []string{"1.25", "7", "30", "0.5", `"4"`, "null"}[r.IntN(6)]
				data := fmt.Appendf(nil, `{"amount":%s,"who":"c%d","parts":["p%d","q%d"]}`, amount, r.IntN(15), r.IntN(15), r.IntN(15))
				draft := firn.Draft{Type: []string{"Paid", "Paid", "Refunded"}[r.IntN(3)], Data: data}
				appendAll(t, db, 1, []firn.Write{firn.To(fmt.Sprint("pay-", i%15), firn.Any, draft)})
			}
			o.want(exitDone, "pay-1", "truncate", "pay-1", "--before", "1", "--yes")
			o.want(exitDone, "pay-2", "delete", "pay-2", "--yes")
			o.accepting("apply", definitions(t, randomDeployment(r, routing)...))
			for range 8 {
				before, next := rowsOfV(t, db), randomDeployment(r, routing)
				var plan deploy.Report
				if out := o.accepting("apply", definitions(t, next...)); json.Unmarshal([]byte(out.out), &plan) != nil || out.status != exitDone {
					t.Fatalf("%s: %s%s", next, out.out, out.err)
				}
				var predicted, built dryrun.Finding
				if i := slices.IndexFunc(plan.Findings, func(f dryrun.Finding) bool { return f.Kind == dryrun.Rows }); i >= 0 {
					predicted = plan.Findings[i]
				}
				after := rowsOfV(t, db)
				for key, is := range after {
					if is == failedRow && before[key] != failedRow {
						built.Failed++
					}
				}
				for key, was := range before {
					if is := after[key]; was != failedRow && is != failedRow && is != was {
						built.Changed++
					}
				}
				if predicted.Changed != built.Changed || predicted.Failed != built.Failed {
					t.Fatalf("%s\nthe plan says %q; really %d change and %d fail\nfrom %v\nto   %v", next, predicted.Text, built.Changed, built.Failed, before, after)
				}
			}
		})
	}
}

const failedRow = "failed"

func rowsOfV(t *testing.T, db *client.Client) map[string]string {
	result, err := db.SQL(t.Context(), firn.SQLQuery{SQL: "SELECT _key, sum FROM v", AllowIncomplete: true})
	if err != nil {
		t.Fatal(err)
	}
	failures, err := db.ViewFailures(t.Context(), firn.ViewFailureQuery{View: "v"})
	if err != nil {
		t.Fatal(err)
	}
	rows := map[string]string{}
	for _, row := range result.Rows {
		rows[fmt.Sprint(row[0])] = fmt.Sprint(row[1])
	}
	for _, f := range failures {
		rows[f.Key] = failedRow
	}
	return rows
}
