package service

import (
	"context"
	"errors"
	"iter"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/engine/subscription"
	"github.com/firndb/firn/internal/testing/planted"
)

// Step is the next part of a subscription: some events, then perhaps a mark.
type Step = subscription.Step

// Subscription is an open subscription, as a door sees it. Only one goroutine may use
// it at a time.
type Subscription interface {
	// Next returns the next step. At the head it waits for one.
	Next(ctx context.Context) (Step, error)

	// History returns the history that the positions belong to.
	History() firn.ID

	// Rest releases memory that the subscription can restore later. A door calls it
	// while it waits for a slow client.
	Rest()

	Close()
}

// Following is a subscription that yields events in today's shape. Only one
// goroutine may use it at a time.
type Following struct {
	*subscription.Subscription

	// Set by Follow, then only read.
	service *Service
	engine  *engine.Engine
	q       firn.Query // restricted to what the caller may see
	watch   *watch     // nil: there is no caller to check
	shows   subscription.Shows
	current context.Context // ends with an outage of the node; see [Replica.currentFor]
	unhook  func() bool     // of watch from current

	p          shaper
	again      bool          // events must be filtered after upcasting
	passed     firn.Position // the subscriber knows that everything up to here was sent; 0: nothing yet
	passedTime time.Time     // of the event at passed
	last       firn.Position // of the last event that was sent
	fault      error         // ends the subscription after the last step
	events     []record.Stored
	visible    []record.Stored
}

// Follow opens a subscription, which the caller must close. It ends with
// ErrUnavailable if the replica is closed or, unless it is local, has an outage.
func (s *Service) Follow(ctx context.Context, q firn.Query) (*Following, error) {
	if err := q.CheckSubscribe(); err != nil {
		return nil, err
	}
	if err := s.checkCurrent(q.Consistency); err != nil {
		return nil, err
	}
	return s.follow(ctx, q, q.Consistency, nil, subscription.Owed)
}

// follow takes the consistency that the caller has asked for. That of q is local if it was
// reached before.
func (s *Service) follow(ctx context.Context, q firn.Query, asked firn.Consistency, w *watch, shows subscription.Shows) (*Following, error) {
	if planted.Is(planted.LagsCaughtUp) { // a replica's own end counts as the end
		q.Consistency = firn.Consistency{Local: true}
	}
	r, err := s.serving(ctx, &q)
	if err != nil {
		return nil, err
	}
	f := &Following{service: s, engine: r.Engine, q: q, watch: w, shows: shows, current: r.currentFor(asked)}
	err = f.open()
	if (q.Consistency.Local || q.Consistency.AtLeast > 0) && errors.Is(err, firn.ErrOtherHistory) && subscription.CheckHistory(r.Engine, q.History) == nil {
		// What was noted may be ahead of this node only, and not of the cluster.
		if _, err = s.consistent(ctx, firn.Consistency{}); err == nil {
			err = f.open()
		}
	}
	if err == nil && w != nil {
		f.unhook = context.AfterFunc(f.current, func() { w.end(context.Cause(f.current)) })
	}
	return f, err
}

// History returns the history that the subscription's positions belong to.
func (f *Following) History() firn.ID {
	_, history := f.engine.Identity()
	return history
}

// open opens the subscription with the definitions in force. If it was open
// before, it continues after the last position that was passed, unless it starts at a later time.
func (f *Following) open() error {
	f.p.sh = f.service.shapes.of(f.engine)
	asked, again := f.p.sh.asked(f.q)
	isBeforeStart := f.q.From.Kind() == firn.PointMoment && f.passedTime.Before(f.q.From.Moment())
	if f.passed > 0 && !isBeforeStart {
		asked.From, asked.CheckpointTime = firn.PositionPoint(f.passed+1), f.passedTime
	}
	f.again = again
	isReopened := f.Subscription != nil
	if isReopened {
		asked.Began = f.BeganAfter(0)
	}
	f.close()
	open := &f.service.subscriptions
	o := subscription.Options{Now: f.service.options.Now, Shows: f.shows, Reopened: isReopened, Counts: f.countsAsMissed, Cut: f.current.Done(), Closed: func() { open.Add(-1) }}
	if f.watch != nil {
		o.Cut = f.watch.gone
	}
	s, err := subscription.Open(f.engine, asked, o)
	if err != nil {
		return err
	}
	f.Subscription = s
	open.Add(1)
	if f.q.From.Kind() == firn.PointEnd { // the end will have moved when it is opened again
		f.q.From = firn.PositionPoint(s.Sent() + 1)
	}
	return nil
}

// countsAsMissed is [subscription.Options].Counts. The engine selects a renamed type in every category.
func (f *Following) countsAsMissed(stream, typ string) bool {
	isReadable := f.watch == nil || f.watch.who.Covers(firn.RightRead, stream)
	return isReadable && (typ == "" || !f.again || f.p.sh.maySelect(&f.q, stream, typ))
}

// Close ends the subscription.
func (f *Following) Close() {
	f.close()
	if f.watch != nil {
		f.unhook()
		f.service.Callers.unwatch(f.watch)
	}
}

func (f *Following) close() {
	if f.Subscription != nil {
		f.Subscription.Close()
		f.Subscription = nil
	}
}

