//go:build integration

package servertest_test

import (
	"errors"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/aggregate"
	"github.com/firndb/firn/client/tracing"
	"github.com/firndb/firn/server/servertest"
)

func TestAggregateOfADeclaredFold(t *testing.T) {
	t.Parallel()
	ctx, db := t.Context(), servertest.Start(t, 1).Dial()
	define := func(source string) {
		t.Helper()
		if _, err := db.Define(ctx, firn.FoldDefinition, "seats", []byte(source), firn.Any); err != nil {
			t.Fatal(err)
		}
	}
	type show struct{ Free int }
	repo := aggregate.New(tracing.Wrap(db, tracing.Options{}), aggregate.Type[show]{Category: "show", Fold: "seats"}, aggregate.Options{})
	sell := func(aggregate.Aggregate[show]) ([]firn.Draft, error) { return []firn.Draft{{Type: "Sold"}}, nil }

	define(`{fold: seats, category: show, initial: {free: 10}, on: {Sold: .free -= 1}}`)
	for _, want := range []int{9, 8} {
		if a, _, err := repo.Decide(ctx, "1", firn.NewID(), sell); err != nil || a.State.Free != want {
			t.Fatalf("%+v, %v; want %d free seats", a, err, want)
		}
	}
	define(`{fold: seats, category: show, initial: {left: 10}, on: {Sold: .left -= 1}}`)
	if _, done, err := repo.Decide(ctx, "1", firn.NewID(), sell); !errors.Is(err, firn.ErrProgram) || done.Position != 0 {
		t.Errorf("after the fold has renamed its field: %+v, %v", done, err)
	}
}
