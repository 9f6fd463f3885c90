//go:build integration

package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
	"github.com/firndb/firn/snapshot"
)

func TestThePlanChecksTruncatedStreamsFromTheirSnapshots(t *testing.T) {
	t.Parallel()
	ctx, db := t.Context(), servertest.Start(t, 1).Dial()
	succeed := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	const rules = "fold: account\ncategory: account\non: {Moved: .balance += $event.data.amount}\n"
	const cents = "{upcaster: cents, category: account, steps: [{type: Moved, from: 1, to: 2, jq: .amount = .cents / 100}]}"
	succeed(db.Define(ctx, firn.UpcasterDefinition, "cents", []byte(cents), firn.Any))
	succeed(db.Define(ctx, firn.FoldDefinition, "account", []byte(rules), firn.Any))
	fold, err := snapshot.Parse([]byte(rules), firn.DecimalNumbers)
	succeed(fold, err)

	// Each stream has a snapshot after 5 + 5, and loses the events up to it.
	for stream, later := range map[string][]int{"account-covered": {-1000}, "account-overdrawn": {-1001}, "account-snapshot": nil} {
		for _, amount := range append([]int{500, 500}, later...) {
			succeed(db.Append(ctx, firn.To(stream, firn.Any, firn.Draft{Type: "Moved", Data: fmt.Appendf(nil, `{"cents":%d}`, amount)})))
		}
		loaded, err := db.Load(ctx, firn.LoadQuery{Stream: stream, Fold: "account", Version: fold.Version(nil)})
		succeed(loaded, err)
		succeed(nil, db.SaveSnapshot(ctx, firn.Snapshot{Stream: stream, Fold: "account", Version: loaded.Version, Revision: 1, State: []byte(`{"balance":10}`)}))
		succeed(db.Change(ctx, stream, firn.Any, firn.Truncate{Before: 2}))
	}

	trial, err := deploy.NewTrial(ctx, db, server.Parsers())
	succeed(trial, err)
	next := firn.Definition{Class: firn.FoldDefinition, Name: "account", Source: []byte(rules + "constraints: {no-overdraft: .balance >= 0}")}
	effects, err := trial.Effects(ctx, db, []firn.Definition{next}, deploy.Options{Examples: 3})
	succeed(effects, err)
	var got []string
	for _, f := range effects.Findings {
		stream, _, _ := strings.Cut(f.Examples[0], "/")
		got = append(got, f.Text+": "+stream)
	}
	want := []string{
		"1 of 3 streams already breaks the constraint no-overdraft: account-overdrawn",
		"1 of 3 streams may break a constraint; only a snapshot has the last event: account-snapshot",
	}
	if !slices.Equal(got, want) {
		t.Errorf("the findings are %q", got)
	}

	next.Source = []byte(rules + "permanent: true\nconserved: {money: .balance // 0}\nunique: {covered: .balance >= 0}")
	effects, err = trial.Effects(ctx, db, []firn.Definition{next}, deploy.Options{Examples: 3})
	succeed(effects, err)
	f := effects.Findings
	if len(f) != 2 || !slices.Equal(f[0].Examples, []string{"true: account-covered, account-snapshot"}) || !strings.Contains(f[1].Text, "is not 0: 9.99.") {
		t.Errorf("with conserved and unique, the findings are %+v", f)
	}
}
