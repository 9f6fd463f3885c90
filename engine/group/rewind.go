package group

import (
	"context"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

// Rewind makes the group start again after a position. Parked events up to
// there stay parked, and all other events up to there count as settled. All
// later events are delivered again. A dry run only returns how many that would
// be.
func (c *Coordinator) Rewind(ctx context.Context, to firn.Position, dryRun bool) (firn.Rewound, error) {
	if !dryRun {
		c.Checkpoint(ctx) // staysRewound needs the position that the group has reached
	}
	v, err := c.standing(ctx, func(*view) bool { return true })
	if err != nil {
		return firn.Rewound{}, err
	}
	done := firn.Rewound{To: to}
	if done.From, err = c.passedButForReplays(&v); err != nil {
		return done, err
	}
	if done.Redelivered, err = c.between(ctx, to, v.flowPassed); err != nil || dryRun {
		return done, err
	}
	if to > v.stored && c.settings().Paused {
		// A rewind stores where it came from as Reached. So only a second one shows staysRewound, also on
		// a new leader, that the group was moved forward.
		if err := c.rewindTo(ctx, to); err != nil {
			return done, err
		}
	}
	return done, c.rewindTo(ctx, to)
}

// passedButForReplays returns where the group would be without the single events that it delivers again.
// These may be from any time.
func (c *Coordinator) passedButForReplays(v *view) (firn.Position, error) {
	for from := engine.AsidesFrom(c.name, command.AsideDue, v.due); from != nil && v.due > 0; {
		page, err := c.o.Engine.Asides(c.name, command.AsideDue, from, asidePage)
		if err != nil {
			return 0, err
		}
		for _, a := range page.Asides {
			if isExtra := a.Replay || a.Queued; a.Holds || !isExtra {
				return min(v.flowPassed, a.Position-1), nil
			}
		}
		from = page.Next
	}
	return v.flowPassed, nil
}

func (c *Coordinator) rewindTo(ctx context.Context, to firn.Position) error {
	return c.do(ctx, func(f *flight) error {
		f.step.Rewind, f.step.Through, f.step.Since = true, to, c.sinceAfterRewind(to)
		kept := command.Counts{}
		err := EachParked(c.o.Engine, c.name, func(a *command.Aside) bool {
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

// sinceAfterRewind returns [command.Settle.Since].
func (c *Coordinator) sinceAfterRewind(to firn.Position) firn.Position {
	if c.o.Engine.ClusterVersion() < command.VersionRedelivery {
		return 0
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if to > c.view.passed {
		return to + 1
	}
	return min(deliversSince(&c.group, &c.progress), to+1)
}

// between counts the events after one position and up to another that the group
// selects.
func (c *Coordinator) between(ctx context.Context, behind, to firn.Position) (n uint64, err error) {
	if behind >= to {
		return 0, nil
	}
	settings := c.settings()
	q := query(&settings)
	q.From = firn.PositionPoint(behind + 1)
	follower, err := c.o.Engine.Follow(q)
	if err != nil {
		return 0, err
	}
	defer follower.Rest()
	for follower.At() < to {
		b, err := follower.Next(ctx, c.o.Now())
		if err != nil {
			return n, err
		}
		for i := range b.Events {
			if e := &b.Events[i]; e.Position <= to && delivers(&settings, e) {
				n++
			}
		}
	}
	return n, nil
}
