// Package logqueue keeps a log that nobody reads from blocking those who write to it.
//
// One goroutine writes the lines, in order. While the log keeps up, a caller waits for its
// line, so the line is not lost if the process is killed. These waits have a small budget.
// After that, lines wait in memory, and the oldest are dropped: the newest say why a process
// has ended.
package logqueue

import (
	"context"
	"log/slog"
	"sync"
	"time"
)

const (
	// Callers together wait for at most waitBudget in each waitPeriod.
	waitBudget = 50 * time.Millisecond
	waitPeriod = 5 * time.Second

	queuedBytesMax = 4 << 20
	lineOverhead   = 512 // estimated memory of a line besides its texts

	flushPatience = 2 * time.Second // for one line, and for a backlog
	lastLines     = 20              // of a backlog, which Flush does not drop
)

// Queue has the lines that are not written yet. It is safe for concurrent use, and has no
// goroutine while it is empty.
type Queue struct {
	log slog.Handler // is told of dropped lines

	mu         sync.Mutex
	lines      []*line
	bytes      int
	current    *line     // is being written; nil: no goroutine runs
	begun      time.Time // when that write began
	dropped    uint64
	unreported uint64 // of dropped

	period time.Time // when it began
	waited time.Duration
}

type line struct {
	write func()
	bytes int
	done  chan struct{} // closed when it is written or dropped
}

// add queues a line, and waits for it as long as the budget allows.
func (q *Queue) add(bytes int, write func()) {
	l := &line{write: write, bytes: bytes + lineOverhead, done: make(chan struct{})}
	now := time.Now()
	q.mu.Lock()
	if q.current == nil {
		q.current, q.begun = l, now
		go q.run(l)
	} else {
		q.lines, q.bytes = append(q.lines, l), q.bytes+l.bytes
		for q.bytes > queuedBytesMax && len(q.lines) > 1 {
			q.dropOldest()
		}
	}
	if now.Sub(q.period) > waitPeriod {
		q.period, q.waited = now, 0
	}
	patience := min(waitBudget-q.waited, waitBudget-now.Sub(q.begun))
	q.mu.Unlock()
	if patience <= 0 {
		return
	}
	l.await(patience)
	q.mu.Lock()
	defer q.mu.Unlock()
	q.waited += time.Since(now)
}

func (l *line) await(limit time.Duration) bool {
	late := time.NewTimer(limit)
	defer late.Stop()
	select {
	case <-l.done:
		return true
	case <-late.C:
		return false
	}
}

// takeOldest and dropOldest are called with mu held.
func (q *Queue) takeOldest() *line {
	l := q.lines[0]
	q.lines[0] = nil
	q.lines, q.bytes = q.lines[1:], q.bytes-l.bytes
	return l
}

func (q *Queue) dropOldest() {
	close(q.takeOldest().done)
	q.dropped++
	q.unreported++
}

// run writes l, and then the queue until it is empty.
func (q *Queue) run(l *line) {
	for l != nil {
		l.write()
		written := l
		var gap uint64
		l, gap = q.next()
		close(written.done)
		if gap > 0 { // at any level, because the log would otherwise seem complete
			r := slog.NewRecord(time.Now(), slog.LevelWarn, "log lines were dropped, because the log was not read fast enough", 0)
			r.AddAttrs(slog.Uint64("lines", gap))
			_ = q.log.Handle(context.Background(), r) // there is nowhere else to report it
		}
	}
}

// next returns the line to write, if any, and how many were dropped before it.
func (q *Queue) next() (l *line, gap uint64) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.lines) > 0 {
		l = q.takeOldest()
	}
	q.current, q.begun = l, time.Now()
	gap, q.unreported = q.unreported, 0
	return l, gap
}

// Dropped returns how many lines were dropped so far.
func (q *Queue) Dropped() uint64 {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.dropped
}

// Flush waits until the lines that are queued now are written. It gives up on a log that has
// taken nothing for two seconds. A log that is too slow gets only the last lines.
func (q *Queue) Flush() {
	began := time.Now()
	q.mu.Lock()
	last := q.current
	if n := len(q.lines); n > 0 {
		last = q.lines[n-1]
	}
	q.mu.Unlock()
	for last != nil && !last.await(flushPatience/20) {
		q.mu.Lock()
		for len(q.lines) > lastLines && time.Since(began) > flushPatience {
			q.dropOldest()
		}
		blocked := time.Since(q.begun) > flushPatience
		q.mu.Unlock()
		if blocked {
			return
		}
	}
}
