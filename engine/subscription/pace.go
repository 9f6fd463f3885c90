package subscription

import (
	"sync/atomic"
	"time"
)

// pace times the checkpoints of a subscription at the head. Each subscription belongs to one of a few
// slots, which take turns. Those of a slot wake together, which is much cheaper than waking a thread for
// each, and still thousands of checkpoints never hold up appends all at once.
type pace struct {
	pause  time.Duration
	offset time.Duration // of its slot
	timer  *time.Timer
}

const (
	slots         = 16
	slotNeighbors = 32 // so many subscriptions in a row share a slot, and often a connection and its write
)

var paces atomic.Int64 // how many were made

func newPace(pause time.Duration) pace {
	slot := paces.Add(1) / slotNeighbors % slots
	return pace{pause: pause, offset: pause / 2 / slots * time.Duration(slot)}
}

// next returns the slot's last turn within a pause from now. That is at least half a pause away.
func (p *pace) next(now time.Time) time.Time {
	sinceTurn := (time.Duration(now.UnixNano()) - p.offset) % max(p.pause/2, 1)
	return now.Add(p.pause - sinceTurn)
}

// after is like [time.After], but reuses its timer.
func (p *pace) after(d time.Duration) <-chan time.Time {
	if p.timer == nil {
		p.timer = time.NewTimer(d)
	} else {
		p.timer.Reset(d)
	}
	return p.timer.C
}
