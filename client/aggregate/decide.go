package aggregate

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/firndb/firn"
)

// ErrAfterAppend says that the events are stored, but Apply or a load has failed after that. The
// result of the append is returned with it. Do not use the aggregate, and do not append again.
var ErrAfterAppend = errors.New("the events are stored, but the state after them cannot be computed")

// Decision decides on a command. It returns the drafts to append, none if
// nothing is to be appended, or an error. It may be called several times for
// one command.
type Decision[S any] func(a Aggregate[S]) ([]firn.Draft, error)

// Decide loads an aggregate, calls decide, and appends the drafts that it
// returns, on the condition that nothing was appended in between. If something
// was, it loads the aggregate again and repeats the decision, up to
// Options.Tries times. It returns the aggregate after the decision, and the
// result of the append. [Repository.ConflictsWith] narrows what counts as a conflict.
//
// Decisions for one stream of one store take turns in order of arrival, also across repositories,
// so they do not conflict with each other. Waiting ends with ctx. A call from inside a decision does
// not wait, and nor do the others once one try has lasted 5 s, or half of the time that ctx leaves.
//
// command is the id of the command. If it is not zero, drafts without an id get
// one that [firn.DeriveID] makes from the command's id and the index of the
// draft. If the same command comes again, there are two cases:
//
//   - The decision returns the same drafts. Then Decide returns the first
//     result, with Repeated set.
//   - The decision returns other drafts, usually because the state has changed.
//     Then the error is ErrIDReused, and nothing is appended. To avoid this,
//     the decision can look for the effects of its own command, and return no
//     drafts; or set Options.Idempotent.
//
// The id stands for the command in this aggregate's stream only. [Repository.WithInput] binds it to
// the command's content.
//
// Errors: those of decide, unchanged; those of Load and [firn.Store].Append;
// ErrConflict after the last try; [ErrAfterAppend].
func (r *Repository[S]) Decide(ctx context.Context, id string, command firn.ID, decide Decision[S]) (Aggregate[S], firn.Appended, error) {
	return r.DecidePlan(ctx, id, command, func(a Aggregate[S]) (Plan, error) {
		drafts, err := decide(a)
		return Plan{Drafts: drafts}, err
	})
}

// derive gives ids to the drafts that have none.
func derive(drafts []firn.Draft, command firn.ID) {
	for i := range drafts {
		switch {
		case !drafts[i].ID.IsZero():
		case command.IsZero():
			drafts[i].ID = firn.NewID()
		default:
			drafts[i].ID = firn.DeriveID(command, i)
		}
	}
}

// Save appends drafts to an aggregate, on the condition that nothing was
// appended since it was loaded; otherwise the error is an ErrConflict. It
// returns the aggregate after the drafts. If enough events have come since the
// last snapshot, it saves a new one; if that fails, Save still succeeds.
func (r *Repository[S]) Save(ctx context.Context, a Aggregate[S], drafts ...firn.Draft) (Aggregate[S], firn.Appended, error) {
	return r.SavePlan(ctx, a, Plan{Drafts: drafts})
}

// SavePlan is like [Repository.Save], and changes schedules in the same append.
func (r *Repository[S]) SavePlan(ctx context.Context, a Aggregate[S], plan Plan) (Aggregate[S], firn.Appended, error) {
	return r.savePlan(ctx, a, plan, command{}, nil)
}

// savePlan expects the aggregate's exact revision, unless conditions take its place.
func (r *Repository[S]) savePlan(ctx context.Context, a Aggregate[S], plan Plan, c command, conditions []firn.Write) (Aggregate[S], firn.Appended, error) {
	if i := slices.IndexFunc(plan.Schedules, func(w firn.Write) bool { return w.Schedule == nil }); i >= 0 {
		return a, firn.Appended{}, firn.Errorf(firn.ErrInvalid, "Schedules[%d] of the plan for %s is not a schedule change; wrap writes for later in firn.ScheduleIn", i, a.Stream)
	}
	if plan.empty() {
		return a, firn.Appended{}, nil
	}
	drafts := plan.Drafts
	derive(drafts, firn.ID{})
	writes := slices.Concat([]firn.Write{firn.To(a.Stream, a.expect, drafts...)}, plan.Schedules, conditions)
	if len(conditions) > 0 {
		writes[0].Expect = firn.Exists
	}
	writes[0].Command = c.markFor(writes, nil)
	done, err := r.store.Append(ctx, writes...)
	if err != nil {
		return a, firn.Appended{}, err
	}
	if len(drafts) == 0 {
		return a, done, nil
	}
	w := done.Writes[0]
	if done.Repeated {
		// It is unknown which later events the state already has.
		a, err = r.loadAfter(ctx, a.ID, firn.Point{}, &done)
		return a, done, err
	}
	if lacksEvents := len(conditions) > 0 && w.FirstRevision != a.Revision+1; lacksEvents || r.kind.Fold != "" {
		if a, err = r.loadAfter(ctx, a.ID, firn.PositionPoint(done.Position), &done); err == nil {
			r.keep(ctx, &a)
		}
		return a, done, err
	}
	for i := range drafts {
		if err := r.apply(&a, written(&drafts[i], &done, i)); err != nil {
			return a, done, fmt.Errorf("%w (position %d): %w", ErrAfterAppend, done.Position, err)
		}
	}
	a.Position = w.LastPosition
	r.keep(ctx, &a)
	return a, done, nil
}

// loadAfter loads an aggregate after a stored append. Its error hides the kind of the cause, which
// a caller would take for a refusal of the append.
func (r *Repository[S]) loadAfter(ctx context.Context, id string, at firn.Point, done *firn.Appended) (Aggregate[S], error) {
	a, err := r.LoadAt(ctx, id, at)
	if err != nil {
		return a, fmt.Errorf("%w (position %d): %v", ErrAfterAppend, done.Position, err)
	}
	return a, nil
}

// written returns the event that draft i of the only write became.
func written(d *firn.Draft, done *firn.Appended, i int) firn.Event {
	w := &done.Writes[0]
	e := firn.Event{
		Stream: w.Stream, Revision: w.FirstRevision + firn.Revision(i), Position: w.FirstPosition + firn.Position(i), Time: done.Time,
		ID: d.ID, Type: d.Type, Schema: d.Schema, ContentType: d.ContentType, Data: d.Data, Metadata: d.Metadata,
		CorrelationID: d.CorrelationID, CausationID: d.CausationID, Occurred: d.Occurred, Tags: d.Tags,
		Index: uint32(i), Count: uint32(w.LastRevision-w.FirstRevision) + 1,
	}
	if e.ContentType == "" {
		e.ContentType = firn.JSON
	}
	return e
}

// keep saves a snapshot if enough events came since the last one. An aggregate
// works without snapshots, so errors are only reported to Options.OnSnapshot.
func (r *Repository[S]) keep(ctx context.Context, a *Aggregate[S]) {
	if r.snapshots == nil || a.version == (firn.FoldVersion{}) || a.tail < r.options.SnapshotEvery {
		return
	}
	fold, _ := r.kind.fold()
	state, err := r.kind.encode(a.State)
	if err == nil {
		err = r.snapshots.SaveSnapshot(ctx, firn.Snapshot{
			Stream: a.Stream, Fold: fold, Version: a.version, Revision: a.Revision, State: state, Partial: a.Partial, ReadAt: a.readAt,
		})
	}
	if err == nil {
		a.tail = 0
	}
	if r.options.OnSnapshot != nil {
		r.options.OnSnapshot(a.Stream, a.Revision, err)
	}
}
