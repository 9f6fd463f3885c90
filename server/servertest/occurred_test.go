//go:build integration

package servertest_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
)

func day(n int) time.Time { return time.Date(2020, 1, n, 0, 0, 0, 0, time.UTC) }

func creditOn(n, amount int) firn.Draft {
	return firn.Draft{Type: "C", Data: fmt.Appendf(nil, `{"amount":%d}`, amount), Occurred: day(n)}
}

func withSumFold(t *testing.T) *client.Client {
	t.Helper()
	_, db := startOneNode(t)
	source := []byte("{fold: a, category: a, initial: {n: 0}, on: {C: .n += $event.data.amount, Bad: error}}")
	if _, err := db.Define(t.Context(), firn.FoldDefinition, "a", source, firn.None); err != nil {
		t.Fatal(err)
	}
	return db
}

func occurredBy(stream string, n int) firn.StateQuery {
	return firn.StateQuery{Stream: stream, At: firn.MomentPoint(day(n)), Occurred: true}
}

// The stream is long enough for snapshots, and in order at first.
func TestStateOfOccurredEvents(t *testing.T) {
	db := withSumFold(t)
	random := rand.New(rand.NewPCG(1, 2))
	var drafts []firn.Draft
	sums := make([]int, 41)
	for i := range 400 {
		on, amount := 1+i/10, random.IntN(1000)
		if i > 250 {
			on = 1 + random.IntN(40)
		}
		drafts = append(drafts, creditOn(on, amount))
		for n := on; n < len(sums); n++ {
			sums[n] += amount
		}
	}
	drafts = append(drafts, firn.Draft{Type: "Bad"})
	if _, err := db.Append(t.Context(), firn.To("a-1", firn.None, drafts...)); err != nil {
		t.Fatal(err)
	}
	for n := 40; n > 0; n-- {
		got, err := db.State(t.Context(), occurredBy("a-1", n))
		if want := fmt.Sprintf(`{"n":%d}`, sums[n]); err != nil || string(got.State) != want || got.Partial || len(got.Warnings) > 0 {
			t.Errorf("day %d: %s, %q, %v; want %s", n, got.State, got.Warnings, err, want)
		}
	}
	if _, err := db.State(t.Context(), occurredBy("a-1", 0)); !errors.Is(err, firn.ErrBeforeStore) {
		t.Errorf("before the first event: %v", err)
	}
	if _, err := db.Blame(t.Context(), firn.BlameQuery{StateQuery: occurredBy("a-1", 3)}); !errors.Is(err, firn.ErrInvalid) {
		t.Errorf("blame: %v", err)
	}
}

func TestStateOfOccurredEventsAfterRemovals(t *testing.T) {
	db := withSumFold(t)
	ctx := t.Context()
	for _, c := range []struct {
		stream  string
		removed int // 100 get a snapshot
		change  firn.Life
		state   string
		partial bool
		warning string
	}{
		{"a-1", 100, firn.Truncate{Before: 100}, `{"n":1100}`, false, "before revision 100 were removed"},
		{"a-2", 2, firn.Truncate{Before: 2}, `{"n":1000}`, true, ""},
		{"a-3", 2, firn.Delete{}, `{"n":1000}`, false, ""},
	} {
		if _, err := db.Append(ctx, firn.To(c.stream, firn.None, slices.Repeat([]firn.Draft{creditOn(1, 1)}, c.removed)...)); err != nil {
			t.Fatal(err)
		}
		testenv.Await(t, "a snapshot", func() bool {
			for _, err := range db.Snapshots(ctx, c.stream) {
				return err == nil
			}
			return c.removed < 100
		})
		if _, err := db.Change(ctx, c.stream, firn.Any, c.change); err != nil {
			t.Fatal(err)
		}
		if _, err := db.Append(ctx, firn.To(c.stream, firn.Any, creditOn(9, 10000), creditOn(3, 1000))); err != nil {
			t.Fatal(err)
		}
		got, err := db.State(ctx, occurredBy(c.stream, 5))
		warnings := strings.Join(got.Warnings, "; ")
		warned := strings.Contains(warnings, c.warning) && (warnings == "") == (c.warning == "")
		if err != nil || string(got.State) != c.state || got.Partial != c.partial || !warned {
			t.Errorf("%s: %s, partial %t, %q, %v", c.stream, got.State, got.Partial, warnings, err)
		}
		_, err = db.State(ctx, occurredBy(c.stream, 2))
		if !errors.Is(err, firn.ErrBeforeStore) || strings.Contains(err.Error(), "is unknown") != (c.stream != "a-3") {
			t.Errorf("%s, when only removed events had occurred: %v", c.stream, err)
		}
	}
}
