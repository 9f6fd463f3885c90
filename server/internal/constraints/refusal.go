package constraints

import (
	"fmt"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/snapshot"
)

// refusal is why an append must not be stored. It is never changed.
type refusal struct {
	fold   string
	public firn.Error // has only names, because the log and schedules keep its message
	cause  error      // may quote values of the state; nil: public says it all

	detailed *firn.Error // replaces public for a caller who may read all of revealed; may be nil
	revealed []string
}

// refusesAppend is for a conserved or unique constraint. details lacks what the step says.
func refusesAppend(s *step, details *firn.ConstraintError, revealed ...string) *refusal {
	details.Fold, details.Stream, details.Index = s.fold, s.stream.name, s.lastEvent()
	public := *details
	public.Holder, public.Difference, public.Currency = "", "", ""
	return &refusal{fold: s.fold, public: *public.Err(), detailed: details.Err(), revealed: revealed}
}

func refusesEvent(fold, stream string, index int, why *snapshot.Refusal) *refusal {
	failed := firn.ConstraintError{Name: why.Constraint, Fold: fold, Stream: stream, Index: index}
	return &refusal{fold: fold, public: *failed.Err(), cause: why.Cause}
}

func hasRetention(fold, stream string) *refusal {
	return &refusal{fold: fold, public: firn.Error{Kind: firn.ErrInvalid, Stream: stream, Message: fmt.Sprintf(
		"the stream %q has a retention policy, so the constraints of the fold %s cannot be checked; nothing was stored. Lift the policy with firn limit", stream, fold)}}
}

func hasNoState(fold, stream string, cause error) *refusal {
	return &refusal{fold: fold, cause: cause, public: firn.Error{Kind: firn.ErrProgram, Stream: stream, Message: fmt.Sprintf(
		"the fold %s cannot compute the state of stream %q, so its constraints cannot be checked; nothing was stored. firn state shows why", fold, stream)}}
}

// hasUnknownValues refuses a step that claims a value, because another stream may hold it.
func hasUnknownValues(s *step, other string) *refusal {
	naming := func(name string) *firn.Error {
		return &firn.Error{Kind: firn.ErrProgram, Stream: s.stream.name, Message: fmt.Sprintf(
			"the fold %s cannot compute the unique values of %s, so it cannot tell whether those for stream %q are free; nothing was stored. "+
				"Correct the fold, or delete that stream; firn fold check shows why it fails", s.fold, name, s.stream.name)}
	}
	return &refusal{fold: s.fold, public: *naming("another stream"), detailed: naming(fmt.Sprintf("stream %q", other)), revealed: []string{other}}
}

// explain counts the refusals in a request's result, and gives an append the whole error.
func (c *Checker) explain(r *request) {
	for i, outcome := range r.result.Outcomes {
		if !outcome.Refused {
			continue
		}
		a := &r.appends[i]
		whole, constraint := a.refusal.public, ""
		if whole.Constraint != nil {
			constraint = whole.Constraint.Name
		}
		c.o.Refused(a.refusal.fold, constraint)
		if r.isFire {
			continue
		}
		if a.refusal.cause != nil && c.o.MayRead(string(a.actor), whole.Stream) {
			whole.Message += ". Cause: " + a.refusal.cause.Error()
		}
		isHidden := func(stream string) bool { return !c.o.MayRead(string(a.actor), stream) }
		if a.refusal.detailed != nil && !slices.ContainsFunc(a.refusal.revealed, isHidden) {
			whole = *a.refusal.detailed
		}
		r.result.Err = &whole
	}
}
