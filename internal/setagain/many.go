package setagain

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
)

// Store is what setting many schedules again needs.
type Store struct {
	firn.Scheduler
	Append func(context.Context, ...firn.Write) (firn.Appended, error)
}

// Outcome says what has become of the schedules that were to be set again.
type Outcome struct {
	Set  uint64 // in the caller's name
	Left uint64 // as they were

	Reasons []Reason // for the first 100 that were left
}

// Reason says why a schedule was left as it was.
type Reason struct {
	Key string
	Err *firn.Error
}

const (
	reasonsMax = 100
	batchSize  = 32 // small, so that little time passes between reading a schedule and replacing it
)

// RetryAll sets the failed schedules again whose keys begin with prefix. They keep their due
// times, so they fire at once and in their order. After an error, the outcome says what
// was done before it.
func (s Store) RetryAll(ctx context.Context, prefix string) (Outcome, error) {
	if prefix == "" {
		return Outcome{}, firn.Errorf(firn.ErrInvalid, "the key prefix must not be empty")
	}
	return s.setAgain(ctx, prefix, "", firn.ScheduleFailed)
}

// TakeOver is like RetryAll, for pending schedules too. Unless user is empty, it takes only
// those that this user has set.
func (s Store) TakeOver(ctx context.Context, prefix, user string) (Outcome, error) {
	if prefix == "" && user == "" {
		return Outcome{}, firn.Errorf(firn.ErrInvalid, "a prefix or a user is required to select the schedules to take over")
	}
	// Pending ones first: one that fails meanwhile is then in the second list.
	return s.setAgain(ctx, prefix, user, firn.SchedulePending, firn.ScheduleFailed)
}

// listed is a schedule as a list has named it.
type listed struct {
	key string
	id  firn.ID
	due time.Time
}

// isOf also takes the callers that an identity provider has named for their user.
func isOf(user, actor string) bool {
	name, _, _ := strings.Cut(actor, ":") // USER:TENANT:SUBJECT
	return user == "" || actor == user || name == user
}

func (s Store) setAgain(ctx context.Context, prefix, user string, states ...firn.ScheduleState) (done Outcome, err error) {
	var all []listed // complete before the first change, which would enter these lists
	seen := map[firn.ID]bool{}
	for _, state := range states {
		for info, err := range s.Schedules(ctx, firn.ScheduleQuery{State: state, Prefix: prefix}) {
			if err != nil {
				return done, err
			}
			if isOf(user, info.Actor) && !seen[info.ID] {
				seen[info.ID], all = true, append(all, listed{info.Key, info.ID, info.Due})
			}
		}
	}
	slices.SortFunc(all, func(a, b listed) int { return cmp.Or(a.due.Compare(b.due), cmp.Compare(a.key, b.key)) })
	for batch := range slices.Chunk(all, batchSize) {
		if err := s.setBatch(ctx, batch, &done); err != nil {
			return done, err
		}
	}
	return done, nil
}

// setBatch sets schedules in one append. If that is refused, it tries each alone, so that
// one does not hold up the others.
func (s Store) setBatch(ctx context.Context, batch []listed, done *Outcome) error {
	var writes []firn.Write
	var ready []listed
	for _, one := range batch {
		op, err := s.replacement(ctx, one)
		if err == nil {
			writes, ready = append(writes, firn.Write{Schedule: op}), append(ready, one)
		} else if !done.leave(one.key, err) {
			return err
		}
	}
	if len(writes) == 0 {
		return nil
	}
	_, err := s.Append(ctx, writes...)
	switch {
	case err == nil:
		done.Set += uint64(len(writes))
	case refusal(err) == nil:
		return err
	case len(ready) == 1:
		done.leave(ready[0].key, err)
	default:
		for i := range ready {
			if err := s.setBatch(ctx, ready[i:i+1], done); err != nil {
				return err
			}
		}
	}
	return nil
}

// replacement returns the operation that sets a listed schedule again.
func (s Store) replacement(ctx context.Context, one listed) (*firn.ScheduleOp, error) {
	old, err := s.Schedule(ctx, one.id.String()) // several teams may use its key
	if err != nil {
		return nil, err
	}
	if open := old.State == firn.SchedulePending || old.State == firn.ScheduleFailed; !open || old.ID != one.id {
		return nil, firn.Errorf(firn.ErrConflict, "the schedule %.128q ended or was replaced in the meantime", one.key)
	}
	op := &firn.ScheduleOp{Key: old.Key, Due: old.Due, RequirePending: old.State == firn.SchedulePending}
	return op, replace(&old, op)
}

// leave notes a refusal. It returns false for any other error.
func (o *Outcome) leave(key string, err error) bool {
	refused := refusal(err)
	if refused == nil {
		return false
	}
	if o.Left++; o.Left <= reasonsMax {
		o.Reasons = append(o.Reasons, Reason{key, refused})
	}
	return true
}

// refusal returns an error that is about one schedule and says that nothing was done, or nil.
func refusal(err error) *firn.Error {
	kinds := []firn.Kind{
		firn.ErrConflict, firn.ErrNotFound, firn.ErrTombstoned, firn.ErrForbidden, firn.ErrInvalid, firn.ErrTooLarge,
		firn.ErrIDReused, firn.ErrPartialRepeat,
	}
	if e, ok := errors.AsType[*firn.Error](err); ok && slices.Contains(kinds, e.Kind) {
		return e
	}
	return nil
}
