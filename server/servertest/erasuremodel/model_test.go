//go:build integration

// Package erasuremodel_test compares firn.Memory with an engine under a real leader's eraser.
// There is no node around them, so that the test can crash and purge at any time, with tiny layers.
package erasuremodel_test

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"iter"
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/enginetest"
	"github.com/firndb/firn/engine/storetest"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/internal/erasure"
	"github.com/firndb/firn/upcaster"
)

// store is an engine with the parts of a leader that erasures need.
type store struct {
	*enginetest.Store
	firn.Scheduler // only Schedule is used
	stopped        atomic.Pointer[time.Time]
}

func open(t *testing.T) *store {
	s := new(store)
	s.Store = enginetest.Open(t, enginetest.Options{Settings: engine.Settings{LayerEvents: 8, Window: 100}, Now: s.now})
	body, _ := json.Marshal(map[string]string{"source": storetest.PersonalFields})
	s.Apply(&command.Version{To: command.VersionNow}, &command.Define{ID: firn.NewID(), Class: command.ClassUpcaster, Name: []byte("personal"), Body: body})
	s.Apply(&command.Define{ID: firn.NewID(), Class: command.ClassTags, Name: []byte("person"), Body: s.Engine().TagRules().Derivation("person").Body()})
	return s
}

func (s *store) now() time.Time {
	if at := s.stopped.Load(); at != nil {
		return *at
	}
	return time.Now()
}

func (s *store) propose(_ context.Context, item command.Item) error {
	if err := s.Apply(item)[0].Err; err != nil {
		return err
	}
	return nil
}

func (s *store) Append(ctx context.Context, writes ...firn.Write) (firn.Appended, error) {
	if writes[0].Schedule == nil && writes[len(writes)-1].Schedule == nil {
		return s.Store.Append(ctx, writes...)
	}
	encoded, err := command.EncodeWrites(ctx, writes)
	if err != nil {
		return firn.Appended{}, err
	}
	r := s.Apply(&command.Append{Writes: encoded})[0]
	if r.Err != nil {
		return firn.Appended{}, r.Err
	}
	fire, err := enginetest.Due(s.Engine(), s.now(), func(*engine.DueSchedule) *firn.Error { return nil })
	if fire != nil {
		err = s.propose(ctx, fire)
	}
	return r.Appended, err
}

func (s *store) Schedule(_ context.Context, key string) (firn.ScheduleInfo, error) {
	return s.Engine().Schedule(engine.ScheduleCaller{}, key)
}

func (s *store) Erase(ctx context.Context, r firn.EraseRequest) (firn.Erasure, error) {
	if err := r.Check(); err != nil {
		return firn.Erasure{}, err
	}
	s.stopped.Store(new(time.Now()))
	defer s.stopped.Store(nil)
	x := erasure.New(s.Engine(), s.propose, s.now)
	if r.ID = cmp.Or(r.ID, firn.NewID()); r.DryRun {
		plan, err := x.Plan(ctx, r)
		return plan, cmp.Or(err, plan.Err())
	}
	id, repeated, err := x.Erase(ctx, "", r)
	if refused, ok := errors.AsType[*firn.Error](err); ok && refused.Erasure != nil {
		return *refused.Erasure, err
	}
	if err != nil {
		return firn.Erasure{}, err
	}
	e, err := x.Find(ctx, id, nil)
	e.Repeated = repeated
	return e, cmp.Or(err, e.Err())
}

func (s *store) Erasures(ctx context.Context, _ firn.Consistency) iter.Seq2[firn.Erasure, error] {
	return func(yield func(firn.Erasure, error) bool) {
		all, err := (&erasure.Ledger{Engine: s.Engine()}).All(ctx, nil)
		if err != nil {
			yield(firn.Erasure{}, err)
			return
		}
		for i := 0; i < len(all) && yield(all[i], nil); i++ {
		}
	}
}

func rules(t *testing.T) map[string]firn.PersonalFields {
	d, err := upcaster.ParseOutline([]byte(storetest.PersonalFields))
	if err != nil {
		t.Fatal(err)
	}
	all := []*upcaster.Definition{d}
	return map[string]firn.PersonalFields{"idle": upcaster.PersonalRules("idle", all), "person": upcaster.PersonalRules("person", all)}
}

func TestEngine(t *testing.T) {
	storetest.RunErasures(t, func(t *testing.T) firn.Store { return open(t) })
}

func TestMemory(t *testing.T) {
	storetest.RunErasures(t, func(t *testing.T) firn.Store { return firn.NewMemory(firn.MemoryOptions{Personal: rules(t)}) })
}

func TestRandom(t *testing.T) {
	s, rng := open(t), rand.New(rand.NewPCG(testenv.Seed(t), 45))
	disturb := func(t *testing.T) firn.Store {
		switch rng.IntN(4) {
		case 0:
			s.Crash(50)
		case 1:
			s.Restart()
		default:
			if err := s.Engine().Purge(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		return s
	}
	storetest.Random(t, func(*testing.T) firn.Store { return s }, testenv.Rounds(600, 2000),
		storetest.Window(100), storetest.Erasures(rules(t)), storetest.Restart(40, disturb))
}
