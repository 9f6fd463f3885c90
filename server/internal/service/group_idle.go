package service

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/group"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/server/wire"
)

var idleBackoff = sleep.Backoff{Min: time.Millisecond, Max: 25 * time.Millisecond}

// idleReadTime is how long even the shortest wait lets groups read on, while none is known to have work.
const idleReadTime = 2 * time.Second

// WaitUntilIdle waits until the groups are idle at the same time. After wait, the error says what they
// have left to do.
func (g Guard) WaitUntilIdle(ctx context.Context, names []string, wait time.Duration) (firn.Idle, error) {
	if len(names) == 0 {
		return firn.Idle{}, firn.Errorf(firn.ErrInvalid, "at least one consumer group to wait for is required")
	}
	if _, err := g.identify(ctx); err != nil {
		return firn.Idle{}, err
	}
	if _, err := g.s.consistent(ctx, firn.Consistency{}); err != nil {
		return firn.Idle{}, err
	}
	return g.awaitIdle(ctx, names, wait, firn.IdleRetryWait)
}

// awaitIdle also waits for the retries that are due within retryWait.
func (g Guard) awaitIdle(ctx context.Context, names []string, wait, retryWait time.Duration) (firn.Idle, error) {
	if len(names) > wire.IdleGroupsMax {
		return firn.Idle{}, firn.Errorf(firn.ErrInvalid, "the request lists %d groups; the limit is %d", len(names), wire.IdleGroupsMax)
	}
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	r, err := g.s.current()
	if err != nil {
		return firn.Idle{}, err
	}
	head, _ := r.Engine.Head()
	var lastIdle []group.Idleness // from just before head was read
	for began, tries := time.Now(), 1; ; tries++ {
		waited := time.Since(began)
		states, err := g.idleness(ctx, names, head, g.s.options.Now().Add(retryWait))
		if err != nil {
			return firn.Idle{}, err
		}
		busy, working := busyGroups(names, states)
		if len(busy) == 0 {
			// A handler appends before it answers. So no group has fed another if the head is the same,
			// or if the events up to it have given no group anything to do.
			after, _ := r.Engine.Head()
			if after == head || slices.Equal(states, lastIdle) {
				return sumLeft(states), nil
			}
			head, lastIdle = after, states
		}
		if limit := max(wait, idleReadTime); waited >= limit {
			return firn.Idle{}, g.notIdle(ctx, busy, limit)
		}
		if len(working) > 0 && waited >= wait {
			return firn.Idle{}, g.notIdle(ctx, working, wait)
		}
		if err := sleep.For(ctx, idleBackoff.Pause(tries)); err != nil {
			return firn.Idle{}, err
		}
	}
}

func (g Guard) idleness(ctx context.Context, names []string, head firn.Position, retriesBy time.Time) ([]group.Idleness, error) {
	states := make([]group.Idleness, len(names))
	for i, name := range names {
		if _, err := g.requireGroup(ctx, firn.RightRead, "wait for a group", name); err != nil {
			return nil, err
		}
		c, err := g.s.delivering(ctx, name)
		if err != nil {
			return nil, err
		}
		if states[i], err = c.Idle(ctx, head, retriesBy); err != nil {
			return nil, err
		}
	}
	return states, nil
}

// busyGroups returns the groups that are not idle, and those of them that are known to have work.
func busyGroups(names []string, states []group.Idleness) (busy, working []string) {
	for i, state := range states {
		if !state.IsIdle {
			busy = append(busy, names[i])
		}
		if state.HasWork {
			working = append(working, names[i])
		}
	}
	return busy, working
}

func sumLeft(states []group.Idleness) (sum firn.Idle) {
	for _, state := range states {
		left := state.Left
		sum.Parked += left.Parked
		sum.Retrying += left.Retrying
		isSooner := !left.NextRetry.IsZero() && left.NextRetry.Before(sum.NextRetry)
		if isSooner || sum.NextRetry.IsZero() {
			sum.NextRetry = left.NextRetry
		}
	}
	return sum
}

func (g Guard) notIdle(ctx context.Context, busy []string, waited time.Duration) error {
	const describedMax = 5
	var all []string
	for _, name := range busy[:min(len(busy), describedMax)] {
		text, err := g.describeBusy(ctx, name)
		if err != nil {
			return err
		}
		all = append(all, text)
	}
	if more := len(busy) - len(all); more > 0 {
		all = append(all, fmt.Sprintf("and %d more", more))
	}
	if len(busy) == 0 {
		all = append(all, "new events keep arriving; stop their writers, or wait longer")
	}
	late := firn.Errorf(firn.ErrTimeout, "not idle after %v: %s", waited.Round(time.Millisecond), strings.Join(all, "; "))
	late.Final = true // or clients would wait again
	return late
}

func (g Guard) describeBusy(ctx context.Context, name string) (string, error) {
	info, err := g.GroupInfo(ctx, name)
	if err != nil {
		return "", err
	}
	text := fmt.Sprintf("the group %s has a lag of %d (%d in flight, %d retrying)", name, info.Lag, info.InFlight, info.Retrying)
	switch {
	case info.Group.Paused:
		text += " and is paused"
	case info.Consumers == 0 && info.Lag > 0:
		text += " and no consumer"
	case group.IsPaced(&info.Group):
		text += " and delivers " + group.DescribePace(&info.Group)
	}
	unsettled, err := g.Unsettled(ctx, name)
	if err != nil || len(unsettled.Events) == 0 {
		return text, err
	}
	e := &unsettled.Events[0]
	text += fmt.Sprintf(", and waits for %s, revision %d of %s", e.Type, e.Revision, e.Stream)
	if e.LastError != "" {
		text += fmt.Sprintf(", whose last error was %.200q", e.LastError)
	}
	return text, nil
}
