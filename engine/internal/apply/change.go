package apply

import (
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
)

// change evaluates a change of a stream's life and writes it.
func (a *Applier) change(micros int64, item *command.Change) (command.Result, error) {
	if err := a.checkChange(string(item.Stream), item.ID, item.Life); err != nil {
		return command.Result{}, err
	}
	if err := checkActor(item.Actor); err != nil {
		return command.Result{}, err
	}
	s, err := a.state(item.Stream)
	if err != nil {
		return command.Result{}, err
	}
	system, err := a.state([]byte(keys.LifeStream(s.name)))
	if err != nil {
		return command.Result{}, err
	}
	typ, data := keys.LifeEvent(item.Life, s.next, 0)
	if done, repeated, err := a.repeatedChange(system, item, typ, data); repeated || err != nil {
		return command.Result{Appended: done}, err
	}
	if err := s.evaluateChange(item.Expect, item.Life); err != nil {
		return command.Result{}, err
	}
	step := command.Step{ID: item.ID, Life: item.Life}
	if err := a.checkProtected(s, step); err != nil {
		return command.Result{}, err
	}
	err = a.writeSteps(s, micros, item.Actor, step)
	return a.headResult(), err
}

// checkChange returns what is wrong with a change regardless of the stream's
// state, or nil.
func (a *Applier) checkChange(stream string, id firn.ID, life firn.Life) *firn.Error {
	if err := asError(firn.CheckStreamName(stream)); err != nil {
		return err
	}
	if id.IsZero() {
		return firn.Errorf(firn.ErrInvalid, "a change of stream %.64q has no id", stream)
	}
	limits, isLimits := life.(firn.Limits)
	if stream == firn.CategoriesStream && isLimits {
		return asError(firn.CheckCategory(limits.Category))
	}
	switch {
	case firn.IsSystem(stream) && !(isLimits && a.isAudit(stream)):
		return firn.Errorf(firn.ErrInvalid, "%.64q is a system stream and cannot be changed; only a category's retention policy can be set, on %s", stream, firn.CategoriesStream)
	case limits.Category != "":
		return firn.Errorf(firn.ErrInvalid, "the retention policy of the category %.64q must be set on the stream %s, not on %.64q", limits.Category, firn.CategoriesStream, stream)
	case limits.MaxAge < 0:
		return firn.Errorf(firn.ErrInvalid, "%s is not a valid maximum age; use at least %s, or 0 for none", limits.MaxAge, time.Microsecond)
	}
	if m, ok := life.(firn.Metadata); ok && len(m.Data) > firn.EventBytesMax {
		return firn.Errorf(firn.ErrTooLarge, "%d bytes of metadata is too much for stream %.64q; the limit is %d", len(m.Data), stream, firn.EventBytesMax)
	}
	return nil
}

// asError converts an error of package firn to its type.
func asError(err error) *firn.Error {
	if err == nil {
		return nil
	}
	if e, ok := err.(*firn.Error); ok {
		return e
	}
	return firn.Errorf(firn.ErrInternal, "%v", err)
}

// writeLife writes the new state of life. The limits of a category are stored
// like those of a stream.
func (a *Applier) writeLife(s *streamState, life firn.Life, next, revision, gone uint64) error {
	if _, limits := life.(firn.Limits); limits && (s.life != nil || a.progress.Totals.Shared > 0) {
		a.misses.Forget() // they may replace stricter ones
	}
	if limits, ok := life.(firn.Limits); ok {
		looser, err := a.loosens(s, limits)
		if err != nil {
			return err
		}
		a.revealed = a.revealed || looser
		if looser {
			a.loosenedAt = a.progress.Head
			if err := a.countLoosening(s, limits); err != nil {
				return err
			}
		}
	}
	if s.name == firn.CategoriesStream {
		a.progress.Totals.Shared++
		var none *keys.Life
		state := none.Change(a.progress.Head, 0, life, revision, 0)
		category := life.(firn.Limits).Category
		if a.categoryLimits == nil {
			a.categoryLimits = map[string]*keys.Life{}
		}
		a.categoryLimits[category] = state
		return a.setLife(keys.CategoryLimit+category, state)
	}
	a.progress.Totals.Changes++
	s.life = s.life.Change(a.progress.Head, next, life, revision, gone)
	if err := a.setLife(s.name, s.life); err != nil {
		return err
	}
	return a.snapshots.DropStale(s.name, life)
}

// setLife writes an s key. Readers would overlook one that was written in another way.
func (a *Applier) setLife(name string, life *keys.Life) error {
	a.lives.Add(name, life)
	a.key = keys.AppendLifeKey(a.key[:0], name, life.Position)
	return a.set(a.key, life.Append(nil))
}
