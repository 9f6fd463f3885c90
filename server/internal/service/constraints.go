package service

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server/internal/constraints"
	"github.com/firndb/firn/server/internal/cores"
	"github.com/firndb/firn/server/internal/unique"
	"github.com/firndb/firn/snapshot"
)

func (s *Service) newChecker(r *Replica) *constraints.Checker {
	return constraints.New(constraints.Options{
		Engine: r.Engine, Log: r.Log, Cores: s.coreScheduler(), Claims: unique.NewClaims(r.unique),
		Definitions: func() constraints.Definitions { return checkedFolds{s, r.Engine, s.shapes(r.Engine)} },
		MayRead:     func(actor, stream string) bool { return s.mayRead(r, actor, stream) },
		Refused:     s.options.ConstraintRefused, Loaded: s.options.ConstraintLoaded,
	})
}

func (s *Service) mayRead(r *Replica, actor, stream string) bool {
	account, err := s.table(r.Engine).ResolveActor(actor, s.options.Now(), s.machineNow())
	return err == nil && account.Covers(firn.RightRead, stream)
}

// checkedFolds is [constraints.Definitions].
type checkedFolds struct {
	service *Service
	engine  *engine.Engine
	shapes  *shapes
}

func (f checkedFolds) Protections() (engine.Protections, firn.Position) {
	return f.shapes.protections, f.shapes.statesAt
}

func (f checkedFolds) Invariants(name string) (*snapshot.Declared, unique.BuildID) {
	if fold := f.shapes.folds[name]; fold != nil && fold.SpansStreams() {
		return fold, f.shapes.uniqueBuilds[name]
	}
	return nil, unique.BuildID{}
}

func (f checkedFolds) Load(ctx context.Context, fold, stream string) ([]byte, engine.StreamEnd, error) {
	return f.loadAt(ctx, f.service.checkLoads, fold, stream, firn.Point{})
}

var errPartialState = firn.Errorf(firn.ErrProgram, "its first events were truncated or have expired, and no snapshot of this version of the fold covers them")

// loadAt returns the state even with errPartialState.
func (f checkedFolds) loadAt(ctx context.Context, slots cores.Slots, fold, stream string, at firn.Point) (state []byte, end engine.StreamEnd, err error) {
	l := &look{service: f.service, engine: f.engine, shapes: f.shapes, stream: stream}
	if l.fold, err = f.shapes.fold(stream, fold); err != nil {
		return nil, end, err
	}
	err = l.run(ctx, slots, func(ctx context.Context, l *look) error {
		found, computed, err := l.load(ctx, at)
		if end = found.End; !computed.Empty {
			state = computed.State
		}
		if computed.Partial {
			return errPartialState
		}
		return err
	})
	return state, end, err
}

func (f checkedFolds) Check(ctx context.Context, name string, state []byte, e *firn.Event) ([]byte, error) {
	fold, err := f.shapes.fold(e.Stream, name)
	if err != nil {
		return nil, &snapshot.Refusal{Cause: err}
	}
	if f.shapes.any {
		if err := f.shapes.event(ctx, e); err != nil {
			return nil, err
		}
	}
	if e.Fault != nil {
		return nil, &snapshot.Refusal{Cause: e.Fault}
	}
	return fold.Check(ctx, state, e)
}
