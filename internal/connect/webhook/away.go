package webhook

import (
	"context"
	"errors"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/sleep"
)

// away is the error of a function that cannot handle any event now.
type away struct {
	error
	pause time.Duration // until it can; 0: unknown
	maybe bool          // perhaps only this event fails
}

func (a *away) Unwrap() error { return a.error }

const (
	// pauseMax is the longest pause between two trials, unless the function asks for
	// a longer one.
	pauseMax = 30 * time.Second

	// trialsAlone is how often a single event is tried. After that a second one is
	// tried at the same time, in case only the first one fails.
	trialsAlone = 4
)

// later is the error of a function that says when the event may come again.
type later struct {
	error
	pause time.Duration
}

func (l *later) Unwrap() error { return l.error }

// Handle is [client.Handle] for a function that may be away. The consumer then
// returns its events to the group, which does not count as an attempt, and waits
// as long as the function asks for, or for the group's backoff. Then it tries one
// event at a time until the function works again. It calls tell before each pause.
func Handle(ctx context.Context, db firn.Groups, group string, o client.HandleOptions, tell func(pause time.Duration), handle func(context.Context, firn.Delivery) error) error {
	info, err := db.GroupInfo(ctx, group)
	if err != nil && ctx.Err() == nil {
		return err
	}
	var last *away
	for trials := 0; ; {
		options := o
		if trials > 0 {
			options.Parallel, options.Batch = 1, 1
			if last.maybe && trials > trialsAlone {
				options.Parallel = 2
			}
		}
		trial, works := context.WithCancel(ctx)
		err := client.Handle(trial, db, group, options, func(ctx context.Context, d firn.Delivery) error {
			err := handle(ctx, d)
			var asked *later
			// A pause shorter than the group's would use up all attempts sooner.
			if errors.As(err, &asked) && asked.pause > groupBackoff(&info.Group, int(d.Attempt)) {
				err = client.RetryAfter(err, asked.pause)
			}
			if trials > 0 && !errors.As(err, new(*away)) {
				works()
			}
			return err
		})
		worked := trials > 0 && trial.Err() != nil
		works()
		switch {
		case ctx.Err() != nil || err != nil && !errors.As(err, &last):
			return err
		case worked:
			trials = 0
			continue
		}
		trials++
		pause := last.pause
		if pause == 0 {
			pause = backoff(&info.Group, trials)
		}
		tell(pause)
		if sleep.For(ctx, pause) != nil {
			return nil
		}
	}
}

// backoff returns the pause after a number of failures: that of the group, but at
// most pauseMax.
func backoff(g *firn.Group, failures int) time.Duration {
	return min(groupBackoff(g, failures), pauseMax)
}

// groupBackoff returns how long a group waits after a number of failures.
func groupBackoff(g *firn.Group, failures int) time.Duration {
	first := max(g.RetryMin, time.Millisecond)
	return sleep.Backoff{Min: first, Max: max(g.RetryMax, first)}.Pause(failures)
}
