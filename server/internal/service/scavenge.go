package service

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/hold"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/server/wire"
)

// Schedule says when a leader scavenges by itself: never, when it is worth it,
// or once a day between two times of day (UTC).
type Schedule struct {
	Off      bool
	From, To time.Duration // times of day; both 0: when it is worth it
}

func (s Schedule) daily() bool { return s.From != 0 || s.To != 0 }

// open reports whether a moment is between the two times of day.
func (s Schedule) open(now time.Time) bool {
	at := now.UTC().Sub(now.UTC().Truncate(24 * time.Hour))
	if s.From <= s.To {
		return s.From <= at && at < s.To
	}
	return at >= s.From || at < s.To
}

// sweeper removes what was scavenged, on each node separately. On the leader it
// also starts scavenges.
type sweeper struct {
	service *Service
	replica *Replica
	holds   *holds
	leads   func() bool
	counted time.Time // time of the last count; only the task uses it

	mu      sync.Mutex
	now     engine.Swept  // the running sweep, or the last one
	through firn.Position // its scavenge
	could   engine.Swept  // what a scavenge would have removed at the last count
}

const (
	sweepPoll     = time.Second      // how often a node checks whether there is something to remove
	countEvery    = time.Hour        // how often it counts what a scavenge could remove
	scavengeFirst = 10 * time.Minute // after the start
	scavengeWorth = 20               // worth it if one in this many bytes of the store can be removed,
	scavengeBytes = 1 << 30          // or this many bytes
	sweepRest     = 1                // on a node in use, a sweep rests this many times as long as it works
	countRetry    = 5 * time.Minute
	countUrgent   = time.Minute // while held events fill a disk
	countRest     = 2
	sweepLogEvery = 10 * time.Second
)

func newSweeper(s *Service, h *holds, leads func() bool) *sweeper {
	return &sweeper{service: s, replica: h.replica, holds: h, leads: leads, counted: s.options.Now().Add(scavengeFirst - countEvery)}
}

func (w *sweeper) task() task.Task {
	// Replica task: [Reclaims disk space](../guides/retention.md#reclaiming-disk-space).
	// If it fails: Deleted events take up space.
	return task.Task{Name: "scavenge", Step: w.step, Delay: sweepPoll, Warning: "scavenge failed; retrying", Level: slog.LevelError}
}

// step sweeps after a scavenge. Otherwise it considers one from time to time.
func (w *sweeper) step(ctx context.Context) (task.Next, error) {
	if through, swept := w.replica.Engine.Scavenged(); !swept {
		return task.After(sweepPoll), w.sweep(ctx, through)
	}
	now := w.clock()
	since := now.Sub(w.counted) // below 0: the clock was put back
	isUrgent := since >= countUrgent && w.leads() && w.holds.fillDisk(ctx)
	if since >= 0 && since < countEvery && !isUrgent {
		return task.Skip(sweepPoll), nil
	}
	w.counted = now
	err := w.consider(ctx, now, isUrgent)
	if err != nil {
		w.counted = w.clock().Add(countRetry - countEvery)
	}
	return task.After(sweepPoll), err
}

func (w *sweeper) clock() time.Time { return w.service.options.Now() }

// consider counts what a scavenge could remove. On the leader it scavenges if it is time to,
// and worth it. It is always time if held events fill the disk.
func (w *sweeper) consider(ctx context.Context, now time.Time, isUrgent bool) error {
	e := w.replica.Engine
	survey, ages, err := w.holds.forScavenge(ctx, e.DroppedThrough())
	if err != nil {
		return err
	}
	count := e.EstimateSweepable
	if s := w.service.options.Scavenge; s.daily() && s.open(now) {
		count = e.Sweepable // a single event decides
	}
	share := sleep.Share{Context: ctx, Rest: countRest, Activity: e.Activity}
	could, err := count(ctx, record.Micros(ages), survey.Kept, func(context.Context, engine.Swept, uint64) error { return share.Step() })
	if err != nil {
		return err
	}
	w.note(could)
	return w.decide(ctx, could.Bytes, isUrgent)
}

func (w *sweeper) decide(ctx context.Context, could uint64, isUrgent bool) error {
	s := w.service.options.Scavenge
	outsideHours := s.daily() && !s.open(w.clock()) && !isUrgent
	if !w.leads() || s.Off || outsideHours {
		return nil
	}
	stats, err := w.replica.Engine.Stats()
	if err == nil && worth(could, stats.Bytes, s.daily() || isUrgent) {
		_, err = w.scavenge(ctx, "", firn.NewID())
	}
	return err
}

func (w *sweeper) note(could engine.Swept) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.could = could
}

// scavengeable returns what a scavenge would have removed from this node at the
// last count, about an hour ago or less.
func (s *Service) scavengeable() engine.Swept {
	b := s.background.Load()
	if b == nil {
		return engine.Swept{}
	}
	b.sweeper.mu.Lock()
	defer b.sweeper.mu.Unlock()
	return b.sweeper.could
}

// worth reports whether it is worth removing this many bytes from a store.
func worth(could, held uint64, daily bool) bool {
	if daily {
		return could > 0
	}
	return could >= scavengeBytes || could >= max(1, held/scavengeWorth) && could > 0
}

