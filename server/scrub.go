package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/task"
)

// Scrub says how a node checks its data for damage in the background. The zero
// value means that it does not. A scrub that a purge or a restart interrupts
// continues where it stopped.
type Scrub struct {
	Rate  uint64        // most bytes to read per second; 0: do not scrub
	First time.Duration // time after the start of the node in which no scrub begins; default 10 minutes
	Every time.Duration // time between the starts of two scrubs; default a week
}

const (
	scrubFirst       = 10 * time.Minute
	scrubEvery       = 7 * 24 * time.Hour
	scrubAfterFaults = 24 * time.Hour  // between the starts, if the earlier scrub has found damage
	scrubAfterStart  = time.Minute     // before an interrupted scrub continues
	scrubAfterPurge  = 5 * time.Second // likewise, at least
)

func (s Scrub) first() time.Duration { return cmp.Or(s.First, scrubFirst) }
func (s Scrub) every() time.Duration { return cmp.Or(s.Every, scrubEvery) }

// dueIn returns the time until there is scrubbing to do.
func (s Scrub) dueIn(record engine.ScrubRecord, now time.Time) time.Duration {
	if record.UnderWay || record.Began.IsZero() || record.Began.After(now) { // the clock was set back
		return 0
	}
	every := s.every()
	if record.Completed.Before(record.Began) {
		every = min(every, scrubAfterFaults)
	}
	return record.Began.Add(every).Sub(now)
}

// scrubTask checks the node's data for damage again and again.
func (n *Node) scrubTask() task.Task {
	first := n.config.Scrub.first()
	delay := first
	if r, err := n.current(); err == nil && r.scrubs.get().UnderWay {
		delay = min(first, scrubAfterStart)
	}
	// Node task: Checks the data for [corruption](../guides/troubleshooting.md#data-corruption).
	// If it fails: Corruption is found only when the data is read.
	return task.Task{
		Name: "scrub", Delay: delay, Retry: sleep.Constant(first), Warning: "the scrub did not finish, and will be retried", Step: n.scrubIfDue,
	}
}

// scrubIfDue never waits for a whole period, because a full copy may replace the store meanwhile.
func (n *Node) scrubIfDue(ctx context.Context) (task.Next, error) {
	config := n.config.Scrub
	r, err := n.current()
	if err != nil {
		return task.Skip(config.first()), nil
	}
	if left := config.dueIn(r.scrubs.get(), time.Now()); left > 0 {
		return task.Skip(min(left, config.first())), nil
	}
	run := &scrubRun{node: n, replica: r, strideBytes: scrubStrideBytes}
	err = run.check(ctx)
	switch {
	case errors.Is(err, errScrubYields):
		pause := max(scrubAfterPurge, run.timeSaved())
		n.log.Info("the scrub pauses for a purge", "step", r.scrubs.get().Position.Step, "for", pause.Round(time.Second))
		return task.Skip(pause), nil
	case r.reopening.Load():
		return task.Skip(config.first()), nil
	}
	return task.After(min(config.first(), config.every())), err
}

// scrubRun is the part of a scrub between two interruptions.
//
// A purge must wait for the copy of the store that a run reads, so it asks the run to yield. The run
// then reads at full speed up to the next position that it saves. So a scrub advances however
// often it is interrupted, even if a layer takes longer than the time between two purges.
type scrubRun struct {
	node        *Node
	replica     *replica
	strideBytes int

	pace         sleep.Pace // its context ends when the run is to yield
	record       engine.ScrubRecord
	bytes        int // read so far
	hurriedBytes int // of those, after it was asked to yield
	saveAt       int // the value of bytes from which a position is saved; 0: none was reached yet
}

const (
	scrubStrideBytes = 8 << 20          // are read between two saved positions, at least
	scrubYieldMax    = 10 * time.Second // afterwards a run ends wherever it is
)

var errScrubYields = errors.New("the scrub yields to a purge")

