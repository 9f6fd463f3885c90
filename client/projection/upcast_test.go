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
	s, p := notUpcast{filled(t)}, counting(everything)
	r := run(t, runner(t, connect(t, database(t)), s, p, settingAside(quick)))
	if n := passed(t, r.Runner, 30); n != 1 {
		t.Fatalf("%d events are set aside", n)
	}

	err := run(t, runner(t, connect(t, database(t)), s, p, quick)).failure(t)
	var failed *projection.HandlerError
	if !errors.As(err, &failed) || failed.Position != 14 || !errors.Is(err, firn.ErrProgram) {
		t.Errorf("the runner returned %v", err)
	}

	p.OnFault = func(context.Context, *projection.Tx, firn.Event, projection.Info) error { return errUnreadable }
	if err := run(t, runner(t, connect(t, database(t)), s, p, quick)).failure(t); !errors.Is(err, errUnreadable) {
		t.Errorf("with OnFault the runner returned %v", err)
	}
}
