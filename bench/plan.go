package bench

import (
	"context"
	"fmt"
	"time"
)

// Plan says how often and how long each contender runs.
type Plan struct {
	WarmUps  int           // runs that do not count
	WarmUp   time.Duration // of each of those; 0: Duration
	Runs     int
	Duration time.Duration
}

// Contender is one system, or one way to use it.
type Contender struct {
	Name string
	Run  func(context.Context, Turn) (Measured, error)
}

// Turn is one run of a contender.
type Turn struct {
	Round    int // counts from 0, and is negative while warming up
	Duration time.Duration
}

// Compare returns the runs of each contender. They take turns, run by run, so that whatever else
// the machine does affects all of them. The first error ends it.
func (p Plan) Compare(ctx context.Context, contenders ...Contender) ([]Series, error) {
	all := make([]Series, len(contenders))
	for round := -p.WarmUps; round < p.Runs; round++ {
		turn := Turn{Round: round, Duration: p.Duration}
		if round < 0 && p.WarmUp > 0 {
			turn.Duration = p.WarmUp
		}
		for i, c := range contenders {
			run, err := c.Run(ctx, turn)
			switch {
			case ctx.Err() != nil:
				return nil, ctx.Err()
			case err != nil && c.Name != "":
				return nil, fmt.Errorf("%s: %w", c.Name, err)
			case err != nil:
				return nil, err
			case round >= 0:
				all[i] = append(all[i], run)
			}
		}
	}
	return all, nil
}

// Faults returns what is wrong with the plan. A workload adds the faults of its own options.
func (p Plan) Faults() (f Faults) {
	f.Add(p.Duration <= 0, "runs of %s are out of range; use a positive duration", p.Duration)
	f.Add(p.Runs < 1, "%d runs is out of range; use 1 or more", p.Runs)
	return f
}
