package service

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/server/wire"
)

var idleBackoff = sleep.Backoff{Min: time.Millisecond, Max: 25 * time.Millisecond}

// WaitUntilIdle waits until the groups are idle at the same time. After wait, the error says what they
// have left to do.
func (g Guard) WaitUntilIdle(ctx context.Context, names []string, wait time.Duration) (firn.Idle, error) {
	if len(names) == 0 {
		return firn.Idle{}, firn.Errorf(firn.ErrInvalid, "no group is named; name the consumer groups to wait for")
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
		return firn.Idle{}, firn.Errorf(firn.ErrInvalid, "%d groups are named; name at most %d", len(names), wire.IdleGroupsMax)
	}
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	r, err := g.s.current()
	if err != nil {
		return firn.Idle{}, err
	}
	for began, tries := time.Now(), 1; ; tries++ {
		head, _ := r.Engine.Head()
		left, busy, err := g.busyGroups(ctx, names, head, g.s.options.Now().Add(retryWait))
		if err != nil {
			return firn.Idle{}, err
		}
		// A handler appends before it answers. So if the head is the same, no group has fed another.
		if after, _ := r.Engine.Head(); len(busy) == 0 && after == head {
			return left, nil
		}
		if len(busy) > 0 && time.Since(began) >= wait {
			return firn.Idle{}, g.notIdle(ctx, busy, wait)
		}
		if err := sleep.For(ctx, idleBackoff.Pause(tries)); err != nil {
			return firn.Idle{}, err
		}
	}
}

func (g Guard) busyGroups(ctx context.Context, names []string, head firn.Position, retriesBy time.Time) (sum firn.Idle, busy []string, _ error) {
	for _, name := range names {
		if _, err := g.requireGroup(ctx, firn.RightRead, "wait for a group", name); err != nil {
			return sum, nil, err
		}
		c, err := g.s.coordinator(ctx, name)
		if err != nil {
			return sum, nil, err
		}
		left, isIdle, err := c.Idle(ctx, head, retriesBy)
		if err != nil {
			return sum, nil, err
		}
		if !isIdle {
			busy = append(busy, name)
		}
		sum.Parked += left.Parked
		sum.Retrying += left.Retrying
		isSooner := !left.NextRetry.IsZero() && left.NextRetry.Before(sum.NextRetry)
		if isSooner || sum.NextRetry.IsZero() {
			sum.NextRetry = left.NextRetry
		}
	}
	return sum, busy, nil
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
	case info.Consumers == 0:
		text += " and no consumer"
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