// sweep removes what is gone by the scavenge at a position, and reports how far it is. It
// rests while the store is in use, unless the space is needed.
func (w *sweeper) sweep(ctx context.Context, through firn.Position) error {
	r, log := w.replica, w.service.options.Logger
	log.Info("scavenge started", "through", through)
	share, logged := sleep.Share{Context: ctx, Rest: sweepRest, Activity: r.Engine.Activity}, time.Now()
	done, err := r.Engine.Sweep(ctx, func(ctx context.Context, done engine.Swept, _ uint64) error {
		w.mu.Lock()
		w.now, w.through = done, through
		w.mu.Unlock()
		if time.Since(logged) >= sweepLogEvery {
			logged = time.Now()
			log.Info("scavenging", "layers", done.Layers, "of", done.Of, "events", done.Events, "bytes", done.Bytes)
		}
		if r.Log.ShortOfSpace() {
			return ctx.Err()
		}
		return share.Step()
	})
	if err == nil {
		w.note(engine.Swept{})
		log.Info("scavenged", "through", through, "events", done.Events, "bytes", done.Bytes)
	}
	return err
}

// progress returns how far the sweep for a scavenge has come.
func (w *sweeper) progress(scavenge firn.Position) engine.Swept {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.through < scavenge {
		return engine.Swept{}
	}
	return w.now
}

// agesAsOf returns the time by which a scavenge may judge ages.
func (r *Replica) agesAsOf(now time.Time) (time.Time, error) {
	return r.Engine.AgesAsOf(now, r.Log.SteadySince())
}

// scavenge proposes a scavenge. The result has no counts yet.
func (w *sweeper) scavenge(ctx context.Context, actor string, id firn.ID) (done wire.Scavenged, _ error) {
	for {
		survey, ages, err := w.holds.forScavenge(ctx, 0)
		if err != nil {
			return done, err
		}
		for _, loss := range survey.Losses {
			if err := w.holds.stop(ctx, actor, loss); err != nil {
				return done, err
			}
		}
		item := &command.ScavengeAt{Micros: record.Micros(ages), Scavenge: command.Scavenge{Actor: []byte(actor), ID: id}, Kept: survey.Kept}
		rand.Read(item.Salt[:])
		result, err := w.service.propose(ctx, command.AppendItem(nil, item))
		if result.Appended.Repeated && w.replica.Engine.KeepsHidden() { // the survey does not say what that attempt has left
			id = firn.NewID()
		} else if !errors.Is(err, firn.ErrStale) {
			w.holds.last.Store(&survey.Holds)
			done = reportOf(&survey)
			done.Position, done.Time = result.Appended.Position, result.Appended.Time
			return done, withID(err, id)
		}
	}
}

func reportOf(survey *hold.Survey) wire.Scavenged {
	report := wire.Scavenged{Holds: survey.Holds}
	for _, loss := range survey.Losses {
		report.Lost = append(report.Lost, fmt.Sprintf("%s %s: %s", loss.Kind, loss.Name, loss.What))
	}
	return report
}

// Scavenge removes everything that is hidden and not held for good, also from reads of the
// past. It returns once this node, the leader, has freed the space; the others
// free theirs by themselves. If ctx ends, the scavenge continues. A retry with
// the same id does nothing more. It calls progress with numbers of layers.
func (s *Service) Scavenge(ctx context.Context, actor string, id firn.ID, progress func(done, total uint64)) (wire.Scavenged, error) {
	if id.IsZero() {
		return wire.Scavenged{}, firn.Errorf(firn.ErrInvalid, "a scavenge requires an id")
	}
	leader, err := s.eraserAt(ctx, firn.Consistency{})
	if err == nil {
		_, _, err = leader.replica.Log.Leadership()
	}
	if err != nil {
		return wire.Scavenged{}, err
	}
	var report wire.Scavenged
	err = reportDuring(ctx, func() { progress(0, 1) }, func() (err error) {
		report, err = leader.sweeper.scavenge(ctx, actor, id)
		return err
	})
	if err != nil {
		return wire.Scavenged{}, err
	}
	look := time.NewTicker(100 * time.Millisecond)
	defer look.Stop()
	for {
		b := s.background.Load()
		if b == nil {
			return wire.Scavenged{}, firn.Errorf(firn.ErrUnavailable, "this node is stopping; the scavenge at position %d continues automatically", report.Position)
		}
		_, swept := b.replica.Engine.Scavenged()
		done := b.sweeper.progress(report.Position)
		if swept {
			report.Layers, report.Events, report.Bytes = done.Layers, done.Events, done.Bytes
			return report, nil
		}
		progress(done.Layers, max(done.Of, 1))
		select {
		case <-look.C:
		case <-ctx.Done():
			return wire.Scavenged{}, ctx.Err()
		}
	}
}

// Scavengeable counts what a scavenge would remove from this node.
func (s *Service) Scavengeable(ctx context.Context, progress func(done, total uint64)) (wire.Scavenged, error) {
	b, err := s.eraserAt(ctx, firn.Consistency{})
	if err != nil {
		return wire.Scavenged{}, err
	}
	var survey hold.Survey
	var ages time.Time
	err = reportDuring(ctx, func() { progress(0, 1) }, func() (err error) {
		survey, ages, err = b.holds.forScavenge(ctx, 0)
		return err
	})
	if err != nil {
		return wire.Scavenged{}, err
	}
	could, err := b.replica.Engine.Sweepable(ctx, record.Micros(ages), survey.Kept, func(ctx context.Context, done engine.Swept, _ uint64) error {
		progress(done.Layers, done.Of)
		return ctx.Err()
	})
	report := reportOf(&survey)
	report.Layers, report.Events, report.Bytes = could.Layers, could.Events, could.Bytes
	return report, err
}
