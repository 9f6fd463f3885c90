package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/noevents"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/server/internal/cores"
	"github.com/firndb/firn/server/internal/unique"
	"github.com/firndb/firn/snapshot"
)

func (s *Service) newUniqueIndex(r *Replica) *unique.Index {
	disk := s.options.Unique
	if disk.FS == nil {
		disk = unique.Disk{FS: vfs.NewMem(), Dir: "/unique"}
	}
	return unique.New(unique.Options{
		Engine: r.Engine, Log: r.Log, Disk: disk, Now: s.options.Now, Logger: s.options.Logger,
		Sources: func() (all []unique.Source, _ firn.Position) {
			if protections, defined := r.Engine.Protections(); len(protections) == 0 {
				return nil, defined
			}
			m := s.shapes.model(r.Engine)
			for _, p := range m.protections {
				if !p.Unique {
					continue
				}
				sh := m.only(p.Constrained)
				if sh.uniqueBuild != (unique.BuildID{}) {
					f := uniqueFold{checkedFolds{s, r.Engine, sh}, sh.folds[p.Constrained], cores.NewSlots(1), new(record.Decoder)}
					all = append(all, unique.Source{ID: sh.uniqueBuild, Fold: p.Constrained, Category: f.fold.Category(), Meaning: f.meaning(), Load: f.load, Compute: f.compute})
				}
			}
			return all, m.statesAt
		},
	})
}

// keepUniqueIndex runs the index, once that of the previous replica has closed its files.
func (b *background) keepUniqueIndex(ctx context.Context) {
	s := b.service
	_ = s.keepingUnique.lock(context.Background()) // it fails only when its context ends
	defer s.keepingUnique.unlock()
	s.options.Tasks.Run(ctx, task.Replica, b.replica.unique.Task())
}

// UnbuiltUnique is [unique.Index.Unbuilt].
func (s *Service) UnbuiltUnique() int {
	if r := s.replica.Load(); r != nil {
		return r.unique.Unbuilt()
	}
	return 0
}

// failingUniqueWarnings names the error only to operators, like that of any task.
func (s *Service) failingUniqueWarnings(operates bool) []string {
	r := s.replica.Load()
	if r == nil {
		return nil
	}
	err := r.unique.Failure()
	if err == nil {
		return nil
	}
	cause := "the details need the operate permission"
	if operates {
		cause = strings.ReplaceAll(err.Error(), "\n", "; ")
	}
	return []string{"the index of unique values is failing, so appends that claim a value are unavailable while this node leads: " + cause}
}

// PurgeUnique is [unique.Index.Purge].
func (s *Service) PurgeUnique(ctx context.Context) error {
	r, err := s.opened()
	if err != nil {
		return err
	}
	return r.unique.Purge(ctx)
}

// uniqueFold has the functions of a [unique.Source], which one goroutine calls.
type uniqueFold struct {
	checkedFolds
	fold    *snapshot.Declared
	slots   cores.Slots
	decoder *record.Decoder
}

// meaning is [unique.Source.Meaning].
func (f uniqueFold) meaning() string {
	if f.fold.Lenient() {
		return ""
	}
	return fmt.Sprintf("%s %x", f.fold.RulesID(), f.shapes.upcasters.For(f.fold.Category()).Hash())
}

func (f uniqueFold) load(ctx context.Context, stream string) (claims snapshot.Claims, _ error) {
	err := engine.RetryAfterLoss(func() error {
		found, computed, err := f.loadAt(ctx, f.slots, f.fold.Name(), stream, firn.Point{})
		if errors.Is(err, errPartialState) { // readers see the values of its remaining events
			err = nil
		}
		claims, err = f.claims(ctx, computed.State, err)
		// Appends on which the fold fails are refused. So a writer can make it fail only by a truncation or
		// an erasure. Those free the values, as a delete does, or one writer could stop all claims.
		if !errors.Is(err, firn.ErrProgram) || f.fold.Lenient() || found.Partial {
			return err
		}
		for e, unread := range f.engine.Read(ctx, firn.Query{Stream: stream}, f.service.options.Now()) {
			if unread != nil || e.Erased {
				return cmp.Or(unread, err)
			}
		}
		claims = append(claims, unique.Unknown)
		return err
	})
	if noevents.Is(err) {
		return nil, nil
	}
	return claims, err
}

func (f uniqueFold) compute(ctx context.Context, stored []record.Stored) (snapshot.Claims, error) {
	computed, err := snapshot.Compute(ctx, f.fold, nil, func(yield func(firn.Event, error) bool) {
		for i := range stored {
			e, err := f.decoder.Stored(&stored[i])
			if err == nil && f.shapes.any {
				err = f.shapes.event(ctx, &e)
			}
			if !yield(e, err) {
				return
			}
		}
	})
	return f.claims(ctx, computed.State, err)
}

// claims takes the result of computing a state.
func (f uniqueFold) claims(ctx context.Context, state []byte, err error) (claims snapshot.Claims, _ error) {
	if err == nil {
		claims, err = f.fold.Claims(ctx, state)
	}
	if _, failed := errors.AsType[*snapshot.Refusal](err); failed || errors.Is(err, firn.ErrTooLarge) {
		err = firn.ErrProgram
	}
	return claims, err
}
