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
	First time.Duration // time after the start of the node in which no scrub begins; default 10 minutes, or 1 if a scrub is overdue
	Every time.Duration // time between the starts of two scrubs; default a week
}

const (
	scrubFirst       = 10 * time.Minute
	scrubEvery       = 7 * 24 * time.Hour
	scrubAfterFaults = 24 * time.Hour  // between the starts, if the earlier scrub has found damage
	scrubAfterStart  = time.Minute     // before an interrupted or overdue scrub
	scrubAfterPurge  = 5 * time.Second // before an interrupted scrub continues, at least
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

// delay returns the time after a node's start in which it does not scrub. The default is shorter
// for an overdue scrub, because the node may never run for that long.
func (s Scrub) delay(record engine.ScrubRecord, now time.Time) time.Duration {
	isOverdue := now.Sub(waitsSince(record)) > s.every()
	if record.UnderWay {
		return min(s.first(), scrubAfterStart)
	}
	if isOverdue && s.First == 0 {
		return scrubAfterStart
	}
	return s.first()
}

// scrubTask checks the node's data for damage again and again.
func (n *Node) scrubTask() task.Task {
	first := n.config.Scrub.first()
	delay := first
	if r, err := n.current(); err == nil {
		delay = n.config.Scrub.delay(r.scrubs.get(), time.Now())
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
// then reads at full speed up to the next position that it saves. That may take longer than
// scrubYieldMax, because some steps have no positions inside: their keys hold users' names, and
// can be deleted, so neither a key nor a count will do. Such a run is cut off, and the next one has
// no limit. So of two runs at least one advances, however often purges come.
type scrubRun struct {
	node        *Node
	replica     *replica
	strideBytes int

	pace         sleep.Pace // its context ends when the run is to yield
	record       engine.ScrubRecord
	from         engine.ScrubPosition // where the run began
	bytes        int                  // read so far
	hurriedBytes int                  // of those, after it was asked to yield
	saveAt       int                  // the value of bytes from which a position is saved; 0: none was reached yet
}

const (
	scrubStrideBytes = 8 << 20          // are read between two saved positions, at least
	scrubYieldMax    = 10 * time.Second // afterwards a run is cut off, unless the previous one was
)

var errScrubYields = errors.New("the scrub yields to a purge")

// check checks the Raft log and the store, or what is left of them. A damaged log is an error, so that
// the next check comes soon.
func (s *scrubRun) check(ctx context.Context) error {
	n, r := s.node, s.replica
	if s.record = r.scrubs.get(); !s.record.UnderWay {
		s.record.Began, s.record.UnderWay, s.record.Position = time.Now().UTC(), true, engine.ScrubPosition{}
		n.saveScrubs(r, s.record)
	}
	ctx, stop := s.yieldToPurges(ctx)
	defer stop()
	s.from = s.record.Position
	fromStart := s.from == engine.ScrubPosition{}
	read := func(bytes int) error { return s.read(ctx, bytes) }
	if fromStart {
		if err := n.checkLog(r, read); err != nil {
			s.saveUnfinished(ctx)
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
		s.saveUnfinished(ctx)
		return err
	}
	s.finish(report)
	if intact && fromStart { // otherwise a reader may have found damage in a part that was checked before
		return n.whole(r)
	}
	return nil
}

// saveUnfinished takes the context of yieldToPurges.
func (s *scrubRun) saveUnfinished(ctx context.Context) {
	if errors.Is(context.Cause(ctx), errScrubYields) {
		s.record.CutOff = true
	}
	s.node.saveScrubs(s.replica, s.record)
}

// yieldToPurges returns a context that ends if the run has not yielded in time.
func (s *scrubRun) yieldToPurges(parent context.Context) (ctx context.Context, stop func()) {
	ctx, cancel := context.WithCancelCause(parent)
	paced, yield := context.WithCancel(ctx)
	s.pace = sleep.Pace{Context: paced, Rate: s.node.config.Scrub.Rate}
	s.node.yieldScrub.Store(&yield)
	if !s.record.CutOff {
		context.AfterFunc(paced, func() {
			_ = sleep.For(ctx, scrubYieldMax) // if ctx has ended, it keeps its cause
			cancel(errScrubYields)
		})
	}
	return ctx, func() { cancel(nil) }
}

func (s *scrubRun) checkStore(ctx context.Context, read func(int) error) (engine.Report, error) {
	dir := s.node.dir
	if err := dir.fs.MkdirAll(dir.sub(outboxDir), 0o755); err != nil {
		return engine.Report{}, err
	}
	name := fmt.Sprintf("scrub-%d", time.Now().UnixNano()) // a purge waits until the names that it has seen are gone
	course := engine.ScrubCourse{From: s.from, Reached: s.reached}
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
	if s.saveAt == 0 || p == s.from { // what was read to get here is no progress
		s.saveAt = s.bytes + s.strideBytes
	}
	if s.bytes < s.saveAt {
		return nil
	}
	s.record.CutOff = false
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
	s.record.UnderWay, s.record.CutOff, s.record.Position = false, false, engine.ScrubPosition{}
	if len(report.Faults) == 0 {
		s.record.Completed = now
	}
	s.node.saveScrubs(s.replica, s.record)

	var fields []any // a run knows only its own counts
	if s.from.SkipsEvents() {
		fields = append(fields, "not_checked", "the store's totals and the tag index's sum, because the scrub was interrupted")
	} else {
		fields = append(fields, "events", report.Events, "layers", report.Layers)
	}
	if s.from == (engine.ScrubPosition{}) {
		fields = append(fields, "bytes", s.bytes)
	}
	fields = append(fields, "faults", len(report.Faults), "took", now.Sub(s.record.Began).Round(time.Millisecond))
	s.node.log.Info("the scrub finished", fields...)
}
