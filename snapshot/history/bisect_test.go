//go:build integration

package history_test

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/snapshot/history"
)

func condition(t testing.TB, expression string) *history.Condition {
	t.Helper()
	c, err := history.NewCondition(expression)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// flips is a past in which .on changes at the revisions given, and the first state
// has it off unless on is set.
func flips(n int, on bool, at ...int) (*history.Past, *memory) {
	events := make([]firn.Event, n)
	for i := range events {
		for _, a := range at {
			if a == i {
				on = !on
			}
		}
		events[i] = event(i, "T", fmt.Sprintf(`{"on":%v,"n":%d}`, on, i))
	}
	return past(snapshot.Merge, events...)
}

func TestBisect(t *testing.T) {
	c, byEvent := condition(t, ".on"), condition(t, "$event.data.on and .n == $event.revision")
	rapid.Check(t, func(t *rapid.T) {
		n := rapid.IntRange(1, testenv.Rounds(600, 3000)).Draw(t, "events")
		at := rapid.IntRange(0, n).Draw(t, "at") // n: never
		ends := at + rapid.IntRange(1, n).Draw(t, "lasts")
		p, _ := flips(n, false, at, ends)
		for _, c := range []*history.Condition{c, byEvent} {
			got, err := p.Bisect(context.Background(), c)
			if err != nil || got.Found != (at < n) || got.AtStart != (at == 0) || got.AtEnd != (at < n && ends >= n) {
				t.Fatalf("%+v, %v for %d to %d of %d", got, err, at, ends, n)
			}
			if got.Found && (int(got.Event.Revision) != at || !strings.Contains(string(got.HasState), fmt.Sprintf(`"n":%d}`, at)) ||
				at > 0 && !strings.Contains(string(got.Had), fmt.Sprintf(`"n":%d}`, at-1))) {
				t.Fatalf("%s, %s, %+v for %d of %d", got.Had, got.HasState, got.Event, at, n)
			}
		}
	})
}

func TestBisectFindsTheFirstOfSeveralChanges(t *testing.T) {
	p, _ := flips(1000, false, 501, 502, 700)
	got, err := p.Bisect(t.Context(), condition(t, ".on"))
	if err != nil || !got.Found || got.Event.Revision != 501 || got.Changes != 3 || !got.AtEnd {
		t.Errorf("%+v, %v", got, err)
	}
}

// TestBisectSeesEachState compares what a condition gets after each event with the state
// that is loaded there. A scan keeps its own copy of the state, and changes it in place.
func TestBisectSeesEachState(t *testing.T) {
	ctx := context.Background()
	var events []firn.Event
	for i, data := range []string{
		`{"a":{"b":1,"c":{"d":2}}}`, `{"a":{"c":{"d":null,"e":[1,{"f":null}]}}}`, ``, `{"a":5}`, `{"a":{"g":{"h":null}}}`,
		`{"a":null,"i":1,"i":{"j":1.10}}`, `[1]`, `{"k":1}`, `null`, ``, `{"l":{}}`, `{"l":{"m":1}}`,
	} {
		events = append(events, event(2*i, "T", data), event(2*i+1, "Ignored", `{"no":1}`))
	}
	for _, rules := range []string{`{T: merge, Ignored: ignore}`, `{T: merge, Ignored: .}`} {
		fold, err := snapshot.Parse([]byte("fold: f\ncategory: order\non: "+rules), firn.BinaryNumbers)
		if err != nil {
			t.Fatal(err)
		}
		p, m := past(fold, events...)
		for revision := range uint64(len(events)) {
			before, _ := m.State(ctx, revision)
			after, _ := m.State(ctx, revision+1)
			b, err := p.Bisect(ctx, condition(t, fmt.Sprintf("$event.revision == %d and . == %s", revision, after.State)))
			if err != nil || !b.Found || string(b.HasState) != string(after.State) || revision > 0 && string(b.Had) != string(before.State) {
				t.Errorf("%s, revision %d: found %v, from %s to %s (%v); want from %s to %s", rules, revision, b.Found, b.Had, b.HasState, err, before.State, after.State)
			}
		}
	}
}

func TestBisectFails(t *testing.T) {
	if _, err := history.NewCondition("now > 5"); !errors.Is(err, firn.ErrInvalid) {
		t.Errorf("%v", err)
	}
	if _, err := history.NewCondition(`.status = "paid"`); !errors.Is(err, firn.ErrInvalid) || !strings.Contains(err.Error(), "use ==") {
		t.Errorf("an assignment: %v", err)
	}
	p, _ := flips(100, false, 50)
	for expression, want := range map[string]string{".on.x": "at revision 0: ", ".total < 50": ".total", "empty": "it gives no value", "def f: f; f": "it was ended after"} {
		if _, err := p.Bisect(context.Background(), condition(t, expression)); !errors.Is(err, firn.ErrProgram) || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", expression, err)
		}
	}
	none, _ := past(snapshot.Merge)
	if _, err := none.Bisect(context.Background(), condition(t, ".")); !errors.Is(err, firn.ErrNotFound) {
		t.Errorf("without events: %v", err)
	}
}

// TestLog: the changes, put together, are what the events did.
func TestLog(t *testing.T) {
	all := folds(t)
	rapid.Check(t, func(t *rapid.T) {
		fold := rapid.SampledFrom(all).Draw(t, "fold")
		events := drawn(t, 10)
		from := rapid.IntRange(0, len(events)).Draw(t, "from")
		p, _ := past(fold, events...)
		states := states(t, fold, events)
		state, n := states[from], from
		for entry, err := range p.Log(context.Background(), uint64(from)) {
			if err != nil || int(entry.Event.Revision) != n {
				t.Fatalf("entry %d is %v, %v", n, entry.Event, err)
			}
			n++
			if state, err = apply(state, patchOf(t, entry.Change)); err != nil || !reflect.DeepEqual(state, states[n]) {
				t.Fatalf("after %d: %v, %v; want %v", n, state, err, states[n])
			}
		}
		if n != len(events) {
			t.Fatalf("%d entries of %d", n, len(events))
		}
	})
	e := event(7, "Item\x1b[31mAdded", `{"a": 100.10}`)
	e.Metadata = []byte(`{"actor":"ann"}`)
	if got := history.Line(&e); got != "7  2026-03-01T12:00:07.000000Z  Item\uFFFD[31mAdded  (claimed: \"ann\")  {\"a\":100.10}" {
		t.Error(got)
	}
	e.Metadata, e.Actor, e.Data, e.ContentType, e.Time = []byte(`{"actor":5}`), "bob", []byte{0, 1}, "image/png", time.Time{}
	if got := history.Line(&e); !strings.HasSuffix(got, "  bob  (2 bytes of image/png)") {
		t.Error(got)
	}
}
