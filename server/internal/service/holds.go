package service

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/group"
	"github.com/firndb/firn/engine/hold"
	"github.com/firndb/firn/internal/task"
)

// holds surveys the hidden events that are still needed: for each scavenge, and when somebody asks.
type holds struct {
	service *Service
	replica *Replica
	groups  *coordinators
	asked   chan struct{} // wakes the task

	last    atomic.Pointer[[]firn.Hold]
	next    atomic.Pointer[chan struct{}] // is closed when the next survey that begins has ended
	isLarge atomic.Bool                   // the last survey was, so nobody waits for the next
}

const (
	surveyRest     = 100             // times as long as a large survey has taken
	surveyPatience = 2 * time.Second // of those who wait for a small one

	// While a disk is near its reserve, a hold ends that takes one in so many of its free bytes. Ending a
	// smaller one would stop a group for nothing.
	shortShare = 100
)

func newHolds(groups *coordinators) *holds {
	h := &holds{service: groups.service, replica: groups.replica, groups: groups, asked: make(chan struct{}, 1)}
	h.next.Store(new(make(chan struct{})))
	h.last.Store(new([]firn.Hold))
	return h
}

func (h *holds) task() task.Task {
	// Replica task: Counts the [hidden events that groups hold](../guides/groups.md#hidden-events).
	// If it fails: The status and the metrics show an earlier count.
	return task.Task{Name: "holds", Step: h.step, Warning: "the held events were not counted"}
}

func (h *holds) step(ctx context.Context) (task.Next, error) {
	select {
	case <-h.asked:
	case <-ctx.Done():
		return task.Skip(0), nil
	}
	waiting, began, isLarge := *h.next.Swap(new(make(chan struct{}))), time.Now(), false
	answer := sync.OnceFunc(func() { close(waiting) })
	defer answer()
	survey, err := h.survey(ctx, hold.Options{Ages: h.service.options.Now(), After: h.replica.Engine.DroppedThrough(), Counts: true, IsLarge: func() {
		isLarge = true
		h.isLarge.Store(true)
		answer()
	}})
	if err != nil {
		return task.After(time.Second), err
	}
	h.last.Store(&survey.Holds)
	if h.isLarge.Store(isLarge); isLarge {
		return task.After(surveyRest * time.Since(began)), nil
	}
	return task.After(0), nil
}

// Holds returns the holds as this node has last counted them. It counts again if that is quick.
func (s *Service) Holds(ctx context.Context) []firn.Hold {
	b := s.background.Load()
	if b == nil || !b.replica.Engine.MayHide() {
		return nil
	}
	counted := *b.holds.next.Load()
	select {
	case b.holds.asked <- struct{}{}:
	default:
	}
	if !b.holds.isLarge.Load() {
		select {
		case <-counted:
		case <-time.After(surveyPatience):
		case <-ctx.Done():
		}
	}
	return *b.holds.last.Load()
}

// fillDisk reports whether a hold has ended while a disk is short of space.
func (h *holds) fillDisk(ctx context.Context) bool {
	disks := h.replica.Log.Status()
	hasEnded := func(held firn.Hold) bool { return !held.Until.After(h.service.options.Now()) }
	return (disks.NoSpace || disks.ShortFree > 0) && slices.ContainsFunc(h.service.Holds(ctx), hasEnded)
}

// forScavenge surveys the holds for a scavenge, leaving out the events up to a position.
func (h *holds) forScavenge(ctx context.Context, after firn.Position) (hold.Survey, time.Time, error) {
	ages, err := h.replica.agesAsOf(h.service.options.Now())
	if err != nil {
		return hold.Survey{}, ages, err
	}
	survey, err := h.survey(ctx, hold.Options{Ages: ages, After: after})
	return survey, ages, err
}

func (h *holds) survey(ctx context.Context, o hold.Options) (hold.Survey, error) {
	e, disks := h.replica.Engine, h.replica.Log.Status()
	o.EndsNow = func(held *firn.Hold) string {
		if disks.NoSpace {
			return "the disk was full"
		}
		if disks.ShortFree > 0 && held.Bytes >= disks.ShortFree/shortShare {
			return "a disk was nearly full"
		}
		return ""
	}
	return hold.Take(ctx, e, o, func() (all []hold.Holder, _ error) {
		definitions, _ := e.Definitions(command.ClassGroup)
		for i := range definitions {
			g, err := h.service.shapes.of(e).storedSelection(&definitions[i])
			if err != nil {
				return nil, err
			}
			if holder, holds := group.Holder(e, g); holds {
				all = append(all, holder)
			}
		}
		return all, nil
	})
}

// stop stores a loss with its group, which stops that.
func (h *holds) stop(ctx context.Context, actor string, loss hold.Loss) error {
	h.service.options.Logger.Error("a consumer group loses events, and stops", "group", loss.Name, "lost", loss.What)
	defer h.groups.coordinate() // so that no wait ends because the group has passed these events
	for {
		d, found := h.replica.Engine.Definition(command.ClassGroup, loss.Name)
		if !found {
			return nil
		}
		body, err := group.WithLoss(d.Name, d.Body, loss.What)
		if err == nil {
			_, err = h.service.define(ctx, actor, firn.NewID(), &command.Define{Name: []byte(d.Name), Expect: firn.At(firn.Revision(d.Version)), Body: body})
		}
		if !errors.Is(err, firn.ErrConflict) {
			return err
		}
	}
}

// stoppedWarnings has one for each group that has lost events, or without details just their number.
func stoppedWarnings(e *engine.Engine, withDetails bool) (all []string) {
	definitions, _ := e.Definitions(command.ClassGroup)
	for _, d := range definitions {
		if g, _, err := group.Decode(d.Name, d.Body); err == nil && g.Lost != "" {
			all = append(all, group.Stopped(&g).Error())
		}
	}
	if len(all) > 0 && !withDetails {
		return []string{fmt.Sprintf("consumer groups have lost events, and are stopped (%d); see firn group list", len(all))}
	}
	return all
}

// errStillHeld is the error of a purge that has left events.
func errStillHeld(holds []firn.Hold) error {
	var names []string
	for _, h := range holds {
		names = append(names, fmt.Sprintf("%s %s (%d)", h.Kind, h.Name, h.Events))
	}
	return firn.Errorf(firn.ErrIncomplete, "the purge is not complete: it has left hidden events that are held by %s. Purge again once they are handled. "+
		"To give them up, drop or rewind past them, tombstone their streams, or run firn group update --hidden skip", strings.Join(names, ", "))
}
