package group

import (
	"context"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/sleep"
)

// Counting the lag (lag_count.go) takes from microseconds to minutes. So a caller waits only for a
// quick count, a slow one runs in the background, and the pause after a count grows with what it has
// cost. In between, the lag is estimated from the last count, as if all later events matched,
// unless a sample (lag_sample.go) shows that to be too high.

const (
	lagPatience = 200 * time.Millisecond // how long a caller waits for a count
	lagCheap    = 20 * time.Millisecond  // such a count needs no pause
	lagLasts    = time.Second            // after that, events may have expired since a count

	// Pauses, as multiples of the last count's cost.
	pauseAsked     = 20  // somebody has asked for this group
	pauseMonitored = 500 // for metrics and trends, which ask for all groups all the time
	pauseShared    = 3   // before the next group's turn, so that all together take a quarter of a core

	pauseSharedMax = time.Hour // in case the clock was set forward

	costPerPosition = 200 * time.Nanosecond // assumed before the first count
)

// lagState is all that a lag depends on, except for the time.
type lagState struct {
	selection     *firn.Group // another one after each load
	through, head firn.Position
	step          uint64
	taken         uint64
	open          int
	counts        command.Counts
}

func (v *view) lagState(head firn.Position) lagState {
	return lagState{v.selection, v.through, max(head, v.through), v.step, v.taken, v.open, v.counts}
}

// isNearHead reports whether a count is quick whatever the group selects.
func (s *lagState) isNearHead() bool {
	return s.head-s.through <= readPositionsMax && s.counts.Due == 0
}

// lagMeter is what a coordinator remembers of its counts and samples.
type lagMeter struct {
	last         lagCount
	lastAt       time.Time
	sample       lagSample
	sampleFailed bool

	counting, sampling lagPace
}

// lagPace spaces out counts or samples.
type lagPace struct {
	cost    time.Duration // of the last attempt
	triedAt time.Time     // when that ended
	running bool          // in the background
}

func (m *lagPace) hasPaused(now time.Time, times int) bool {
	return !isWithin(now, m.triedAt, time.Duration(times)*m.cost)
}

// isWithin is false if the clock was set back.
func isWithin(now, since time.Time, d time.Duration) bool {
	return !now.Before(since) && now.Sub(since) < d
}

// Lag returns the group's name and an estimate of its lag, without waiting or reading. The lag is not
// known while the group is being loaded.
func (c *Coordinator) Lag() (name string, lag uint64, known bool) {
	head, _ := c.o.Engine.Head()
	now := c.o.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.view.known || c.over != nil {
		return c.name, 0, false
	}
	s := c.view.lagState(head)
	firstPause := time.Duration(s.head-s.through) * costPerPosition * pauseMonitored
	tooEarly := c.lag.counting.triedAt.IsZero() && isWithin(now, c.rates.began, firstPause)
	if !tooEarly && !s.isNearHead() && !c.isCounted(s, now) && c.lag.counting.hasPaused(now, pauseMonitored) {
		c.countInBackground()
	}
	if c.needsSample(s, now, pauseMonitored) {
		c.sampleInBackground()
	}
	return c.name, c.estimateLag(s), true
}

// currentLag returns the lag of the published view. The caller holds mu, which is released meanwhile.
func (c *Coordinator) currentLag(ctx context.Context, head firn.Position, now time.Time, pause int) (lag uint64, exact bool) {
	s, m := c.view.lagState(head), &c.lag.counting
	if c.isCounted(s, now) {
		return c.lag.last.total(), c.lag.last.exact
	}
	isQuick := m.cost < lagCheap || m.cost < lagPatience && m.hasPaused(now, pauseAsked)
	mayCount := m.hasPaused(now, pause)
	if s.isNearHead() || isQuick && !m.running && ctx.Err() == nil {
		ctx, cancel := context.WithTimeout(ctx, lagPatience)
		defer cancel()
		if count, ok := c.measureLag(ctx, s); ok {
			return count.total(), count.exact
		}
		mayCount = ctx.Err() != nil
	}
	if ctx.Err() == nil && c.needsSample(s, now, pause) {
		ctx, cancel := context.WithTimeout(ctx, lagPatience)
		defer cancel()
		c.sampleLag(ctx, s)
	}
	if c.needsSample(s, c.o.Now(), pause) {
		c.sampleInBackground()
	}
	if mayCount {
		c.countInBackground()
	}
	return c.estimateLag(s), false
}

// isCounted reports whether the last count still holds. The caller holds mu.
func (c *Coordinator) isCounted(s lagState, now time.Time) bool {
	m := &c.lag
	isFinal := m.last.exact && !c.o.Engine.MayHide()
	return m.last.lagState == s && (isFinal || isWithin(now, m.lastAt, lagLasts))
}

// measureLag counts the lag of the published view, and notes the result and its cost. The caller holds
// mu, which is released meanwhile. A failure leaves the estimate: the loop reports what it cannot read.
func (c *Coordinator) measureLag(ctx context.Context, s lagState) (_ lagCount, ok bool) {
	var open []engine.Place
	if c.o.Engine.MayHide() {
		open = placesOf(c.view.flow)
	}
	c.mu.Unlock()
	began := c.machineNow()
	count, err := c.countLag(ctx, s, open)
	now := c.o.Now()
	c.mu.Lock()
	m := &c.lag
	m.counting.cost, m.counting.triedAt = now.Sub(c.storeTime(began)), now
	if err != nil {
		return count, false
	}
	if m.last.selection != s.selection && !c.mustRead(s.selection) { // the first count has filled the engine's cache
		m.counting.cost = 0
	}
	m.last, m.lastAt = count, now
	return count, true
}

func (c *Coordinator) countInBackground() {
	c.inBackground(&c.lag.counting, c.o.Counting, func(ctx context.Context, s lagState) { c.measureLag(ctx, s) })
}

func (c *Coordinator) sampleInBackground() {
	c.inBackground(&c.lag.sampling, c.o.Sampling, c.sampleLag)
}

// inBackground calls measure under mu when it is this group's turn. The caller holds mu.
func (c *Coordinator) inBackground(pace *lagPace, turns chan struct{}, measure func(context.Context, lagState)) {
	if pace.running || c.over != nil {
		return
	}
	pace.running = true
	c.running.Go(func() {
		if turns != nil {
			select {
			case turns <- struct{}{}:
				defer func() { <-turns }()
			case <-c.ctx.Done():
				return
			}
		}
		began := c.o.Now()
		head, _ := c.o.Engine.Head()
		c.mu.Lock()
		measure(c.ctx, c.view.lagState(head))
		pace.running = false
		c.mu.Unlock()
		_ = sleep.For(c.ctx, min(pauseShared*c.o.Now().Sub(began), pauseSharedMax)) // it fails only at Stop
	})
}

// estimateLag needs mu.
func (c *Coordinator) estimateLag(s lagState) uint64 {
	last := &c.lag.last
	if last.lagState == s {
		return last.total()
	}
	lag, unread := uint64(s.open)+s.counts.Due, uint64(s.head-s.through)
	if last.selection == s.selection && last.head <= s.head && last.taken <= s.taken {
		most := last.unread + uint64(s.head-last.head)
		unread = min(unread, most-min(most, s.taken-last.taken))
		if s.counts.Due > 0 {
			lag += last.held
		}
	}
	lag += c.lag.sample.correct(unread, s)
	if !firn.IsSystem(c.group.Stream) && !firn.IsSystem(c.group.Category) {
		lag = min(lag, c.o.Engine.Events()) // records of the system have positions too
	}
	return lag
}
