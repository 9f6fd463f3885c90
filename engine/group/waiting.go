package group

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/archivewait"
)

// Counting the events that wait for parked ones reads each such stream. So it is paced like the
// count of the lag (lag.go), and the last count stands in until there is a new one.

// waitingMeter is the last count of the waiting events.
type waitingMeter struct {
	events    uint64
	partial   bool // it has left out streams that need the archive
	selection *firn.Group
	edits     uint64
	at        time.Time
	pace      lagPace
}

func affectsWaiting(a command.Aside) bool {
	return a.State != command.AsideDue
}

// currentWaiting returns the number of waiting events. The caller holds mu, which is released meanwhile.
func (c *Coordinator) currentWaiting(ctx context.Context, pause int) (events uint64, estimated bool) {
	m, now := &c.waitingEvents, c.o.Now()
	if c.view.counts.Waiting == 0 {
		m.events, m.pace.cost = 0, 0
		return 0, false
	}
	mayHaveExpired := c.o.Engine.MayHide() && !isWithin(now, m.at, lagLasts)
	if m.selection == c.view.selection && m.edits == c.view.waitingEdits && !mayHaveExpired {
		return m.events, m.partial
	}
	isQuick := m.pace.cost < lagCheap || c.view.counts.Waiting <= waitingFew
	mayCount := m.pace.hasPaused(now, pause)
	if isQuick || mayCount && m.pace.cost < lagPatience {
		ctx, cancel := context.WithTimeout(ctx, lagPatience)
		defer cancel()
		if c.measureWaiting(ctx) {
			return m.events, m.partial
		}
	}
	if mayCount {
		c.inBackground(&m.pace, c.o.Counting, func(ctx context.Context, _ lagState) { c.measureWaiting(ctx) })
	}
	return m.events, true
}

// waitingFew is up to how many streams a count is tried even if the last one was slow.
const waitingFew = 16

// measureWaiting is like measureLag.
func (c *Coordinator) measureWaiting(ctx context.Context) (ok bool) {
	v, m, began := c.view, &c.waitingEvents, c.machineNow()
	c.mu.Unlock()
	events, partial, err := c.countWaiting(ctx, &v)
	now := c.o.Now()
	c.mu.Lock()
	m.pace.cost, m.pace.triedAt = now.Sub(c.storeTime(began)), now
	if err == nil {
		m.events, m.partial, m.selection, m.edits, m.at = events, partial, v.selection, v.waitingEdits, now
	} else if events > m.events {
		m.events, m.selection = events, nil
	}
	return err == nil
}

// countWaiting never waits for the archive. Events that the flow has not read are part of the lag.
func (c *Coordinator) countWaiting(ctx context.Context, v *view) (events uint64, partial bool, _ error) {
	var refused atomic.Bool
	ctx = archivewait.Before(ctx, func() error {
		refused.Store(true)
		return errNeedsArchive
	})
	var countErr error
	err := EachParked(c.o.Engine, c.name, func(a *command.Aside) bool {
		if a.Holds {
			var behind uint64
			behind, countErr = c.countBehind(ctx, v.selection, string(a.Stream), a.Position, v.through)
			events += behind
		}
		if countErr != nil && refused.Swap(false) {
			countErr, partial = nil, true
		}
		return countErr == nil && ctx.Err() == nil
	})
	return events, partial, errors.Join(err, countErr, ctx.Err())
}
