// Package logrepeat counts repeated warnings and errors instead of logging each.
//
// The first line is written at once. Its repeats are summed up in one line after a minute: the
// last of them, with their number in "repeated" and its time in "last_at". While they continue,
// the period doubles up to a limit. A period without a repeat ends the counting.
//
// A line is never dropped uncounted, and never counted as a line with other facts.
package logrepeat

import (
	"container/list"
	"context"
	"log/slog"
	"sync"
	"time"
)

const (
	periodMin = time.Minute
	periodMax = 15 * time.Minute
	linesMax  = 512 // different lines that are counted at a time
)

// Counter has the lines that were logged recently. It is safe for concurrent use.
type Counter struct {
	mu     sync.Mutex
	lines  map[identity]*line
	recent list.List // of the same lines; the one that was seen longest ago is first
	closed bool
}

// line is guarded by the counter's mu.
type line struct {
	id      identity
	element *list.Element
	period  time.Duration
	timer   *time.Timer // ends the period
	pending repeats
}

// repeats are those of one line that the log does not show yet.
type repeats struct {
	count uint64
	last  slog.Record
	to    slog.Handler
}

func (r repeats) write() {
	if r.count == 0 {
		return
	}
	r.last.AddAttrs(slog.Uint64("repeated", r.count), slog.Time("last_at", r.last.Time))
	r.last.Time = time.Now()
	_ = r.to.Handle(context.Background(), r.last) // there is nowhere else to report it
}

// count reports whether a record is a repeat. If not, the caller must write it.
func (c *Counter) count(id identity, r slog.Record, to slog.Handler) bool {
	var evicted repeats
	defer func() { evicted.write() }()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return false
	}
	if l := c.lines[id]; l != nil {
		l.pending = repeats{l.pending.count + 1, r.Clone(), to}
		c.recent.MoveToBack(l.element)
		return true
	}
	if len(c.lines) >= linesMax {
		evicted = c.remove(c.recent.Front().Value.(*line))
	}
	l := &line{id: id, period: periodMin}
	l.timer = time.AfterFunc(l.period, func() { c.endPeriod(l).write() })
	c.lines[id], l.element = l, c.recent.PushBack(l)
	return false
}

func (c *Counter) endPeriod(l *line) (pending repeats) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.lines[l.id] != l {
		return repeats{} // it was removed while the timer fired
	}
	if l.pending.count == 0 {
		return c.remove(l)
	}
	pending, l.pending, l.period = l.pending, repeats{}, min(2*l.period, periodMax)
	l.timer.Reset(l.period)
	return pending
}

// remove is called with mu held.
func (c *Counter) remove(l *line) repeats {
	l.timer.Stop()
	c.recent.Remove(l.element)
	delete(c.lines, l.id)
	return l.pending
}

// Flush writes all counts, and forgets their lines.
func (c *Counter) Flush() {
	var all []repeats
	c.mu.Lock()
	for c.recent.Len() > 0 {
		all = append(all, c.remove(c.recent.Front().Value.(*line)))
	}
	c.mu.Unlock()
	for _, pending := range all {
		pending.write()
	}
}

// Close writes all counts. Afterwards every line is written at once.
func (c *Counter) Close() {
	c.mu.Lock()
	c.closed = true
	c.mu.Unlock()
	c.Flush()
}
