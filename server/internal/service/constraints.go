package service

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server/internal/constraints"
	"github.com/firndb/firn/server/internal/cores"
	"github.com/firndb/firn/server/internal/unique"
	"github.com/firndb/firn/snapshot"
)

func (s *Service) newChecker(r *Replica) *constraints.Checker {
	return constraints.New(constraints.Options{
		Engine: r.Engine, Log: r.Log, Cores: s.scheduler, Claims: unique.NewClaims(r.unique),
		Definitions: func() constraints.Definitions { return checkedFolds{s, r.Engine, s.shapes.of(r.Engine)} },
		MayRead:     func(actor, stream string) bool { return s.mayRead(r, actor, stream) },
		Refused:     s.options.ConstraintRefused, Loaded: s.options.ConstraintLoaded,
	})
}

// ConstraintsLackBucket is [constraints.Checker.LacksBucket].
func (s *Service) ConstraintsLackBucket() bool {
	r := s.replica.Load()
	return r != nil && r.checker.LacksBucket()
}

func (s *Service) mayRead(r *Replica, actor, stream string) bool {
	account, err := s.Callers.table(r.Engine).ResolveActor(actor, s.options.Now(), s.machineNow())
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

func (f checkedFolds) Rules(category string) constraints.Rules { return f.shapes.stateRules[category] }

func (sh *shapes) findStateRules() {
	sh.stateRules = map[string]constraints.Rules{}
	for category, p := range sh.protections {
		text := fmt.Append(nil, sh.statesAt) // what cannot be read has no version
		if fold := sh.folds[p.Constrained]; fold != nil && touching(sh.unread, category) == nil {
			text = fmt.Appendf(nil, "%q %x %q", fold.Name(), sh.version(sh.ownVersion(fold), category+"-"), fold.Conserved())
		}
		sum := sha256.Sum256(text)
		sh.stateRules[category] = constraints.Rules(binary.BigEndian.Uint64(sum[:]) | 1)
	}
}

func (f checkedFolds) Offer(s firn.Snapshot) {
	if offers := f.service.offersFor(f.engine); offers != nil {
		offers.add(f.shapes.withVersion(s))
	}
}

// withVersion completes a state that a declared fold has computed with these definitions.
func (sh *shapes) withVersion(s firn.Snapshot) madeSnapshot {
	own := sh.ownVersion(sh.folds[s.Fold])
	s.Version = sh.version(own, s.Stream)
	return madeSnapshot{s, sh.foldsExactly(own, s.Stream)}
}

func (f checkedFolds) Load(ctx context.Context, fold, stream string) (snapshot.Computed, engine.StreamEnd, error) {
	found, computed, err := f.loadAt(ctx, f.service.checkLoads, fold, stream, firn.Point{})
	return computed, found.End, err
}

var errPartialState = firn.Errorf(firn.ErrProgram, "its first events were truncated or have expired, and no snapshot of this version of the fold covers them")

// loadAt returns the state even with errPartialState. The initial state is nil.
func (f checkedFolds) loadAt(ctx context.Context, slots cores.Slots, fold, stream string, at firn.Point) (found engine.Loading, computed snapshot.Computed, err error) {
	l := &look{service: f.service, engine: f.engine, shapes: f.shapes, stream: stream, watchesBucket: true}
	if l.fold, err = f.shapes.fold(stream, fold); err != nil {
		return found, computed, err
	}
	err = l.run(ctx, slots, func(ctx context.Context, l *look) (err error) {
		if found, computed, err = l.load(ctx, at); computed.Empty {
			computed.State = nil
		}
		if computed.Partial {
			return errPartialState
		}
		return err
	})
	return found, computed, err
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
