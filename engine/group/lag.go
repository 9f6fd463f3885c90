package group

import (
	"context"
	"sync"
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

// lagMeter measures what waits for a group: its lag, and the events that wait for parked ones. Of the
// coordinator it sees only the published view, and it writes only its own fields.
type lagMeter struct {
	// Set by Start, then only read.
	reader                  *reader
	clock                   clock
	began                   time.Time
	countTurns, sampleTurns chan struct{}               // see Options.Counting
	spawn                   func(func(context.Context)) // starts a goroutine that Stop ends; needs mu

	mu           *sync.Mutex // the coordinator's; it guards the view and the rest
	view         *view
	waiting      waitingCount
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
	c.view.advance()
	return c.name, c.lag.quickLag(head, now), true
}

// quickLag returns an estimate, and starts a count or a sample if one is due. The caller holds mu.
func (m *lagMeter) quickLag(head firn.Position, now time.Time) uint64 {
	s := m.view.lagState(head)
	firstPause := time.Duration(s.head-s.through) * costPerPosition * pauseMonitored
	tooEarly := m.counting.triedAt.IsZero() && isWithin(now, m.began, firstPause)
	if !tooEarly && !s.isNearHead() && !m.isCounted(s, now) && m.counting.hasPaused(now, pauseMonitored) {
		m.countInBackground()
	}
	if m.needsSample(s, now, pauseMonitored) {
		m.sampleInBackground()
	}
	return m.estimateLag(s)
}

// currentLag returns the lag of the published view. The caller holds mu, which is released meanwhile.
func (m *lagMeter) currentLag(ctx context.Context, head firn.Position, now time.Time, pause int) (lag uint64, exact bool) {
	s, pace := m.view.lagState(head), &m.counting
	if m.isCounted(s, now) {
		return m.last.total(), m.last.exact
	}
	isQuick := pace.cost < lagCheap || pace.cost < lagPatience && pace.hasPaused(now, pauseAsked)
	mayCount := pace.hasPaused(now, pause)
	if s.isNearHead() || isQuick && !pace.running && ctx.Err() == nil {
		ctx, cancel := context.WithTimeout(ctx, lagPatience)
		defer cancel()
		if count, ok := m.measureLag(ctx, s); ok {
			return count.total(), count.exact
		}
		mayCount = ctx.Err() != nil
	}
	if ctx.Err() == nil && m.needsSample(s, now, pause) {
		ctx, cancel := context.WithTimeout(ctx, lagPatience)
		defer cancel()
		m.sampleLag(ctx, s)
	}
	if m.needsSample(s, m.clock.now(), pause) {
		m.sampleInBackground()
	}
	if mayCount {
		m.countInBackground()
	}
	return m.estimateLag(s), false
}

// isCounted reports whether the last count still holds. The caller holds mu.
func (m *lagMeter) isCounted(s lagState, now time.Time) bool {
	isFinal := m.last.exact && !m.reader.engine.MayHide()
	return m.last.lagState == s && (isFinal || isWithin(now, m.lastAt, lagLasts))
}

// measureLag counts the lag of the published view, and notes the result and its cost. The caller holds
// mu, which is released meanwhile. A failure leaves the estimate: the loop reports what it cannot read.
func (m *lagMeter) measureLag(ctx context.Context, s lagState) (_ lagCount, ok bool) {
	var open []engine.Place
	if m.reader.engine.MayHide() {
		open = placesOf(m.view.flow)
	}
	m.mu.Unlock()
	began := m.clock.machineNow()
	count, err := m.reader.countLag(ctx, s, open)
	now := m.clock.now()
	m.mu.Lock()
	m.counting.cost, m.counting.triedAt = now.Sub(m.clock.storeTime(began)), now
	if err != nil {
		return count, false
	}
	if m.last.selection != s.selection && !m.reader.mustRead(s.selection) { // the first count has filled the engine's cache
		m.counting.cost = 0
	}
	m.last, m.lastAt = count, now
	return count, true
}

func (m *lagMeter) countInBackground() {
	m.inBackground(&m.counting, m.countTurns, func(ctx context.Context, s lagState) { m.measureLag(ctx, s) })
}

func (m *lagMeter) sampleInBackground() {
	m.inBackground(&m.sampling, m.sampleTurns, m.sampleLag)
}

// inBackground calls measure under mu when it is this group's turn. The caller holds mu.
func (m *lagMeter) inBackground(pace *lagPace, turns chan struct{}, measure func(context.Context, lagState)) {
	if pace.running {
		return
	}
	pace.running = true
	m.spawn(func(ctx context.Context) {
		if turns != nil {
			select {
			case turns <- struct{}{}:
				defer func() { <-turns }()
			case <-ctx.Done():
				return
			}
		}
		began := m.clock.now()
		head, _ := m.reader.engine.Head()
		m.mu.Lock()
		m.view.advance()
		measure(ctx, m.view.lagState(head))
		pace.running = false
		m.mu.Unlock()
		_ = sleep.For(ctx, min(pauseShared*m.clock.now().Sub(began), pauseSharedMax)) // it fails only at Stop
	})
}

// estimateLag needs mu.
func (m *lagMeter) estimateLag(s lagState) uint64 {
	last := &m.last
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
	lag += m.sample.correct(unread, s)
	if !firn.IsSystem(s.selection.Stream) && !firn.IsSystem(s.selection.Category) {
		lag = min(lag, m.reader.engine.Events()) // records of the system have positions too
	}
	return lag
}