// check checks the Raft log and the store, or what is left of them. A damaged log is an error, so that
// the next check comes soon.
func (s *scrubRun) check(ctx context.Context) error {
	n, r := s.node, s.replica
	ctx, stop := s.yieldToPurges(ctx)
	defer stop()
	if s.record = r.scrubs.get(); !s.record.UnderWay {
		s.record.Began, s.record.UnderWay, s.record.Position = time.Now().UTC(), true, engine.ScrubPosition{}
		n.saveScrubs(r, s.record)
	}
	fromStart := s.record.Position == engine.ScrubPosition{}
	read := func(bytes int) error { return s.read(ctx, bytes) }
	if fromStart {
		if err := n.checkLog(r, read); err != nil {
			return cmp.Or(context.Cause(ctx), err)
		}
	} else {
		n.log.Info("the scrub continues", "step", s.record.Position.Step, "began", s.record.Began)
	}
	if r.lost != nil { // the empty store says nothing about the files
		return nil
	}
	report, err := s.checkStore(ctx, read)
	n.judge(r, report)
	intact := len(report.Faults) == 0
	if err != nil && (intact || n.ctx.Err() != nil) { // a node that stops repairs nothing, and must find the damage again
		n.saveScrubs(r, s.record)
		return err
	}
	s.finish(report)
	if intact && fromStart { // otherwise a reader may have found damage in a part that was checked before
		return n.whole(r)
	}
	return nil
}

// yieldToPurges returns a context that ends if the run has not yielded in time.
func (s *scrubRun) yieldToPurges(parent context.Context) (ctx context.Context, stop func()) {
	ctx, cancel := context.WithCancelCause(parent)
	paced, yield := context.WithCancel(ctx)
	s.pace = sleep.Pace{Context: paced, Rate: s.node.config.Scrub.Rate}
	s.node.yieldScrub.Store(&yield)
	context.AfterFunc(paced, func() {
		_ = sleep.For(ctx, scrubYieldMax) // if ctx has ended, it keeps its cause
		cancel(errScrubYields)
	})
	return ctx, func() { cancel(nil) }
}

func (s *scrubRun) checkStore(ctx context.Context, read func(int) error) (engine.Report, error) {
	dir := s.node.dir
	if err := dir.fs.MkdirAll(dir.sub(outboxDir), 0o755); err != nil {
		return engine.Report{}, err
	}
	name := fmt.Sprintf("scrub-%d", time.Now().UnixNano()) // a purge waits until the names that it has seen are gone
	course := engine.ScrubCourse{From: s.record.Position, Reached: s.reached}
	return s.node.scrubber(s.replica).Continue(ctx, dir.fs.PathJoin(dir.sub(outboxDir), name), read, course)
}

func (s *scrubRun) read(ctx context.Context, bytes int) error {
	s.bytes += bytes
	s.node.metrics.Scrubbed(bytes)
	if s.pace.Read(bytes) != nil {
		s.hurriedBytes += bytes
	}
	return context.Cause(ctx)
}

func (s *scrubRun) reached(p engine.ScrubPosition) error {
	s.record.Position = p
	if s.saveAt == 0 { // what was read to get here is no progress
		s.saveAt = s.bytes + s.strideBytes
	}
	if s.bytes < s.saveAt {
		return nil
	}
	if s.pace.Context.Err() != nil {
		return errScrubYields
	}
	s.saveAt = s.bytes + s.strideBytes
	s.node.saveScrubs(s.replica, s.record)
	return nil
}

// timeSaved returns how long the scrub must pause to keep its average rate.
func (s *scrubRun) timeSaved() time.Duration {
	return time.Duration(float64(s.hurriedBytes) / float64(s.pace.Rate) * float64(time.Second))
}

// finish ends the scrub. One with faults is not complete, because a fault ends some checks early.
func (s *scrubRun) finish(report engine.Report) {
	now := time.Now().UTC()
	s.record.UnderWay, s.record.Position = false, engine.ScrubPosition{}
	if len(report.Faults) == 0 {
		s.record.Completed = now
	}
	s.node.saveScrubs(s.replica, s.record)
	s.node.log.Info("the scrub finished", "events", report.Events, "layers", report.Layers, "bytes", s.bytes, "faults", len(report.Faults), "took", now.Sub(s.record.Began).Round(time.Millisecond))
}
