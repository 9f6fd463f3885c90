package service

import (
	"context"
	"errors"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// AppendFunc is [Guard.AppendOnce] or [Guard.AppendDrafts].
type AppendFunc func(ctx context.Context, writes ...firn.Write) (firn.Appended, error)

// AppendWithKey makes an append whose ids derive from an idempotency key, and keeps apart
// users who chose the same key. The first of them gets the ids as they are, so that clients
// can compute them and a retry is recognised across releases. Each other user gets ids that
// derive from its name too.
func (g Guard) AppendWithKey(ctx context.Context, store AppendFunc, writes ...firn.Write) (firn.Appended, error) {
	who, err := g.identify(ctx)
	if err != nil {
		return firn.Appended{}, err
	}
	if who.Name == "" {
		return store(ctx, writes...)
	}
	r, err := g.s.current()
	if err != nil {
		return firn.Appended{}, err
	}
	shared := keyed{engine: r.Engine, now: g.s.options.Now(), writes: writes}
	own := keyed{engine: r.Engine, now: shared.now, writes: withIDsOfUser(writes, who.Name)}

	// This comes first: once the first user's events are gone, a retry of the second would be
	// stored again under the shared ids.
	if retried, err := own.isStored(ctx, who); err != nil {
		return firn.Appended{}, err
	} else if retried || usedByAnotherTeam(r.Engine, who, writes) {
		return store(ctx, own.writes...)
	}
	done, err := store(ctx, writes...)
	if !done.Repeated && !errors.Is(err, firn.ErrIDReused) {
		return done, err
	}
	if taken, err := shared.belongsToOthers(ctx, who.Name); err != nil {
		return firn.Appended{}, err
	} else if taken {
		return store(ctx, own.writes...)
	}
	return done, err
}

// usedByAnotherTeam reports whether an operation has the id of one about a schedule that the
// user may not see.
func usedByAnotherTeam(e *engine.Engine, who principal, writes []firn.Write) bool {
	return slices.ContainsFunc(writes, func(w firn.Write) bool {
		return w.Schedule != nil && errors.Is(e.CheckScheduleID(scheduleCaller(who.Account), w.Schedule.ID), firn.ErrIDReused)
	})
}

func withIDsOfUser(writes []firn.Write, user string) []firn.Write {
	name := "user\x00" + user
	writes = slices.Clone(writes)
	for i := range writes {
		w := &writes[i]
		w.Drafts = slices.Clone(w.Drafts)
		for j := range w.Drafts {
			w.Drafts[j].ID = firn.NameID(w.Drafts[j].ID, name)
		}
		if w.Schedule != nil {
			op := *w.Schedule
			op.ID = firn.NameID(op.ID, name)
			w.Schedule = &op
		}
	}
	return writes
}

// isStored reports whether the first event for one of the streams is in it.
func (k *keyed) isStored(ctx context.Context, who principal) (bool, error) {
	for _, w := range k.firstWrites() {
		if firn.CheckWritable(w.Stream) != nil || !who.Covers(firn.RightAppend, w.Stream) {
			continue // the append says what is wrong
		}
		if e, err := k.findFirst(ctx, w, firn.Point{}); e != nil || err != nil {
			return e != nil, err
		}
	}
	return false, nil
}

// belongsToOthers reports whether events with these ids are stored, all by other users. An
// event from before the cluster had users may be anybody's.
func (k *keyed) belongsToOthers(ctx context.Context, user string) (found bool, _ error) {
	for _, w := range k.firstWrites() {
		for e, err := range k.engine.Read(ctx, firn.Query{ID: w.Drafts[0].ID, System: true}, k.now) {
			if err != nil || e.Actor == user || e.Actor == "" {
				return false, err
			}
			found = true
		}
	}
	return found, nil
}
