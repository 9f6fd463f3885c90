package setagain_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/setagain"
)

func TestTakeOverKeepsDueTimesAndPassesRefusals(t *testing.T) {
	ctx, db, due := t.Context(), firn.Memory(), time.Date(2999, 1, 1, 0, 0, 0, 0, time.UTC)
	store := setagain.Store{Scheduler: db.(firn.Scheduler), Append: db.Append}
	set := func(key, stream string, at time.Time) firn.ID {
		done, err := db.Append(ctx, firn.ScheduleAt(key, at, firn.To(stream, firn.Any, firn.Draft{Type: "Due"}), firn.UnlessHas(stream, "Paid")))
		if err != nil {
			t.Fatal(err)
		}
		return done.Schedules[0].ID
	}
	var ids []firn.ID
	for i := range 40 {
		ids = append(ids, set(fmt.Sprint("a/", i), fmt.Sprint("order-", i), due.Add(time.Duration(i)*time.Hour)))
	}
	other := set("b/1", "order-0", due)
	if _, err := db.Change(ctx, "order-7", firn.Any, firn.Tombstone{}); err != nil {
		t.Fatal(err)
	}
	done, err := store.TakeOver(ctx, "a/", "")
	if err != nil || done.Set != 39 || done.Left != 1 || done.Reasons[0].Key != "a/7" {
		t.Fatalf("got %+v, %v", done, err)
	}
	got, err := store.Schedule(ctx, "a/39")
	if err != nil || got.ID == ids[39] || !got.Due.Equal(due.Add(39*time.Hour)) || got.Writes[1].Condition.Stream != "order-39" {
		t.Errorf("taken over: %+v, %v", got, err)
	}
	if got, _ := store.Schedule(ctx, "b/1"); got.ID != other {
		t.Error("a schedule with another prefix was set again")
	}
	if done, err := store.RetryAll(ctx, "b/"); err != nil || done.Set != 0 {
		t.Errorf("a pending schedule was retried: %+v, %v", done, err)
	}
	if _, err := store.TakeOver(ctx, "", ""); !errors.Is(err, firn.ErrInvalid) {
		t.Errorf("without a prefix and a user: %v", err)
	}
}
