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
		Definitions: func() constraints.Definitions { return constrainingFolds{s, r.Engine, s.shapes.model(r.Engine)} },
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

// constrainingFolds is [constraints.Definitions].
type constrainingFolds struct {
	service *Service
	engine  *engine.Engine
	model   *model
}

func (f constrainingFolds) Protections() (engine.Protections, firn.Position) {
	return f.model.protections, f.model.statesAt
}

func (f constrainingFolds) Invariants(name string) (*snapshot.Declared, unique.BuildID) {
	sh := f.model.only(name)
	if fold := sh.folds[name]; fold != nil && fold.SpansStreams() {
		return fold, sh.uniqueBuild
	}
	return nil, unique.BuildID{}
}

func (f constrainingFolds) Rules(category string) constraints.Rules { return f.model.rules(category) }

func (m *model) rules(category string) constraints.Rules {
	p, protected := m.protections[category]
	if !protected {
		return 0
	}
	if rules := m.only(p.Constrained).stateRules; rules != 0 {
		return rules
	}
	return hashRules(fmt.Append(nil, m.statesAt)) // what cannot be read has no version
}

// withConstraintIDs identifies what the states and unique values of a fold are computed with.
func (sh *shapes) withConstraintIDs(fold *snapshot.Declared) *shapes {
	if fold == nil {
		return sh
	}
	version := sh.version(sh.ownVersion(fold), fold.Category()+"-")
	if touching(sh.unread, fold.Category()) == nil {
		sh.stateRules = hashRules(fmt.Appendf(nil, "%q %s %x %q", fold.Name(), fold.RulesID(), sh.upcasters.For(fold.Category()).Hash(), fold.Conserved()))
	}
	if len(fold.Unique()) > 0 {
		sh.uniqueBuild = unique.IDOf(fold, version)
	}
	return sh
}

func hashRules(text []byte) constraints.Rules {
	sum := sha256.Sum256(text)
	return constraints.Rules(binary.BigEndian.Uint64(sum[:]) | 1)
}

func (f constrainingFolds) Offer(s firn.Snapshot) {
	if offers := f.service.offersFor(f.engine); offers != nil {
		offers.add(f.model.only(s.Fold).withVersion(s))
	}
}

// withVersion completes a state that a declared fold has computed with these definitions.
func (sh *shapes) withVersion(s firn.Snapshot) madeSnapshot {
	own := sh.ownVersion(sh.folds[s.Fold])
	s.Version = sh.version(own, s.Stream)
	return madeSnapshot{s, sh.marks(sh.folds[s.Fold], s.Stream)}
}

func (f constrainingFolds) Load(ctx context.Context, fold, stream string) (snapshot.Computed, engine.StreamEnd, error) {
	found, computed, err := checkedFolds{f.service, f.engine, f.model.only(fold)}.loadAt(ctx, f.service.checkLoads, fold, stream, firn.Point{})
	return computed, found.End, err
}

// checkedFolds computes the states that constraints check.
type checkedFolds struct {
	service *Service
	engine  *engine.Engine
	shapes  *shapes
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

func (f constrainingFolds) Check(ctx context.Context, name string, state []byte, e *firn.Event) ([]byte, error) {
	sh := f.model.only(name)
	fold, err := sh.fold(e.Stream, name)
	if err != nil {
		return nil, &snapshot.Refusal{Cause: err}
	}
	if sh.any {
		if err := sh.event(ctx, e); err != nil {
			return nil, err
		}
	}
	if e.Fault != nil {
		return nil, &snapshot.Refusal{Cause: e.Fault}
	}
	return fold.Check(ctx, state, e)
}
