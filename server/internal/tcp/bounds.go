package tcp

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn/server/wire"
)

// budget limits a number of bytes in use.
type budget struct {
	max  int64
	used atomic.Int64
}

func (b *budget) give(n int) { b.used.Add(int64(-n)) }

func (b *budget) over() bool { return b.used.Load() > b.max }

// A client that stalls holds memory: for the frame that it has started to send,
// or for the answers that it does not take. While there is enough memory, the
// server waits for it as long as its timeouts allow. When the memory is used
// up, the clients that have stalled for the longest time are disconnected, so
// that they do not harm the others.
const (
	stalledAfter = time.Second
	reliefPause  = 10 * time.Millisecond // between two searches for clients to disconnect
	reliefMax    = 200 * time.Millisecond
)

// relief allows one search for memory at a time.
type relief struct {
	mu   sync.Mutex
	last time.Time
}

// lack describes a shortage of memory.
type lack struct {
	missing int64
	since   func(*conn, time.Time) time.Duration // how long a connection has stalled
	holds   func(*conn) int64                    // how much it holds
	cut     func(*conn)
}

// relieve disconnects stalled clients, longest first, until they have freed
// what is missing.
func (s *Server) relieve(r *relief, l lack) {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := time.Now()
	if now.Sub(r.last) < reliefPause {
		return
	}
	r.last = now
	type stalled struct {
		conn  *conn
		since time.Duration
	}
	var all []stalled
	for _, c := range s.snapshot() {
		if d := l.since(c, now); d >= stalledAfter && l.holds(c) > 0 {
			all = append(all, stalled{c, d})
		}
	}
	slices.SortFunc(all, func(a, b stalled) int { return cmp.Compare(b.since, a.since) })
	for _, a := range all {
		if l.missing <= 0 {
			return
		}
		l.missing -= l.holds(a.conn)
		s.o.Logger.Warn("disconnecting a stalled client to free memory", "remote", a.conn.nc.RemoteAddr(), "for", a.since)
		l.cut(a.conn)
	}
}

// takeIncoming takes bytes for a request from the budget. If necessary it
// disconnects clients that have started a request and do not continue.
func (c *conn) takeIncoming(h wire.Header, n int) bool {
	s := c.server
	for end := time.Now().Add(reliefMax); ; time.Sleep(reliefPause) {
		if s.bytes.TryTake(c.party, n, max(0, h.BodyBytes-n)) {
			return true
		}
		if time.Now().After(end) {
			return false
		}
		s.relieve(&s.reliefIn, lack{
			missing: int64(n),
			since:   (*conn).arriving,
			holds:   func(c *conn) int64 { return c.holds.Load() },
			cut:     func(c *conn) { go c.cutOff() },
		})
	}
}

// awaitOutgoing waits until there is memory for answers. If necessary it
// disconnects clients that do not take theirs.
func (s *Server) awaitOutgoing(ctx context.Context) error {
	for s.sending.over() {
		s.relieve(&s.reliefOut, lack{
			missing: s.sending.used.Load() - s.sending.max,
			since:   func(c *conn, now time.Time) time.Duration { return c.out.Stuck(now) },
			holds:   func(c *conn) int64 { return c.out.Held() },
			cut:     (*conn).close,
		})
		select {
		case <-time.After(reliefPause):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// workers runs jobs, each on a goroutine of its own. Goroutines that have
// finished wait for another job, because their stacks already have the size
// that a call needs.
type workers struct {
	ctx  context.Context // ends the waiting goroutines
	jobs chan job        // unbuffered: a job goes to a waiting goroutine, or to a new one
	idle atomic.Int32
}

// idleMax is the most goroutines that wait.
const idleMax = 512

func (w *workers) init(ctx context.Context) { w.ctx, w.jobs = ctx, make(chan job) }

func (w *workers) run(j job) {
	select {
	case w.jobs <- j:
	default:
		go w.work(j)
	}
}

func (w *workers) work(j job) {
	for {
		j.do()
		if w.idle.Add(1) > idleMax {
			w.idle.Add(-1)
			return
		}
		select {
		case j = <-w.jobs:
			w.idle.Add(-1)
		case <-w.ctx.Done():
			return
		}
	}
}
