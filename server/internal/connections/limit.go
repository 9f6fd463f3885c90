package connections

import (
	"container/list"
	"net"
	"sync"
	"time"

	"github.com/firndb/firn"
)

// Beyond its limit a node still accepts a few connections, so that it can say why it refuses
// them, and so that health checks get through. These excess connections are short-lived, and
// the oldest gives way to a new one, so idle ones cannot keep a health check out.
const (
	excessLifeMin = 100 * time.Millisecond // enough to be refused
	excessLifeMax = 10 * time.Second
)

// limit counts the connections of callers on all doors together.
type limit struct {
	most, excessMost int // 0: no limit
	refusal          *firn.Error
	reached          func()

	mu       sync.Mutex
	admitted int
	excess   list.List // of *conn, the oldest first
}

// Limit sets how many connections callers may have, and how many more are accepted to be
// refused. reached is called for each of those. Limit must be called before Listener.
func (r *Registry) Limit(node string, most, excess int, reached func()) {
	r.limit.most, r.limit.excessMost, r.limit.reached = most, excess, reached
	r.limit.refusal = firn.Errorf(firn.ErrBusy, "node %s has %d connections, the most that its open file limit allows; close idle connections, raise the limit (ulimit -n, LimitNOFILE), or use another node. If it is the leader, firn cluster transfer still works", node, most)
}

// Admitted returns the number of callers' connections, and whether that is the limit.
func (r *Registry) Admitted() (count int, full bool) {
	l := &r.limit
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.admitted, l.most > 0 && l.admitted >= l.most
}

// take counts a new connection. It may wait for a moment until there is room for it.
func (l *limit) take(c *conn) {
	for {
		oldest := l.tryTake(c)
		if oldest == nil {
			break
		}
		if time.Since(oldest.since) < excessLifeMin {
			time.Sleep(excessLifeMin / 20)
		} else {
			oldest.Close()
		}
	}
	if c.refusal != nil {
		l.reached()
	}
}

// tryTake returns the oldest excess connection if there is no room.
func (l *limit) tryTake(c *conn) (oldest *conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case l.most == 0 || l.admitted < l.most:
		l.admitted++
		c.release = func() { l.admitted-- }
	case l.excess.Len() < l.excessMost:
		c.refusal, c.since = l.refusal, time.Now()
		place, expiry := l.excess.PushBack(c), time.AfterFunc(excessLifeMax, func() { c.Close() })
		c.release = func() {
			l.excess.Remove(place)
			expiry.Stop()
		}
	default:
		return l.excess.Front().Value.(*conn)
	}
	return nil
}

// giveBack may be called again for the same connection.
func (l *limit) giveBack(c *conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if c.release != nil {
		c.release()
		c.release = nil
	}
}

// Refusal returns an ErrBusy if a connection is beyond the limit. A door answers nothing on it
// but health checks and the status. The connection may be wrapped, as by TLS.
func Refusal(nc net.Conn) error {
	for {
		switch c := nc.(type) {
		case *conn:
			return c.refusal
		case tcpConn:
			return c.tracked.refusal
		case interface{ NetConn() net.Conn }:
			nc = c.NetConn()
		default:
			return nil
		}
	}
}
