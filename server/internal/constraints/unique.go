package constraints

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/server/internal/unique"
	"github.com/firndb/firn/snapshot"
)

// errMustWait ends the evaluation of a request whose [claiming] has got no result.
var errMustWait = errors.New("the append waits for the index of unique values")

// claiming is the state of a request whose first append has to wait for the index.
type claiming struct {
	attempt  unique.Attempt
	answer   unique.Answer
	fold     string
	bases    []command.Base // on which the attempt was made
	deadline time.Time      // of all its waits
	awaited  firn.Position  // the result of the last wait
}

// checkUnique refuses an append that gives a stream a value of another, or else reserves its new values.
func (c *Checker) checkUnique(ctx context.Context, r *request, a *candidate, streams []*step, defined firn.Position, yield func() error) error {
	claims, err := a.newClaims(ctx, streams, yield)
	if err != nil || len(claims) == 0 {
		return err
	}
	byName := make(map[string]*step, len(streams))
	for _, s := range streams {
		byName[s.stream.name] = s
	}
	attempt := unique.Attempt{Claims: claims, InAppend: func(name string) bool { return byName[name] != nil }, Yield: yield, Changed: max(defined, r.erasedAt)}
	isFirst := a == &r.appends[0]
	if w := r.claiming; w != nil && isFirst && a.hasCommitted(w.bases) {
		attempt.Awaited = w.awaited
	}
	answer, err := c.o.Claims.Reserve(&attempt)
	r.term = cmp.Or(r.term, answer.Term)
	switch {
	case err != nil:
		return err
	case answer.Reservation != nil:
		a.reservation = answer.Reservation
	case answer.Holder != "" && answer.Taken.Claim == unique.Unknown:
		a.refusal = hasUnknownValues(byName[answer.Taken.Stream], answer.Holder)
	case answer.Holder != "":
		a.refusal = refusesDuplicate(byName[answer.Taken.Stream], answer.Taken.Claim, answer.Holder)
	case isFirst:
		deadline := time.Now().Add(unique.Patience)
		if r.claiming != nil {
			deadline = r.claiming.deadline
		}
		r.claiming = &claiming{attempt: attempt, answer: answer, fold: byName[claims[0].Stream].fold, bases: a.bases(), deadline: deadline}
		return errMustWait
	default:
		return errMustWait
	}
	return nil
}

func refusesDuplicate(s *step, claim snapshot.Claim, holder string) *refusal {
	return refusesAppend(s, &firn.ConstraintError{Type: firn.UniqueConstraint, Name: claim.Constraint, Holder: holder}, holder)
}

func (a *candidate) bases() []command.Base {
	all := make([]command.Base, len(a.steps))
	for i := range a.steps {
		all[i] = a.steps[i].before.base
	}
	return all
}

// hasCommitted reports whether the append was evaluated on just these bases, and builds on no other.
func (a *candidate) hasCommitted(bases []command.Base) bool {
	return slices.Equal(a.bases(), bases) && !slices.ContainsFunc(bases, func(b command.Base) bool { return b.After != 0 })
}

// endReservations is called when a request's round has ended. A reservation whose append may still be
// stored lasts as long as the term, which is then ending.
func (c *Checker) endReservations(r *request) {
	for i := range r.appends {
		a := &r.appends[i]
		switch {
		case a.reservation == nil, errors.Is(r.err, firn.ErrUnknown):
		case r.settled && r.err == nil && i < len(r.result.Outcomes) && r.result.Outcomes[i].Stored:
			head, _ := c.o.Engine.Head()
			a.reservation.End(head)
		default:
			a.reservation.End(0)
		}
		a.reservation = nil
	}
}

// hold lets a request wait. It stays first in its queues, so that no later append to its streams
// overtakes it. wait returns nil if the request is to be evaluated again. hold needs Checker.mu.
func (c *Checker) hold(r *request, wait func(context.Context, *request) *ending) {
	r.mustWait, r.isHeld = false, true
	c.running.Go(func() {
		ctx, cancel := context.WithCancel(r.ctx)
		defer cancel()
		defer context.AfterFunc(c.ctx, cancel)()
		ending := wait(ctx, r)
		c.mu.Lock()
		defer c.mu.Unlock()
		r.isHeld, r.ending = false, ending
		for _, p := range r.places {
			c.markReady(p.stream)
		}
	})
}

// ending is the answer for a request that is still in its queues.
type ending struct {
	result command.Result
	err    error
}

// awaitIndex returns nil if the request is to be evaluated again.
func (c *Checker) awaitIndex(ctx context.Context, r *request) *ending {
	w := r.claiming
	limited, stop := context.WithDeadline(ctx, w.deadline)
	defer stop()
	err := limited.Err()
	if err == nil {
		w.awaited, err = c.o.Claims.Await(limited, &w.attempt, w.answer)
	}
	switch {
	case err == nil || ctx.Err() != nil: // then take or Close answers it
		return nil
	case limited.Err() == nil && !errors.Is(err, unique.ErrBehind):
		return &ending{err: err}
	}
	unavailable := firn.Errorf(firn.ErrUnavailable, "the index of the unique values of the fold %s is being built, or has fallen behind; nothing was stored, try again", w.fold)
	if cause := c.o.Claims.Failure(&w.attempt); cause != nil {
		unavailable = firn.Errorf(firn.ErrUnavailable, "the index of the unique values of the fold %s is failing: %v; nothing was stored, see firn status", w.fold, cause)
		unavailable.Archive = engine.FromArchive(cause)
	}
	if r.isFire {
		return &ending{err: unavailable}
	}
	return c.endUnlessRetry(ctx, r, unavailable)
}

// endUnlessRetry proposes an append without a verdict, with which apply only recognises a retry.
func (c *Checker) endUnlessRetry(ctx context.Context, r *request, otherwise error) *ending {
	c.mu.Lock()
	if r.settled { // by Close, so its item is the caller's again
		c.mu.Unlock()
		return nil
	}
	item := command.AppendItem(nil, r.item)
	r.maybeApplied = true
	c.mu.Unlock()
	result, err := c.o.Log.Propose(ctx, item)
	if err == nil && command.IsUnchecked(result.Err) {
		return &ending{err: otherwise}
	}
	return &ending{result, err}
}

// awaitsBuild reports whether a write is for a fold whose index is being built.
func (c *Checker) awaitsBuild(w *command.Write) bool {
	definitions := c.o.Definitions()
	protections, _ := definitions.Protections()
	_, build := definitions.Invariants(foldOf(protections, w))
	return build != unique.BuildID{} && !c.o.Claims.IsBuilt(build)
}
