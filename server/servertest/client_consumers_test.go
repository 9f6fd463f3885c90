//go:build integration

package servertest_test

import (
	"context"
	"errors"
	"fmt"
	stdlog "log"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/client/aggregate"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

func TestAggregateKnowsThatItIsPartial(t *testing.T) {
	_, db := startOneNode(t)
	ctx, model := t.Context(), firn.Memory()
	kind := aggregate.Type[int]{Category: "s", Version: "1", Apply: func(n int, _ firn.Event) (int, error) { return n + 1, nil }}
	for i, step := range []struct {
		change  firn.Life
		appends int
		state   int
		partial bool
	}{
		{nil, 4, 4, false},
		{firn.Truncate{Before: 1}, 0, 3, true},
		{firn.Truncate{Before: 4}, 0, 0, true},
		{firn.Delete{}, 0, 0, false},
		{nil, 3, 3, false},
		{firn.Limits{MaxCount: 2}, 0, 2, true},
		{firn.Delete{}, 2, 2, false},
	} {
		for _, store := range []firn.Store{db, model} {
			if step.change != nil {
				if _, err := store.Change(ctx, "s-1", firn.Any, step.change); err != nil {
					t.Fatal(err)
				}
			}
			if _, err := store.Append(ctx, firn.To("s-1", firn.Any, slices.Repeat([]firn.Draft{{Type: "T"}}, step.appends)...)); err != nil {
				t.Fatal(err)
			}
			if store == db && step.change == (firn.Delete{}) {
				if _, err := db.Scavenge(ctx, firn.NewID(), nil); err != nil {
					t.Fatal(err)
				}
			}
			for _, every := range []int{-1, 100} {
				a, err := aggregate.New(store, kind, aggregate.Options{SnapshotEvery: every}).Load(ctx, "1")
				if err != nil || a.State != step.state || a.Partial != step.partial {
					t.Errorf("step %d on %T, snapshots every %d: %+v, %v", i, store, every, a, err)
				}
			}
		}
	}
}

func TestHandleReportsFailedUpcasts(t *testing.T) {
	db := newest(t, servertest.StartInMemory(t, 1, func(int, *server.Config) {}).Dial())
	defer stdlog.SetOutput(stdlog.Writer())
	done, err := db.Append(t.Context(), firn.To("s-1", firn.None, firn.Draft{Type: "T", Data: []byte(`"x"`)}))
	source := []byte("{upcaster: s, category: s, steps: [{type: T, from: 1, to: 2, jq: tonumber}]}")
	if err := errors.Join(err, errorOf(db.Define(t.Context(), firn.UpcasterDefinition, "s", source, firn.None))); err != nil {
		t.Fatal(err)
	}
	for _, strict := range []bool{false, true} {
		group, log, handled := fmt.Sprint(strict), new(servertest.Log), false
		if _, err := db.CreateGroup(t.Context(), firn.Group{Name: group, Category: "s"}); err != nil {
			t.Fatal(err)
		}
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() {
			o := client.HandleOptions{Strict: strict, Logger: slog.New(slog.NewTextHandler(log, nil))}
			if !strict {
				o.Logger = nil
				stdlog.SetOutput(log)
			}
			ended <- client.Handle(ctx, db, group, o, func(context.Context, firn.Delivery) error {
				handled = true
				return nil
			})
		}()
		parked, err := db.WaitGroup(ctx, group, done.Position)
		stop()
		if err := errors.Join(err, <-ended); err != nil || handled == strict || (parked == 1) != strict {
			t.Errorf("strict: %t, handled: %t, %d parked, %v", strict, handled, parked, err)
		}
		if !strings.Contains(log.String(), "could not be upcast") {
			t.Errorf("strict: %t; the log is %q", strict, log)
		}
	}
}
