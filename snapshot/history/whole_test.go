//go:build integration

package history_test

import (
	"context"
	"fmt"
	"iter"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/snapshot/history"
)

// distorted is a source whose loads are changed.
type distorted struct {
	history.Source
	state func(end uint64) (snapshot.Computed, error)
	read  *uint64 // number of events
}

func (d distorted) Events(ctx context.Context, from, end uint64) iter.Seq2[firn.Event, error] {
	*d.read += end - from
	return d.Source.Events(ctx, from, end)
}

func (d distorted) State(_ context.Context, end uint64) (snapshot.Computed, error) {
	return d.state(end)
}

// A fold counts the events 10 to 99. The search finds the 51st, whatever the loads lack.
func TestSearchRestsOnOneState(t *testing.T) {
	count := func(end uint64) snapshot.Computed {
		return snapshot.Computed{State: fmt.Appendf(nil, `{"n":%d}`, end-10), Revision: firn.Revision(end - 1)}
	}
	within := func(low, high uint64, err error) func(uint64) (snapshot.Computed, error) {
		return func(end uint64) (snapshot.Computed, error) {
			if low <= end && end < high {
				return snapshot.Computed{State: []byte(`{"n":0}`), Partial: true}, err
			}
			return count(end), nil
		}
	}
	var events []firn.Event
	for n := range 100 {
		events = append(events, event(n, "T", "{}"))
	}
	condition, err := history.NewCondition(".n > 50")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name    string
		skipped uint64
		state   func(end uint64) (snapshot.Computed, error)
	}{
		{"truncated between snapshots", 16, within(10, 27, nil)},
		{"a limit outruns the snapshots", 0, within(40, 90, nil)},
		{"truncated meanwhile", 0, within(11, 100, firn.ErrConflict)},
		{"copied without its beginning", 0, func(end uint64) (snapshot.Computed, error) {
			s := count(max(end, 11))
			s.Partial = true
			return s, nil
		}},
	} {
		p, m := past(parse(t, `{fold: count, category: order, initial: {n: 0}, on: {T: .n += 1}}`), events...)
		var read uint64
		p.Begin, p.Source = 10, distorted{m, c.state, &read}
		b, err := p.Bisect(t.Context(), condition)
		if read > 2*p.End {
			t.Errorf("%s: %d events were read", c.name, read)
		}
		if err != nil || !b.Found || b.Event.Revision != 60 || string(b.Had) != `{"n":50}` || b.Skipped != c.skipped {
			t.Errorf("%s: %+v, had %s, skipped %d, %v", c.name, b.Event, b.Had, b.Skipped, err)
		}
	}
}
