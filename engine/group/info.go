package group

import (
	"context"
	"math"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/testing/planted"
)

// view is the group's progress, as last published by the loop.
type view struct {
	passed  firn.Position
	through firn.Position
	stored  firn.Position // the checkpoint
	open    int
	counts  command.Counts
	hidden  uint64
	oldest  int64 // µs; time of the oldest unsettled event in the flow; 0: there is none
	due     firn.Position
	known   bool

	atRest bool // see Coordinator.isAtRest
	dueAt  time.Time

	// For the lag.
	selection *firn.Group
	step      uint64
	taken     uint64  // see Coordinator.visibleRead
	flow      []*item // shares the loop's array, so it is valid only under mu

	waitingEdits uint64
	flowPassed   firn.Position // passed, if nothing were set aside

	follower  *engine.Follower // that has read up to through; nil: none
	passedMax firn.Position    // how far passed can get without the loop
}

// advance passes the appends that the loop has slept through. Reports call it first, under mu.
func (v *view) advance() {
	if v.follower == nil {
		return
	}
	through := v.follower.QuietThrough(v.through)
	if through > v.through && v.open == 0 {
		v.flowPassed, v.passed = through, min(through, v.passedMax)
	}
	v.through = through
}

// publish publishes the group's progress.
func (c *Coordinator) publish() {
	if !c.loaded {
		return
	}
	v := view{passed: c.through, through: c.through, stored: c.progress.Through, open: len(c.flow), counts: c.progress.Counts, hidden: c.missed, due: c.firstDue, known: true}
	if len(c.flow) > 0 {
		v.passed, v.oldest = c.flow[0].position-1, c.flow[0].time
	}
	v.atRest, v.dueAt, v.follower = c.isAtRest(), c.dueAt, c.follower
	c.publishView(v)
}

func (c *Coordinator) publishView(v view) {
	v.selection, v.step, v.taken, v.flow = c.selection, c.progress.Step, c.visibleRead, c.flow
	v.flowPassed, v.passedMax = v.passed, math.MaxUint64
	if c.firstDue > 0 && !planted.Is(planted.WaitOverlooksRetries) { // events that wait for a retry count as passed
		v.passedMax = c.firstDue - 1
	}
	v.passedMax = c.bypass.searchedThrough(v.passedMax)
	v.passed, v.waitingEdits = min(v.passed, v.passedMax), c.waitingEdits
	c.mu.Lock()
	defer c.mu.Unlock()
	v.known = !c.newBypassTypes
	v.advance()
	moved := v.passed != c.view.passed || !c.view.known
	c.view = v
	if moved && c.changed != nil {
		close(c.changed)
		c.changed = nil
	}
}

// awaitView waits until the group's progress is known and reached returns true,
// and returns the progress.
func (c *Coordinator) awaitView(ctx context.Context, reached func(*view) bool) (view, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for {
		if c.over != nil {
			return view{}, c.over
		}
		c.view.advance()
		if c.view.known && reached(&c.view) {
			return c.view, nil
		}
		if c.changed == nil {
			c.changed = make(chan struct{})
		}
		changed := c.changed
		c.mu.Unlock()
		var err error
		select {
		case <-changed:
		case <-c.ended:
		case <-ctx.Done():
			err = ctx.Err()
		}
		c.mu.Lock()
		if err != nil {
			return view{}, err
		}
	}
}

// Wait waits until the group has passed a position. It returns the number of
// parked events up to there.
func (c *Coordinator) Wait(ctx context.Context, p firn.Position) (parked uint64, err error) {
	if head, _ := c.o.Engine.Head(); head < p { // the loop may sleep through that append
		running, cancel := context.WithCancel(ctx)
		defer cancel()
		defer context.AfterFunc(c.ctx, cancel)()
		_ = c.o.Engine.WaitHead(running, p-1) // awaitView reports why it has ended
	}
	if _, err := c.awaitView(ctx, func(v *view) bool { return v.passed >= p }); err != nil {
		return 0, err
	}
	err = EachParked(c.o.Engine, c.name, 0, func(a *command.Aside) bool {
		if a.Position > p {
			return false
		}
		parked++
		return true
	})

	return parked, err
}

// Info returns the group's settings and progress.
func (c *Coordinator) Info(ctx context.Context) (firn.GroupInfo, error) {
	info, _, err := c.info(ctx, pauseMonitored)
	return info, err
}

// info also returns the checkpoint. pause is that between two slow counts of the lag.
func (c *Coordinator) info(ctx context.Context, pause int) (_ firn.GroupInfo, stored firn.Position, _ error) {
	if _, err := c.awaitView(ctx, func(*view) bool { return true }); err != nil {
		return firn.GroupInfo{}, 0, err
	}
	now := c.o.Now()
	c.mu.Lock()
	c.view.advance()
	v := c.view
	head, _ := c.o.Engine.Head()
	info := firn.GroupInfo{
		Group: c.group, Passed: v.passed, Head: head,
		InFlight: uint64(len(c.delivered)), Retrying: v.counts.Retrying, Parked: v.counts.Parked, Waiting: v.counts.Waiting, Hidden: v.hidden,
		Consumers: uint32(len(c.consumers)), Delivered: c.rates.of(&c.rates.delivered, now), Settled: c.rates.of(&c.rates.settled, now),
	}
	info.Lag, info.LagExact = c.lag.currentLag(ctx, head, now, pause)
	info.WaitingEvents, info.WaitingEstimated = c.lag.currentWaiting(ctx, pause)
	c.mu.Unlock()
	info.LagExact = info.LagExact && SameSelection(&info.Group, v.selection) // the loop may not have a new filter yet
	if v.stored > v.passed {
		info.Checkpoint = v.stored
	}
	oldest, err := c.reader.oldest(&v, head)
	if oldest > 0 && info.Lag > 0 {
		info.LagTime = max(0, now.Sub(record.Time(oldest)))
	}
	return info, v.stored, err
}

// oldest returns the time in µs of the oldest event that may be unsettled, or 0
// if there is none.
func (rd *reader) oldest(v *view, head firn.Position) (int64, error) {
	p := v.due
	if v.oldest == 0 && p == 0 && v.through < head {
		p = v.through + 1
	}
	if p == 0 {
		return v.oldest, nil
	}
	at, err := rd.engine.TimeAt(min(p, head))
	micros := record.Micros(at)
	if v.oldest > 0 {
		micros = min(micros, v.oldest)
	}
	return micros, err
}

// rates count the deliveries and settled events of the last minute.
type rates struct {
	began              time.Time
	delivered, settled meter
}

// meter counts per second.
type meter struct {
	second int64 // the newest one
	counts [60]uint64
}

func (m *meter) add(now time.Time, n uint64) {
	m.forward(now)
	m.counts[m.second%int64(len(m.counts))] += n
}

// forward sets the counts of the seconds since the last count to 0.
func (m *meter) forward(now time.Time) {
	second := now.Unix()
	for m.second = max(m.second, second-int64(len(m.counts))); m.second < second; {
		m.second++
		m.counts[m.second%int64(len(m.counts))] = 0
	}
}

// of returns the average number per second.
func (r *rates) of(m *meter, now time.Time) float64 {
	m.forward(now)
	total := uint64(0)
	for _, n := range m.counts {
		total += n
	}
	over := min(now.Sub(r.began), time.Duration(len(m.counts))*time.Second)
	return float64(total) / max(1, over.Seconds())
}
