package erasure

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/planned"
)

// Eraser makes the erasures of one store, one at a time.
type Eraser struct {
	*Ledger

	// Tenancy returns what views and permissions say about tenants. It may be nil.
	Tenancy func() Tenancy

	propose func(context.Context, command.Item) error
	now     func() time.Time
	turn    chan struct{} // has an element while steps are computed and proposed
	purging chan struct{} // likewise, while nodes are asked to purge

	termRead atomic.Pointer[termRead]
	resent   sync.Map // the ids of the erasures that RecordResent has yet to record
}

// New returns an eraser. propose returns once the engine has applied an item, or says why not.
func New(e *engine.Engine, propose func(context.Context, command.Item) error, now func() time.Time) *Eraser {
	return &Eraser{Ledger: &Ledger{Engine: e}, propose: propose, now: now, turn: make(chan struct{}, 1), purging: make(chan struct{}, 1)}
}

// attemptsMax is how often work starts again because a definition has changed meanwhile.
const attemptsMax = 8

// inTurn calls work while no other step is proposed. It calls it again if a step is refused because
// the store has changed.
func (x *Eraser) inTurn(ctx context.Context, work func(*steps) error) error {
	select {
	case x.turn <- struct{}{}:
		defer func() { <-x.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	checks := map[firn.ID]*check{}
	for range attemptsMax {
		s := &steps{Eraser: x, checks: checks}
		if err := x.look(ctx, func() { s.next = x.next }); err != nil {
			return err
		}
		_, s.defined = x.Engine.Definitions(command.ClassUpcaster)
		if err := work(s); !s.outdated {
			return err
		}
	}
	return firn.Errorf(firn.ErrBusy, "definitions keep changing during the erasure; try again")
}

// steps proposes the steps that follow from one look at the store.
type steps struct {
	*Eraser
	next     firn.Revision // of firn.ErasuresStream
	defined  firn.Position
	outdated bool // a step was refused for one of the two

	checks map[firn.ID]*check // of the erasures under way; the next attempt needs their values
}

// take completes an item and proposes it.
func (s *steps) take(ctx context.Context, typ string, data *step, item *command.Erase) (err error) {
	item.ID, item.Type, item.Erasure, item.Defined, item.Unchanged = firn.NewID(), []byte(typ), data.Erasure, s.defined, firn.None
	if s.next > 0 {
		item.Unchanged = firn.At(s.next - 1)
	}
	if item.Data, err = json.Marshal(data); err != nil {
		return err
	}
	if err = s.propose(ctx, item); err == nil {
		s.next++
	}
	s.outdated = errors.Is(err, firn.ErrConflict)
	return err
}

// Plan returns what a request would change, or why it would be refused. It counts the events
// that some groups have yet to handle.
func (x *Eraser) Plan(ctx context.Context, r firn.EraseRequest, groups ...Group) (firn.Erasure, error) {
	e := firn.Erasure{Stream: r.Stream, Subject: r.Subject, Prefix: r.Prefix, StreamPrefixes: streamPrefixesOf(r), Accepted: r.AcceptFindings}
	t, err := x.target(ctx, &e)
	if err == nil && t.tenant != nil {
		err = t.tenant.plan(ctx, &e, &r)
	}
	if err == nil && t.subject != "" && (!r.Force || r.DryRun || planned.IsGiven(ctx)) {
		t.balances = t.newBalances()
	}
	if err != nil {
		return firn.Erasure{}, err
	}
	counts := newUnhandled(t, groups, x.now())
	if err := t.plan(ctx, &e, x.now(), counts); err != nil {
		return firn.Erasure{}, err
	}
	earlier, err := x.lastOf(ctx, &e)
	if err != nil {
		return firn.Erasure{}, err
	}
	if e.Repeated, err = t.repeats(ctx, &e, &earlier); err != nil {
		return firn.Erasure{}, err
	} else if e.Repeated {
		e.ID = earlier.ID
		e.Accepted = e.Accepted || earlier.Accepted && slices.EqualFunc(earlier.Findings, e.Findings, firn.ErasureFinding.Equal)
		if r.DryRun { // begin checks that of a real request, unless it is a retry
			return e, checkPlan(ctx, &e)
		}
		return e, nil
	}
	if work, err := t.hasWork(ctx, &e, x.now()); err != nil {
		return firn.Erasure{}, err
	} else if !work && !(r.DryRun && len(e.Unruled) > 0) {
		return firn.Erasure{}, errNothingMatches(&e)
	}
	if err := t.checkPermanent(ctx, &e, x.now()); err != nil {
		return firn.Erasure{}, err
	}
	e.Findings = append(e.Findings, counts.findings()...)
	return e, x.checkHarm(ctx, t, &e, &r)
}

// checkHarm refuses a plan that needs force, or after which remaining values could not be found.
func (x *Eraser) checkHarm(ctx context.Context, t *target, e *firn.Erasure, r *firn.EraseRequest) error {
	var reasons []string
	if x.Tenancy != nil && len(t.reach.tagged) > 1 {
		tenancy := x.Tenancy()
		one, other, spans := tenancy.spanned(t.reach.tagged)
		if !spans {
			one, other, spans = tenancy.spannedCategories(t.reach.categories)
		}
		if spans {
			reasons = append(reasons, fmt.Sprintf("the subject is in the streams of several tenants, such as %q and %q, where it may be different people; unless it is one person, limit the erasure to one tenant's prefix", one, other))
		}
	}
	var err error
	if t.balances != nil {
		err = t.checkBalances(ctx, x.now())
	}
	if outdated := checkPlan(ctx, e, len(reasons) > 0, err != nil); outdated != nil {
		return cmp.Or(ctx.Err(), outdated)
	}
	if err != nil && !r.Force {
		if unbalanced, ok := errors.AsType[*firn.Error](err); ok && unbalanced.Kind == firn.ErrConflict {
			if refusal := e.Refusal(r, reasons...); errors.Is(refusal, firn.ErrConflict) {
				unbalanced.Message += ". For a further reason, " + refusal.Error()
			}
		}
		return err
	}
	return e.Refusal(r, reasons...)
}

// checkPlan is [planned.Check]. harms says which of the reasons for force apply that the record lacks.
func checkPlan(ctx context.Context, e *firn.Erasure, harms ...bool) error {
	var effects []string
	for _, t := range e.Types {
		effects = append(effects, fmt.Sprintf("type %q %q", t.Type, t.Fields))
	}
	for _, f := range e.Findings {
		if f.Kind != firn.FindingDelivered {
			effects = append(effects, fmt.Sprintf("finding %v %q %q", f.Kind, f.Type, f.Path))
		}
	}
	for _, g := range e.Unhandled {
		effects = append(effects, "group "+g.Group)
	}
	slices.Sort(effects)
	return planned.Check(ctx, "the erasure's effect has changed",
		e.Target(), e.Repeated, e.Schedules > 0, e.SharedEvents > 0, len(e.NeedsForce) > 0, harms, slices.Compact(effects))
}

// Erase makes an erasure, and returns its id. repeated says that it was made before: under the same
// id, or under another one that has left nothing to do.
func (x *Eraser) Erase(ctx context.Context, actor string, r firn.EraseRequest, groups ...Group) (id firn.ID, repeated bool, err error) {
	err = x.inTurn(ctx, func(s *steps) error {
		if id.IsZero() || repeated {
			var err error
			if id, repeated, err = s.begin(ctx, actor, r, groups); err != nil {
				return err
			}
		}
		return s.finishAll(ctx)
	})
	return id, repeated, err
}

// begin records a request or its repetition.
func (s *steps) begin(ctx context.Context, actor string, r firn.EraseRequest, groups []Group) (id firn.ID, repeated bool, err error) {
	known, err := s.Find(ctx, r.ID, nil)
	same := known.Target() == r.Target()
	if err == nil && !known.ID.IsZero() && !same {
		err = firn.Errorf(firn.ErrIDReused, "the erasure id %s was already used for another stream, subject or prefix; use a new id", r.ID)
	}
	hasFailed := !known.Finished.IsZero() && known.Err() != nil // its rules may be corrected by now
	if err != nil || !known.ID.IsZero() && !hasFailed {
		return known.ID, true, err
	}
	e, err := s.Plan(ctx, r, groups...)
	isRetry := hasFailed && slices.EqualFunc(known.Findings, e.Findings, firn.ErasureFinding.Equal)
	if err == nil && e.Repeated && !isRetry {
		err = checkPlan(ctx, &e)
	}
	if err == nil && e.Repeated {
		err = s.repeat(ctx, actor, &e, &r)
	}
	if err != nil || e.Repeated {
		return e.ID, e.Repeated, err
	}
	if e.ID, e.Actor = r.ID, actor; hasFailed {
		e.ID = firn.DeriveID(r.ID, int(e.Through))
	}
	if err := s.request(ctx, &e, false); err != nil {
		return firn.ID{}, false, err
	}
	return e.ID, false, nil
}

// request records an erasure. again says that another history has accepted it.
func (s *steps) request(ctx context.Context, e *firn.Erasure, again bool) error {
	data := step{Erasure: e.ID, Stream: e.Stream, Subject: e.Subject, Rules: e.Rules, Requested: e.Requested, Findings: e.Findings, Accepted: e.Accepted}
	if i := slices.IndexFunc(e.Findings, func(f firn.ErasureFinding) bool { return f.Kind == firn.FindingDelivered }); i >= 0 {
		data.Findings, data.Delivered = e.Findings[:i], e.Findings[i:]
	}
	item := &command.Erase{Actor: []byte(e.Actor), Tombstone: []byte(e.Stream)}
	if again {
		s.admitPermanent(item)
	}
	return s.take(ctx, typeRequested, &data, item)
}

// Again makes an erasure that another history of the store has made, by the rules that it had
// there. It reports false if this store has recorded it already. Unlike Erase it also records one
// that matches nothing, so that the list stays complete.
func (x *Eraser) Again(ctx context.Context, e firn.Erasure) (made bool, err error) {
	if err := CheckRecord(&e); err != nil {
		return false, err
	}
	e.StreamPrefixes = streamPrefixesOf(e.Request())
	e.Findings = nil // their positions are those of the other history
	if _, err := newTarget(x.Engine, &e); err != nil {
		return false, err
	}
	err = x.inTurn(ctx, func(s *steps) error {
		known, err := x.Find(ctx, e.ID, nil)
		if err == nil && known.ID.IsZero() {
			made, err = true, s.request(ctx, &e, true)
		}
		if err != nil {
			return err
		}
		return s.finishAll(ctx)
	})
	return made, err
}

// Finish finishes the erasures that were interrupted.
func (x *Eraser) Finish(ctx context.Context) error {
	return x.inTurn(ctx, func(s *steps) error { return s.finishAll(ctx) })
}
