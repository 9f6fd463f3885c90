package constraints

import (
	"context"
	"errors"
	"sync/atomic"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/snapshot"
)

// growthBytesMax limits what one append adds to states, all of which are in memory until it is stored.
const growthBytesMax = 64 << 20

// tickets is shared by all checkers, because one log may outlive several.
var tickets atomic.Uint64

// evaluate makes the verdicts for a request, and moves the heads of its streams past the appends that
// it expects to be stored. A wrong guess costs later requests another round. An error is not the
// events' fault.
func (c *Checker) evaluate(ctx context.Context, in *round, r *request, beforeEvent func() error) ([]command.Verdict, error) {
	verdicts := make([]command.Verdict, len(r.appends))
	r.term = 0
	for i := range r.appends {
		if i > 0 && in.endsFire() {
			postpone(r.appends[i:], verdicts[i:])
			break
		}
		a, v, began := &r.appends[i], &verdicts[i], in.fireTime(r)
		a.begin(v)
		err := a.fold(ctx, in, v.Ticket, beforeEvent)
		for j := range a.steps {
			a.steps[j].after = a.steps[j].stream.head
		}
		if err == nil && a.refusal == nil {
			err = c.checkInvariants(ctx, in, r, a, beforeEvent)
		}
		a.took = in.fireTime(r) - began
		in.cost.copies += a.copiedBytes()
		if err != nil || a.refusal != nil || a.conflicts() {
			for _, s := range a.steps {
				s.stream.head = s.before
			}
		}
		if i > 0 && (errors.Is(err, errMustWait) || errors.Is(err, ErrPickAgain)) {
			postpone(r.appends[i:], verdicts[i:])
			break
		}
		if err != nil {
			return nil, err
		}
		if a.refusal != nil {
			v.Refusal = &a.refusal.public
		}
	}
	return verdicts, nil
}

// copiedBytes returns the memory of the states that the last evaluation has made. The writes of one
// stream share theirs.
func (a *candidate) copiedBytes() (n int) {
	for i := range a.steps {
		s := &a.steps[i]
		for _, due := range s.due {
			n += cap(due.State)
		}
		if s.stream.lastStep == nil {
			s.stream.lastStep = s
			n += s.after.size()
		}
	}
	for i := range a.steps {
		a.steps[i].stream.lastStep = nil
	}
	return n
}

// begin gives an append its ticket, and the heads of its streams as its bases.
func (a *candidate) begin(v *command.Verdict) {
	a.ticket = tickets.Add(1)
	v.Ticket, v.Bases = a.ticket, make([]command.Base, len(a.steps))
	for j := range a.steps {
		s := &a.steps[j]
		s.before, v.Bases[j] = s.stream.head, s.stream.head.base
	}
}

// postpone makes verdicts that apply finds outdated, because they follow their own tickets. It is for
// the firings from one on that must wait, perhaps for those before it, or that would make the Fire too
// costly. They come again in the next Fire.
func postpone(firings []candidate, verdicts []command.Verdict) {
	for i := range firings {
		v := &verdicts[i]
		firings[i].begin(v)
		firings[i].took = 0
		for j := range v.Bases {
			v.Bases[j].After = v.Ticket
		}
	}
}

// checkInvariants looks at the states that an append leaves in the folds with conserved or unique.
func (c *Checker) checkInvariants(ctx context.Context, in *round, r *request, a *candidate, yield func() error) error {
	var streams []*step // the last step of each
	for i := range a.steps {
		s := &a.steps[i]
		s.declared, s.build = in.definitions.Invariants(s.fold)
		s.stream.lastStep = s
	}
	for i := range a.steps {
		if s := &a.steps[i]; s.stream.lastStep == s {
			if s.stream.lastStep = nil; s.declared != nil {
				streams = append(streams, s)
			}
		}
	}
	if len(streams) == 0 {
		return nil
	}
	if err := a.checkConserved(ctx, streams, yield); err != nil || a.refusal != nil {
		return err
	}
	if trial := r.trialOf(a); trial != nil {
		return trial.check(ctx, a, streams)
	}
	return c.checkUnique(ctx, r, a, streams, in.defined, yield)
}

// fold applies the events of an append to the heads of its streams, up to the first that is refused.
func (a *candidate) fold(ctx context.Context, in *round, ticket uint64, beforeEvent func() error) error {
	a.refusal = nil
	growth := 0
	for i := range a.steps {
		s := &a.steps[i]
		head := &s.stream.head
		if a.refusal = head.closed; a.refusal != nil {
			return nil
		}
		head.rules, s.due = in.definitions.Rules(firn.Category(s.stream.name)), nil
		for j, draft := range s.write.Records {
			if err := beforeEvent(); err != nil {
				return err
			}
			e, err := in.decoder.Join(s.stream.name, &record.Node{Revision: firn.Revision(head.base.Next), Actor: a.actor}, draft)
			if err != nil {
				return err
			}
			next, err := in.definitions.Check(ctx, s.fold, head.json, &e)
			if refused, ok := errors.AsType[*snapshot.Refusal](err); ok {
				a.refusal = refusesEvent(s.fold, s.stream.name, s.firstEvent+j, refused)
				return nil
			} else if err != nil {
				return err
			}
			if growth += len(next) - len(head.json); growth > growthBytesMax {
				a.refusal = tooMuch(s, "adds more than %d bytes to the states of its streams", growthBytesMax)
				return nil
			}
			head.json, head.base.Next, head.base.After = next, head.base.Next+1, ticket
			head.amounts = nil
			s.countUnsaved(head, len(draft))
		}
	}
	return nil
}

// conflicts guesses whether an expectation of the append fails.
func (a *candidate) conflicts() bool {
	for i := range a.steps {
		before, expect := &a.steps[i].before, a.steps[i].write.Expect
		if revision, exact := expect.Exact(); exact && uint64(revision)+1 != before.base.Next {
			return true
		}
		if expect == firn.None && before.json != nil {
			return true
		}
	}
	return false
}
