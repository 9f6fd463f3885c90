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

// waitingCount is the last count of the waiting events.
type waitingCount struct {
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
func (m *lagMeter) currentWaiting(ctx context.Context, pause int) (events uint64, estimated bool) {
	w, now := &m.waiting, m.clock.now()
	if m.view.counts.Waiting == 0 {
		w.events, w.pace.cost = 0, 0
		return 0, false
	}
	mayHaveExpired := m.reader.engine.MayHide() && !isWithin(now, w.at, lagLasts)
	if w.selection == m.view.selection && w.edits == m.view.waitingEdits && !mayHaveExpired {
		return w.events, w.partial
	}
	isQuick := w.pace.cost < lagCheap || m.view.counts.Waiting <= waitingFew
	mayCount := w.pace.hasPaused(now, pause)
	if isQuick || mayCount && w.pace.cost < lagPatience {
		ctx, cancel := context.WithTimeout(ctx, lagPatience)
		defer cancel()
		if m.measureWaiting(ctx) {
			return w.events, w.partial
		}
	}
	if mayCount {
		m.inBackground(&w.pace, m.countTurns, func(ctx context.Context, _ lagState) { m.measureWaiting(ctx) })
	}
	return w.events, true
}

// waitingFew is up to how many streams a count is tried even if the last one was slow.
const waitingFew = 16

// measureWaiting is like measureLag.
func (m *lagMeter) measureWaiting(ctx context.Context) (ok bool) {
	v, w, began := *m.view, &m.waiting, m.clock.machineNow()
	m.mu.Unlock()
	events, partial, err := m.reader.countWaiting(ctx, &v)
	now := m.clock.now()
	m.mu.Lock()
	w.pace.cost, w.pace.triedAt = now.Sub(m.clock.storeTime(began)), now
	if err == nil {
		w.events, w.partial, w.selection, w.edits, w.at = events, partial, v.selection, v.waitingEdits, now
	} else if events > w.events {
		w.events, w.selection = events, nil
	}
	return err == nil
}

// countWaiting never waits for the archive. Events that the flow has not read are part of the lag.
func (rd *reader) countWaiting(ctx context.Context, v *view) (events uint64, partial bool, _ error) {
	var refused atomic.Bool
	ctx = archivewait.Before(ctx, func() error {
		refused.Store(true)
		return errNeedsArchive
	})
	var countErr error
	err := EachParked(rd.engine, rd.group, 0, func(a *command.Aside) bool {
		if a.Holds {
			var behind uint64
			behind, countErr = rd.countBehind(ctx, v.selection, string(a.Stream), a.Position, v.through)
			events += behind
		}
		if countErr != nil && refused.Swap(false) {
			countErr, partial = nil, true
		}
		return countErr == nil && ctx.Err() == nil
	})

	return events, partial, errors.Join(err, countErr, ctx.Err())
}
