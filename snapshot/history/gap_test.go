//go:build integration

package history_test

import (
	"context"
	"errors"
	"iter"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/snapshot/history"
)

// lacking is a source without the event of one revision.
type lacking uint64

func (lacking) State(context.Context, uint64) (snapshot.Computed, error) {
	return snapshot.Computed{State: []byte(`{"a":1}`)}, nil
}

func (l lacking) Events(_ context.Context, from, end uint64) iter.Seq2[firn.Event, error] {
	return func(yield func(firn.Event, error) bool) {
		for r := from; r < end; r++ {
			if r != uint64(l) && !yield(firn.Event{Revision: firn.Revision(r), Data: []byte("{}")}, nil) {
				return
			}
		}
	}
}

func TestGapIsRefused(t *testing.T) {
	never, err := history.NewCondition("false")
	if err != nil {
		t.Fatal(err)
	}
	for missing := range lacking(4) {
		p := history.Past{Fold: snapshot.Merge, Source: missing, End: 3}
		_, blamed := p.Blame(t.Context(), "")
		_, bisected := p.Bisect(t.Context(), never)
		if want := missing < 3; errors.Is(blamed, firn.ErrConflict) != want || errors.Is(bisected, firn.ErrConflict) != want {
			t.Errorf("without revision %d: blame %v, bisect %v", missing, blamed, bisected)
		}
	}
}
