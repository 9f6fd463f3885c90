//go:build integration

package servertest_test

import (
	"fmt"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
	"github.com/firndb/firn/snapshot"
)

const (
	madeUp    = `{"n":1000000}`
	countFold = "fold: count\ncategory: order\ninitial: {n: 0}\n\"on\": {\"*\": \".n += 1\"}\n"
)

func saveMadeUp(t *testing.T, db firn.Snapshots, stream, fold string, version firn.FoldVersion, at firn.Revision) {
	t.Helper()
	if err := db.SaveSnapshot(t.Context(), firn.Snapshot{Stream: stream, Fold: fold, Version: version, Revision: at, State: []byte(madeUp)}); err != nil {
		t.Fatal(err)
	}
}

func (c company) madeUpSnapshots(t *testing.T) {
	ctx, merge := t.Context(), snapshot.Merge.Version(nil)
	shop := c.user(t, "shop", `{"role":"write","streams":["order-"]}`)
	put(t, shop, "order-7")
	saveMadeUp(t, shop, "order-7", "merge", merge, 0)
	saveMadeUp(t, shop, "order-7", "another-name", merge, 0)
	saveMadeUp(t, shop, "order-7", "count", succeeds(snapshot.Parse([]byte(countFold), firn.DecimalNumbers))(t).Version(nil), 0) // before it is declared
	define(t, c.boss, firn.FoldDefinition, "count", countFold)
	for own := range byte(3) { // a fold of the client with the same name
		saveMadeUp(t, shop, "order-7", "merge", firn.FoldVersion{own + 1}, 0)
	}
	for _, fold := range []string{"merge", "count"} {
		if s := succeeds(c.boss.State(ctx, firn.StateQuery{Stream: "order-7", Fold: fold}))(t); string(s.State) != `{"n":1}` {
			t.Errorf("rights: the state of %s is %s", fold, s.State)
		}
	}
	for version, want := range map[firn.FoldVersion]string{merge: `{"n":1}`, {3}: madeUp} {
		s := succeeds(shop.Load(ctx, firn.LoadQuery{Stream: "order-7", Fold: "merge", Version: version}))(t).Snapshot
		if s == nil || string(s.State) != want || s.Version != version || s.Fold != "merge" {
			t.Errorf("version %v has the snapshot %+v, want %s", version, s, want)
		}
	}
	wantKind(t, "a revision that does not exist", shop.SaveSnapshot(ctx, firn.Snapshot{Stream: "order-7", Fold: "merge", Version: merge, Revision: 5}), firn.ErrConflict)
}

func (c company) removingSnapshots(t *testing.T) {
	ctx := t.Context()
	put(t, c.boss, "cart-1", "cart-1", "cart-1", "cart-1")
	for at := range firn.Revision(4) {
		saveMadeUp(t, c.boss, "cart-1", "merge", snapshot.Merge.Version(nil), at)
	}
	succeeds(c.boss.Change(ctx, "cart-1", firn.Any, firn.Truncate{Before: 2}))(t)
	for _, step := range []struct {
		which wire.RemoveSnapshots
		want  string
	}{
		{wire.RemoveSnapshots{Fold: "other"}, "0 removed, 1 true, 2 false, 3 false"},
		{wire.RemoveSnapshots{}, "2 removed, 1 true"},
		{wire.RemoveSnapshots{Force: true}, "1 removed"},
	} {
		step.which.Stream = "cart-1"
		got := fmt.Sprint(succeeds(c.boss.RemoveSnapshots(ctx, step.which))(t), " removed")
		for s, err := range c.boss.Snapshots(ctx, "cart-1") {
			got += fmt.Sprintf(", %d %t", succeeds(s, err)(t).Revision, s.Needed)
		}
		state := succeeds(c.boss.State(ctx, firn.StateQuery{Stream: "cart-1"}))(t)
		report := succeeds(c.boss.Verify(ctx, "", nil))(t)
		if got != step.want || state.Partial != step.which.Force || len(report.Faults) > 0 {
			t.Errorf("%+v: %s, want %s; partial %t; faults %v", step.which, got, step.want, state.Partial, report.Faults)
		}
	}
}
