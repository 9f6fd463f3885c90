//go:build integration

package servertest_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/servertest"
)

func TestStateOrInitial(t *testing.T) {
	t.Parallel()
	ctx, db := t.Context(), servertest.Start(t, 1).Dial()
	fold, err := db.Define(ctx, firn.FoldDefinition, "seats", []byte(`{fold: seats, category: show, initial: {free: 10}, on: {Sold: .free -= 1}}`), firn.Any)
	if err != nil {
		t.Fatal(err)
	}
	for stream, life := range map[string]firn.Life{"show-1": firn.Limits{MaxCount: 9}, "show-2": firn.Delete{}, "show-3": firn.Tombstone{}} {
		if _, err := db.Append(ctx, firn.To(stream, firn.Any, firn.Draft{Type: "Sold"})); err != nil {
			t.Fatal(err)
		}
		if _, err := db.Change(ctx, stream, firn.Any, life); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		q       firn.StateQuery
		state   string
		refusal error
	}{
		{q: firn.StateQuery{Stream: "show-1"}, state: `{"free":9}`},
		{q: firn.StateQuery{Stream: "show-1", At: firn.PositionPoint(fold.Position)}, state: `{"free":10}`},
		{q: firn.StateQuery{Stream: "show-1", At: firn.RevisionPoint(7)}, state: `{"free":9}`},
		{q: firn.StateQuery{Stream: "show-2"}, state: `{"free":10}`},
		{q: firn.StateQuery{Stream: "show-9"}, state: `{"free":10}`},
		{q: firn.StateQuery{Stream: "show-3"}, refusal: firn.ErrTombstoned},
		{q: firn.StateQuery{Stream: "show-9", Fold: "saets"}, refusal: firn.ErrNotFound},
		{q: firn.StateQuery{Stream: "shwo-9", Fold: "seats"}, refusal: firn.ErrInvalid},
	} {
		if s, err := db.StateOrInitial(ctx, c.q); string(s.State) != c.state || !errors.Is(err, c.refusal) {
			t.Errorf("%+v: %s, %v", c.q, s.State, err)
		}
	}
}

func TestHandlerSaysNotNow(t *testing.T) {
	t.Parallel()
	db := servertest.Start(t, 1).Dial()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	if _, err := db.CreateGroup(ctx, firn.Group{Name: "g", Category: "fax", MaxAttempts: 1}); err != nil {
		t.Fatal(err)
	}
	if _, err := db.Append(ctx, firn.To("fax-1", firn.Any, firn.Draft{Type: "Fax"})); err != nil {
		t.Fatal(err)
	}
	calls := 0
	err := client.Handle(ctx, db, "g", client.HandleOptions{}, func(_ context.Context, d firn.Delivery) error {
		if d.Attempt != 1 {
			t.Errorf("attempt %d", d.Attempt)
		}
		if calls++; calls < 3 {
			return client.NotNow(nil, time.Millisecond)
		}
		stop()
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
