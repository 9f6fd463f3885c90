package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/noevents"
	"github.com/firndb/firn/snapshot"
)

const (
	// foresightTimeMax is how long one append may look for certain refusals.
	foresightTimeMax = time.Second

	// explainedMax is the number of failed schedules in a list that get a cause. Each costs a load.
	explainedMax = 100
)

// firing is what a schedule appends when it is due.
type firing struct {
	actor  string
	writes []firn.Write
	due    time.Time
	recurs bool
}

// constrainedEvent is an event of a firing, upcast, with the fold whose constraints check it.
type constrainedEvent struct {
	firn.Event
	fold  *snapshot.Declared
	index int // among all events of the firing
}

// constrainedEvents yields the events of a firing that constraints check. It ends at an error.
func (sh *shapes) constrainedEvents(ctx context.Context, f firing) iter.Seq[*constrainedEvent] {
	return func(yield func(*constrainedEvent) bool) {
		index := -1
		for _, w := range f.writes {
			for _, d := range w.Drafts {
				if index++; !sh.protections.Constrains(w.Stream) {
					continue
				}
				e := firn.Event{
					Stream: w.Stream, ID: d.ID, Type: d.Type, Schema: d.Schema, ContentType: d.ContentType, Data: d.Data, Metadata: d.Metadata,
					Tags: d.Tags, CorrelationID: d.CorrelationID, CausationID: d.CausationID, Occurred: cmp.Or(d.Occurred, f.due), Actor: f.actor,
				}
				if f.recurs {
					e.Metadata = firn.Occurrence{Due: f.due, FirstDue: f.due}.AddTo(e.Metadata)
				}
				fold, err := sh.foldOfCategory(w.Stream)
				if err != nil || sh.any && sh.event(ctx, &e) != nil || !yield(&constrainedEvent{e, fold, index}) {
					return
				}
			}
		}
	}
}

func (e *constrainedEvent) refusedBy(why *snapshot.Refusal) *firn.ConstraintError {
	return &firn.ConstraintError{Name: why.Constraint, Fold: e.fold.Name(), Stream: e.Stream, Index: e.index}
}

// foreseeRefusals returns an error for a new setting whose events a fold refuses in every state.
func (s *Service) foreseeRefusals(ctx context.Context, actor string, writes []command.Write) error {
	r, err := s.current()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, foresightTimeMax)
	defer cancel()
	sh := s.shapes.of(r.Engine)
	now, _ := r.Log.AgreedTime()
	_, ops := command.SplitSchedules(writes)
	for _, op := range ops {
		if !slices.ContainsFunc(op.Writes, func(w command.Write) bool { return sh.protections.Constrains(string(w.Stream)) }) {
			continue
		}
		scheduled, err := command.DecodeScheduled(op.Writes)
		if err != nil || ctx.Err() != nil {
			return err
		}
		for e := range sh.constrainedEvents(ctx, firing{actor, scheduled, cmp.Or(op.First, op.DueFrom(now)), !op.Recurrence.IsZero()}) {
			why := e.fold.CertainRefusal(ctx, &e.Event)
			if why == nil {
				continue
			}
			if _, repeated, err := r.Engine.ScheduleReceipt(op.ID); repeated || err != nil {
				return err
			}
			reason := fmt.Sprintf("%s refuses its %.64q event for the stream %q in any state; correct the event or the fold", e.refusedBy(why).Refuser(), e.Type, e.Stream)
			if why.Cause != nil && s.mayRead(r, actor, e.Stream) {
				reason += ". Cause: " + why.Cause.Error()
			}
			return firn.ScheduleDoomed(op.Key, reason)
		}
	}
	return nil
}

// withScheduleWarnings returns the results of an append with the warnings that were found before it was proposed.
func withScheduleWarnings(results []firn.ScheduleResult, writes []command.Write) []firn.ScheduleResult {
	results = slices.Clone(results)
	_, ops := command.SplitSchedules(writes)
	for i := range min(len(results), len(ops)) {
		if results[i].State == firn.SchedulePending {
			results[i].Warning = ops[i].Warning
		}
	}
	return results
}

func isRefusedByFold(info *firn.ScheduleInfo) bool {
	return info.State == firn.ScheduleFailed && info.Reason != nil && info.Reason.Kind == firn.ErrInvalid
}

// addCause completes the reason of a schedule that a fold has refused. A cause may quote values that
// are erased later, so it is not stored: the events are checked again, in the states of that time.
// The reason stays as it is if that gives another answer, as after a change of the fold.
func (s *Service) addCause(ctx context.Context, r *Replica, info *firn.ScheduleInfo, mayRead func(stream string) bool) {
	if !isRefusedByFold(info) || info.Withheld {
		return
	}
	folds := checkedFolds{s, r.Engine, s.shapes.of(r.Engine)}
	states, revisions := map[string][]byte{}, map[string]firn.Revision{}
	for e := range folds.shapes.constrainedEvents(ctx, firing{info.Actor, info.Writes, info.Due, !info.Recurrence.IsZero()}) {
		state, loaded := states[e.Stream]
		if !loaded {
			found, computed, err := folds.loadAt(ctx, s.looks, e.fold.Name(), e.Stream, firn.PositionPoint(info.Position))
			if err != nil && !noevents.Is(err) {
				return
			}
			state, revisions[e.Stream] = computed.State, firn.Revision(found.End.Base.Next)
		}
		e.Revision = revisions[e.Stream]
		next, err := e.fold.Check(ctx, state, &e.Event)
		if why, ok := errors.AsType[*snapshot.Refusal](err); ok && why.Cause != nil && mayRead(e.Stream) && e.refusedBy(why).Error() == info.Reason.Message {
			info.Reason.Message += ". Cause: " + why.Cause.Error()
		}
		if err != nil {
			return
		}
		states[e.Stream], revisions[e.Stream] = next, e.Revision+1
	}
}

// withCauses completes the reasons of the first schedules of a list. show returns one by its id.
func withCauses(list iter.Seq2[firn.ScheduleInfo, error], show func(id string) (firn.ScheduleInfo, error)) iter.Seq2[firn.ScheduleInfo, error] {
	return func(yield func(firn.ScheduleInfo, error) bool) {
		explained := 0
		for info, err := range list {
			if isRefusedByFold(&info) && explained < explainedMax {
				explained++
				if whole, err := show(info.ID.String()); err == nil && whole.ID == info.ID && whole.Reason != nil {
					info.Reason = whole.Reason
				}
			}
			if !yield(info, err) {
				return
			}
		}
	}
}
