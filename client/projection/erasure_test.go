//go:build integration

package projection_test

import (
	"context"
	"iter"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/projection"
)

// erasing is a source that reports every change of life as an erasure.
type erasing struct{ projection.Source }

func (s erasing) Subscribe(ctx context.Context, q firn.Query) iter.Seq2[firn.Message, error] {
	return func(yield func(firn.Message, error) bool) {
		for m, err := range s.Source.Subscribe(ctx, q) {
			if m.Mark != nil && m.Mark.Kind == firn.LifeMark {
				m.Mark = &firn.Mark{Kind: firn.ErasureMark, At: m.Mark.At, History: m.Mark.History, Stream: m.Mark.Stream, Erased: &firn.Erased{Subject: "customer:7"}}
			}
			if !yield(m, err) {
				return
			}
		}
	}
}

func TestErasureMark(t *testing.T) {
	for _, handled := range []bool{true, false} {
		s, db := firn.Memory(), connect(t, database(t))
		add(t, s, "Placed", "order-1", "order-2")
		at, err := s.Change(t.Context(), "order-1", firn.Any, firn.Metadata{Data: []byte("{}")})
		if err != nil {
			t.Fatal(err)
		}
		p, want := counting(firn.Query{Category: "order"}), counts{"order-1": {1, 0}, "order-2": {1, 0}}
		p.OnLife = func(context.Context, *projection.Tx, firn.Mark, projection.Info) error {
			t.Error("OnLife has got an erasure")
			return nil
		}
		if handled {
			delete(want, "order-1")
			p.OnErasure = func(ctx context.Context, tx *projection.Tx, mark firn.Mark, _ projection.Info) error {
				_, err := tx.ExecContext(ctx, `DELETE FROM {counts} WHERE stream = $1`, mark.Stream)
				return err
			}
		}
		r := run(t, runner(t, db, erasing{s}, p, quick))
		passed(t, r.Runner, at)
		if d := shown(t, db).diff(want); d != "" {
			t.Errorf("with a handler: %v: %s", handled, d)
		}
	}
}
