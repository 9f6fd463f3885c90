//go:build integration

package projection_test

import (
	"context"
	"errors"
	"iter"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/projection"
)

// notUpcast is a source whose event at position 14 could not be upcast.
type notUpcast struct{ projection.Source }

func (s notUpcast) Subscribe(ctx context.Context, q firn.Query) iter.Seq2[firn.Message, error] {
	return func(yield func(firn.Message, error) bool) {
		for m, err := range s.Source.Subscribe(ctx, q) {
			if m.Event.Position == 14 {
				m.Event.Fault = firn.Errorf(firn.ErrProgram, "no number")
			}
			if !yield(m, err) {
				return
			}
		}
	}
}

func TestFailedUpcast(t *testing.T) {
	s, db := notUpcast{filled(t)}, connect(t, database(t))
	err := run(t, runner(t, db, s, counting(everything), settingAside(quick))).failure(t)
	if at := number(t, db, `SELECT position FROM firn_projections`); at >= 14 || !errors.Is(err, firn.ErrProgram) {
		t.Errorf("the runner returned %v at position %d", err, at)
	}
}