// Next is like that of the subscription. If upcasters change, it uses the new
// ones from then on. It returns nothing that the caller may no longer see.
func (f *Following) Next(ctx context.Context) (subscription.Step, error) {
	for f.fault == nil {
		step, err := f.next(ctx)
		if f.watch == nil {
			if f.current.Err() != nil {
				return subscription.Step{}, context.Cause(f.current)
			}
		} else if cut := f.watch.ended(); cut != nil {
			return subscription.Step{}, f.service.Guard().refused(f.watch.who, cut)
		} else {
			f.hide(&step)
		}
		f.endAtFault(&step)
		if err != nil || len(step.Events) > 0 || step.Mark != nil || !step.More {
			return step, err
		}
	}
	return subscription.Step{}, f.fault
}

// endAtFault ends a step, and the subscription, before an event that could not be upcast.
// KurrentDB's port does that itself, after its own filters.
func (f *Following) endAtFault(step *subscription.Step) {
	i := slices.IndexFunc(step.Events, func(e record.Stored) bool { return e.Fault != nil })
	if i < 0 || f.shows != subscription.Owed {
		return
	}
	e := &step.Events[i]
	fault := firn.Errorf(e.Fault.Kind, "the subscription stops before the event at position %d of stream %q, which could not be upcast: %s; "+
		"correct the upcaster and resume, or subscribe to raw events", e.Position, e.Stream, e.Fault.Message)
	fault.Stream, fault.Positions = e.Stream, []firn.Position{e.Position}
	f.fault, *step = fault, subscription.Step{Events: step.Events[:i], More: true}
}

// HideErasure replaces an erasure's mark by a checkpoint, for a client that may not know it.
func HideErasure(step *Step) {
	if m := step.Mark; m != nil && m.Kind == firn.ErasureMark {
		step.Mark = checkpointAt(m)
	}
}

func checkpointAt(m *firn.Mark) *firn.Mark {
	return &firn.Mark{Kind: firn.Checkpoint, At: m.At, History: m.History, Time: m.Time, Began: m.Began}
}

// hide takes out of a step what the caller may not see.
func (f *Following) hide(step *subscription.Step) {
	who := f.watch.who
	if m := step.Mark; m != nil && (m.Kind == firn.LifeMark || m.Kind == firn.ErasureMark) && !who.seesChange(m.Stream, m.Life) {
		step.Mark = checkpointAt(m)
	}
	if !who.needsFilter(&f.q) || planted.Is(planted.ExceptionFollowed) {
		return
	}
	f.visible = f.visible[:0]
	for i := range step.Events {
		if who.seesRecord(&step.Events[i]) {
			f.visible = append(f.visible, step.Events[i])
		}
	}
	// Without a mark, the subscriber would not learn that the append of its last event is
	// complete, or that it has made progress.
	if len(f.visible) < len(step.Events) && step.Mark == nil && f.passed == f.last {
		step.Mark = &firn.Mark{Kind: firn.Checkpoint, At: f.passed, History: f.History(), Time: f.passedTime, Began: f.BeganAfter(f.passed)}
	}
	step.Events = f.visible
}

func (f *Following) next(ctx context.Context) (subscription.Step, error) {
	for {
		step, err := f.Subscription.Next(ctx)
		if err != nil {
			return step, err
		}
		if sh := f.service.shapes.of(f.engine); sh != f.p.sh {
			if len(f.q.Types) > 0 || len(f.q.TypePrefixes) > 0 {
				// The stored types to select may have changed, so read these events again.
				if err := f.open(); err != nil {
					return step, err
				}
				continue
			}
			f.p.sh = sh
		}
		for len(step.Events) > 0 && step.Events[0].Position <= f.last {
			step.Events = step.Events[1:] // already sent, before the subscription was opened again
		}
		if step.Mark != nil && step.Mark.At < f.last {
			step.Mark = nil // likewise
		}
		if !f.q.Raw && f.p.sh.any {
			if err := f.show(ctx, &step); err != nil {
				return step, err
			}
		}
		f.pass(&step)
		if len(step.Events) > 0 || step.Mark != nil || !step.More {
			return step, nil
		}
	}
}

// show upcasts the events of a step, and drops those that the query does not
// select afterwards.
func (f *Following) show(ctx context.Context, step *subscription.Step) error {
	f.events = f.events[:0]
	for i := range step.Events {
		stored, typ, err := f.p.record(ctx, step.Events[i])
		if err != nil {
			return err
		}
		if !f.again || wantsStored(&f.q, typ, &stored) {
			f.events = append(f.events, stored)
		}
	}
	step.Events = f.events
	return nil
}

// pass notes the position that the subscriber has reached.
func (f *Following) pass(step *subscription.Step) {
	if n := len(step.Events); n > 0 {
		f.last = step.Events[n-1].Position
	}
	if step.Mark != nil {
		f.passed, f.passedTime = step.Mark.At, step.Mark.Time
		return
	}
	for i := len(step.Events) - 1; i >= 0; i-- {
		n, _, err := record.ParseNode(step.Events[i].Stream, step.Events[i].Bytes)
		if err == nil && n.Index+1 == n.Count {
			f.passed, f.passedTime = n.Position, record.Time(n.Time)
			return
		}
	}
}

// Subscriptions returns the number of open subscriptions.
func (s *Service) Subscriptions() int { return int(s.subscriptions.Load()) }

// Subscribe is [firn.Store.Subscribe].
func (s *Service) Subscribe(ctx context.Context, q firn.Query) iter.Seq2[firn.Message, error] {
	q = q.Clone()
	return subscription.Messages(ctx, func() (subscription.Source, error) { return s.Follow(ctx, q) })
}
