package group

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/planned"
)

// Rewind makes the group start again after a position. Parked events up to
// there stay parked, and all other events up to there count as settled. All
// later events are delivered again. A dry run only returns how many that would
// be.
func (c *Coordinator) Rewind(ctx context.Context, to firn.Position, dryRun bool) (firn.Rewound, error) {
	if !dryRun {
		c.Checkpoint(ctx) // staysRewound needs the position that the group has reached
	}
	v, err := c.awaitView(ctx, func(*view) bool { return true })
	if err != nil {
		return firn.Rewound{}, err
	}
	done := firn.Rewound{To: to}
	if done.From, err = c.reader.skipsAfter(&v); err != nil {
		return done, err
	}
	if done.Redelivered, err = c.reader.countSelected(ctx, new(c.settings()), to, v.flowPassed); err != nil {
		return done, err
	}
	if dryRun {
		return done, c.checkRewindPlan(ctx, done.From, to)
	}
	if to > v.stored && c.settings().Paused {
		// A rewind stores where it came from as Reached. So only a second one shows staysRewound, also on
		// a new leader, that the group was moved forward.
		if err := c.rewindTo(ctx, to); err != nil {
			return done, err
		}
		ctx, _ = planned.With(ctx, "") // the first one has outdated the plan
	}
	return done, c.rewindTo(ctx, to)
}

// skipsAfter returns the position after which a rewind gives up unhandled events. That is the view's
// passed, but for redeliveries and bypassing events, which may be from any time.
func (rd *reader) skipsAfter(v *view) (firn.Position, error) {
	after := v.flowPassed
	if v.counts.Due == 0 {
		return after, nil
	}
	for a, err := range scanAsides(rd.engine, rd.group, 0, command.AsideDue, command.AsideQueued) {
		if err != nil {
			return 0, err
		}
		if after, err = rd.beforeIfSkipped(a, after); err != nil {
			return 0, err
		}
	}
	return after, nil
}

// beforeIfSkipped lowers a position to before an aside whose event would stay unhandled without it.
func (rd *reader) beforeIfSkipped(a *command.Aside, p firn.Position) (firn.Position, error) {
	if isExtra := a.Settled && !a.Holds; isExtra || a.Position > p {
		return p, nil
	}
	holder, held, err := rd.engine.HeldBy(rd.group, string(a.Stream))
	if waitsAgain := held && holder.State == command.AsideParked && holder.Position < a.Position; waitsAgain {
		return p, nil
	}
	return a.Position - 1, err
}

func (c *Coordinator) rewindTo(ctx context.Context, to firn.Position) error {
	return c.do(ctx, func(f *flight) error {
		since, from, err := c.sinceAfterRewind(to)
		if err != nil {
			return err
		}
		if err := c.checkRewindPlan(ctx, from, to); err != nil {
			return refusal{err}
		}
		f.step.Rewind, f.step.Through, f.step.Since = true, to, since
		kept := command.Counts{}
		err = EachParked(c.o.Engine, c.name, 0, func(a *command.Aside) bool {
			if a.Position > to {
				return false
			}
			kept.Parked++
			if a.Holds {
				kept.Waiting++
			}
			return true
		})

		c.counts = kept
		return err
	})
}

// sinceAfterRewind returns [command.Settle.Since], and [reader.skipsAfter].
func (c *Coordinator) sinceAfterRewind(to firn.Position) (since, after firn.Position, err error) {
	c.publish()
	c.mu.Lock()
	v := c.view
	c.mu.Unlock()
	if after, err = c.reader.skipsAfter(&v); to > after || err != nil {
		return to + 1, after, err
	}
	return min(deliversSince(&c.progress), to+1), after, nil
}
