package peer

import (
	"errors"
	"net"
	"sync"
	"time"
)

// outgoing is a dialled connection for Raft or for entries. It sends one request at a
// time. Its user sets a deadline for each, which is enough to notice a dead node, but
// not to send a large request over a slow link. So progress postpones the deadline.
//
// Only the receiver can see progress: a write returns once its bytes are in a buffer,
// and buffers hold megabytes. So the receiver sends notes until it has the request.
type outgoing struct {
	net.Conn
	stallMax time.Duration
	closed   func()
	once     sync.Once

	// Used only by the goroutine that sends the current request.
	sent   int           // bytes of the request; 0 once its answer has begun
	early  chan received // not nil while another goroutine reads the notes
	unread []byte        // the start of the answer, read along with the notes

	mu       sync.Mutex
	deadline time.Time     // zero: none
	allowed  time.Duration // how far away the deadline was when it was set
}

type received struct {
	bytes []byte
	err   error
}

func (c *outgoing) SetDeadline(t time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.deadline, c.allowed = t, time.Until(t)
	return c.Conn.SetDeadline(t)
}

// Write writes p in pieces. The deadline of an image may be hours away, so each piece
// must also leave within stallMax, unless a note arrives.
func (c *outgoing) Write(p []byte) (int, error) {
	c.sent += len(p)
	if c.sent > stallBytes && c.early == nil { // the write may block
		early := make(chan received, 1)
		c.early = early
		go func() { early <- c.skipNotes() }()
	}
	return writeInPieces(c.Conn, p, c.limitWrite)
}

func (c *outgoing) limitWrite() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	limit := time.Now().Add(c.stallMax)
	if !c.deadline.IsZero() && c.deadline.Before(limit) {
		limit = c.deadline
	}
	return c.Conn.SetWriteDeadline(limit)
}

// Read reads the answer, without the notes before it.
func (c *outgoing) Read(p []byte) (int, error) {
	if c.sent > 0 {
		var first received
		if c.early != nil {
			first = <-c.early
		} else {
			first = c.skipNotes()
		}
		if first.err != nil {
			return 0, first.err
		}
		c.unread = first.bytes
	}
	c.sent, c.early = 0, nil
	if len(c.unread) == 0 {
		return c.Conn.Read(p)
	}
	n := copy(p, c.unread)
	c.unread = c.unread[n:]
	return n, nil
}

// skipNotes reads until the answer begins, and returns its first bytes.
func (c *outgoing) skipNotes() received {
	buffer := make([]byte, 128)
	for {
		n, err := c.Conn.Read(buffer)
		for i, b := range buffer[:n] {
			if b != progressNote {
				return received{bytes: buffer[i:n]}
			}
		}
		if err == nil {
			err = c.postpone()
		}
		if err != nil {
			return received{err: err}
		}
	}
}

// postpone starts the time limits again, after a note.
func (c *outgoing) postpone() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	now := time.Now()
	if !c.deadline.IsZero() {
		c.deadline = now.Add(max(c.allowed, c.stallMax))
	}
	return errors.Join(c.Conn.SetReadDeadline(c.deadline), c.Conn.SetWriteDeadline(now.Add(c.stallMax)))
}

func (c *outgoing) Close() error {
	c.once.Do(func() { c.closed() })
	return c.Conn.Close()
}
