package aggregate

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/firndb/firn"
)

// Plan is the result of a decision that also has deadlines. All of it is one atomic append.
type Plan struct {
	Drafts    []firn.Draft // for the aggregate's stream
	Schedules []firn.Write // made by [firn.ScheduleIn], [firn.RescheduleIn], [firn.CancelSchedule] and the like
}

func (p *Plan) empty() bool { return len(p.Drafts) == 0 && len(p.Schedules) == 0 }

// Planner is a [Decision] that can also set, move and cancel schedules.
type Planner[S any] func(a Aggregate[S]) (Plan, error)

// DecidePlan is like [Repository.Decide], for a decision with deadlines. The ids of its
// operations on schedules derive from commandID too, so a command that comes again does not
// bring back a schedule that has fired or was cancelled.
func (r *Repository[S]) DecidePlan(ctx context.Context, id string, commandID firn.ID, decide Planner[S]) (Aggregate[S], firn.Appended, error) {
	if !r.options.Idempotent && r.input == (input{}) {
		return r.decide(ctx, id, unmarked(commandID), decide)
	}
	var a Aggregate[S]
	stream := r.kind.Stream(id)
	c, err := newCommand(commandID, targetFingerprint(commandID, nil, stream, "", ""), r.input)
	if err != nil {
		return a, firn.Appended{}, err
	}
	c.mark.Stream = stream
	decideAt := func(at firn.Point) []firn.Write {
		if before, err := r.LoadAt(ctx, id, at); err == nil {
			if plan, err := decide(before); err == nil {
				return []firn.Write{firn.To(stream, firn.Any, plan.Drafts...)}
			}
		}
		return nil
	}
	done, err := unnamedRetry{c, r.store, decideAt}.around(ctx, func(c command) (firn.Appended, error) {
		return storedCommand{command: c, store: r.store}.orElse(ctx, func() (done firn.Appended, err error) {
			a, done, err = r.decide(ctx, id, c, decide)
			return done, err
		})
	})
	if err == nil && done.Repeated {
		a, err = r.loadAfter(ctx, id, firn.Point{}, &done)
	}
	return a, done, err
}

func (r *Repository[S]) decide(ctx context.Context, id string, c command, decide Planner[S]) (a Aggregate[S], done firn.Appended, err error) {
	inQueue(r.store, r.kind.Stream(id), func(p *place) {
		for try, again := 1, true; again && try <= r.options.Tries; try++ {
			if err = p.waitForTurn(ctx); err != nil {
				return
			}
			a, done, again, err = r.decideOnce(ctx, id, c, decide)
		}
	})
	return a, done, err
}

// decideOnce also reports whether another try may succeed. Each try loads the aggregate from the
// start, because many events may have come in between, or the stream may have been created again.
func (r *Repository[S]) decideOnce(ctx context.Context, id string, c command, decide Planner[S]) (_ Aggregate[S], _ firn.Appended, again bool, _ error) {
	a, conditions, err := r.loadToDecide(ctx, id)
	if err != nil {
		return a, firn.Appended{}, false, err
	}
	plan, err := decide(a)
	if err != nil || plan.empty() {
		return a, firn.Appended{}, false, err
	}
	derive(plan.Drafts, c.id)
	plan.Schedules = withScheduleIDs(plan.Schedules, c.id)
	a, done, err := r.savePlan(ctx, a, plan, c, conditions)
	isRestored := len(conditions) > 0 && errors.Is(err, firn.ErrOtherHistory)
	isOutdated := errors.Is(err, firn.ErrConflict) || isRestored
	return a, done, isOutdated && !errors.Is(err, ErrAfterAppend), err
}

// withScheduleIDs returns a copy of the writes in which operations on schedules without an id
// have one that derives from the command, unless that is zero.
func withScheduleIDs(writes []firn.Write, command firn.ID) []firn.Write {
	writes = slices.Clone(writes)
	for i, w := range writes {
		if op := w.Schedule; op != nil && op.ID.IsZero() && !command.IsZero() {
			writes[i].Schedule = new(*op)
			writes[i].Schedule.ID = firn.NameID(command, fmt.Sprintf("%d\x00%s", op.Action, op.Key))
		}
	}
	return writes
}
