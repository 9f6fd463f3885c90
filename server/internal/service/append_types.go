package service

import (
	"context"
	"maps"
	"slices"

	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/namecheck"
	"github.com/firndb/firn/server/internal/security"
	"github.com/firndb/firn/server/internal/typecheck"
)

func (s *Service) newTypeChecker(r *Replica) *typecheck.Checker {
	return typecheck.New(typecheck.Options{
		Engine: r.Engine, Now: s.options.Now, CatchUp: r.Log.ReadIndex,
		Declared: func(wanted func(category string) bool) namecheck.Declared { return s.shapes.declared(r.Engine, wanted) },
	})
}

// declared is [typecheck.Options].Declared. Of the schemas it has only the types.
func (c *shapeCache) declared(e *engine.Engine, wanted func(category string) bool) namecheck.Declared {
	sh := c.of(e)
	d := namecheck.Declared{Upcasters: sh.upcasters, Schemas: namecheck.NewSchemas(sh.upcasters)}
	for _, category := range slices.Sorted(maps.Keys(sh.byCategory)) {
		if wanted(category) {
			d.Folds = append(d.Folds, sh.byCategory[category]...)
		}
	}
	for of := range c.schemas.of(e).byEvent {
		if wanted(of.category) {
			d.Schemas.Add(of.category, of.typ, of.version, []byte("true"))
		}
	}
	return d
}

// accountOf returns the account of a call that a guard has admitted, or nil for a caller in this process.
func (s *Service) accountOf(ctx context.Context, r *Replica) (*security.Account, error) {
	caller, ok := security.CallerOf(ctx)
	if !ok {
		return nil, nil
	}
	return s.Callers.table(r.Engine).Resolve(caller, s.machineNow())
}

// checkTypes is [typecheck.Checker.Check].
func (s *Service) checkTypes(ctx context.Context, writes []command.Write) error {
	if !typecheck.HasTypes(writes) {
		return nil
	}
	r, err := s.current()
	if err != nil {
		return err
	}
	who, err := s.accountOf(ctx, r)
	if err != nil {
		return err
	}
	var schedules engine.ScheduleCaller
	if who != nil {
		schedules = scheduleCaller(who)
	}
	return r.types.Check(ctx, who, schedules, writes)
}

// typesPass is [typecheck.Checker.Passes].
func (s *Service) typesPass(ctx context.Context, writes []command.Write) bool {
	if !typecheck.HasTypes(writes) {
		return true
	}
	r, err := s.current()
	if err != nil {
		return false
	}
	who, err := s.accountOf(ctx, r)
	return err == nil && r.types.Passes(who, writes)
}
