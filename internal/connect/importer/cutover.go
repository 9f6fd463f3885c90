package importer

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/firndb/firn/internal/sleep"
)

// finish ends the import from a source. Without an error, both sides were compared.
func (c *copier) finish(ctx context.Context) (*Result, error) {
	found, activity, err := c.settle(ctx)
	if err == nil {
		err = c.refuseHeld()
	}
	if err != nil {
		return nil, c.stopped(err)
	}
	result, err := c.report()
	busy := fmt.Sprintf("%s is still receiving writes (%s)", c.input, cmp.Or(activity.Writer, count(activity.Ahead, "new event")))
	switch {
	case err != nil, c.DryRun:
		return result, err
	case c.Follow && !activity.isQuiet():
		return result, Stopped{"no cut-over", fmt.Errorf("%s; stop its writers first", busy)}
	case found.wrong.count > 0:
		return result, fmt.Errorf("%s and Firn differ in %s; stored events cannot be changed, so import into a new store", c.input, &found.wrong)
	case found.absent > 0:
		return result, Stopped{"not complete", fmt.Errorf("%s keeps receiving events with sequence numbers that the import has already passed", c.input)}
	}
	for _, what := range slices.Sorted(maps.Keys(found.remarks)) {
		c.notef("firn: %s, in %s", what, found.remarks[what])
	}
	switch {
	case !activity.isQuiet():
		c.notef("firn: %s; run the same command again to import new events, or use --follow", busy)
	case len(found.remarks) > 0:
		c.notef("firn: none of the %s of %s is missing", count(found.events, "event"), c.input)
	default:
		c.notef("firn: Firn and %s have the same %s", c.input, count(found.events, "event"))
	}
	return result, nil
}

// settle copies the rest, and compares both sides.
func (c *copier) settle(ctx context.Context) (found *comparison, activity Activity, err error) {
	if c.Follow {
		if activity, err = c.drain(ctx); err != nil || !activity.isQuiet() {
			return nil, activity, err
		}
	}
	// A predecessor can have been written after the round began.
	for round := 0; round < 3 && c.queues.held > 0 && err == nil; round++ {
		err = c.catchUp(ctx)
	}
	for pass := 0; pass < 2 && err == nil && !c.DryRun; pass++ {
		if found, err = c.bringMissing(ctx); err != nil || found.absent == 0 {
			break
		}
		c.notef("firn: %s appeared with sequence numbers that the import had already passed", count(found.absent, "event"))
	}
	if err == nil {
		activity, err = c.source.Activity(ctx) // last, so that it covers the time of the comparison
	}
	return found, activity, err
}

// drain copies until the source stays quiet for a moment, or the timeout has passed.
func (c *copier) drain(ctx context.Context) (Activity, error) {
	for end := time.Now().Add(c.Timeout); ; {
		if err := c.catchUp(ctx); err != nil {
			return Activity{}, err
		}
		if sleep.For(ctx, min(quietWait, c.Timeout)) != nil {
			return Activity{}, ctx.Err()
		}
		if a, err := c.source.Activity(ctx); err != nil || a.isQuiet() || time.Now().After(end) {
			return a, err
		}
	}
}

// bringMissing compares both sides, and takes the missing events that can still be appended in
// their order: those that an earlier run held back, and those that appeared in gaps.
func (c *copier) bringMissing(ctx context.Context) (*comparison, error) {
	found, err := c.compare(ctx)
	defer found.close()
	if err == nil && found.absent > 0 {
		err = c.survey(ctx)
	}
	if err != nil {
		return nil, err
	}
	const numbersMax = 64 // events in memory
	var numbers []int
	left, last := found.absent, 0
	err = found.missing.Each(nil, nil, func(key, _ []byte) (bool, error) {
		last, left = numberOfKey(key), left-1
		if numbers = append(numbers, last); len(numbers) < numbersMax && left > 0 {
			return true, nil
		}
		events, err := c.source.Fetch(ctx, numbers)
		if numbers = nil; err != nil {
			return false, err
		}
		return true, c.takeAll(events)
	})
	if err == nil {
		c.lost, c.read.Held = 0, c.queues.held
		err = c.stopWaitingFor(last)
	}
	return found, cmp.Or(c.flushPending(), err)
}

// refuseHeld refuses the events that still wait at the end.
func (c *copier) refuseHeld() error {
	for _, stream := range c.heldStreams() {
		e, err := c.queues.first(stream)
		if err != nil {
			return err
		} else if e == nil {
			continue
		}
		gap, err := c.gapBefore(e)
		if err != nil {
			return err
		}
		gap = cmp.Or(c.wouldSplit(stream), gap, fmt.Errorf("stream %q has an earlier event that was written after the import reached its end", stream))
		if err := c.refuse(e.Place, gap); err != nil {
			return err
		}
	}
	return nil
}
