package peer

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"time"
)

// stallBytes is the number of bytes that must arrive or leave within StallMax.
const stallBytes = 64 << 10

// A receiver sends progressNote every noteEvery while a request arrives; see outgoing.
// No answer begins with this byte: msgpack does not use it, and frames begin with 1.
const (
	progressNote = 0xc1
	noteEvery    = 250 * time.Millisecond
)

// incoming is an accepted connection of Raft. It receives requests and sends
// one answer for each.
//
// Between an answer and the first byte of the next request the connection is
// idle. Because Raft pools connections, that may take any time. During a
// request, the total time of waiting for each 64 KiB must not exceed StallMax.
// Time in which Raft does not read, for example because its own disk is slow,
// does not count. When the limit is reached, the connection is closed and all
// further reads fail, because Raft tries again to read the rest of an
// interrupted snapshot.
type incoming struct {
	net.Conn
	stallMax time.Duration
	closed   func()
	once     sync.Once

	// Used only by the goroutine that reads the current request. Raft passes a
	// request between goroutines over channels (from the connection's goroutine to
	// the main goroutine for a snapshot, and back), so no lock is needed.
	resting bool
	left    time.Duration // remaining waiting time
	bytes   int           // number read since left was last reset
	noteDue time.Time
	broken  error
}

func (c *incoming) Read(p []byte) (int, error) {
	if c.broken != nil {
		return 0, c.broken
	}
	if c.resting {
		if err := c.Conn.SetReadDeadline(time.Time{}); err != nil {
			return 0, err
		}
		n, err := c.Conn.Read(p)
		if n > 0 {
			c.resting, c.left, c.bytes = false, c.stallMax, n
			c.noteDue = time.Now().Add(noteEvery)
		}
		return n, err
	}
	start := time.Now()
	if !start.Before(c.noteDue) { // the previous Read has brought bytes
		c.noteDue = start.Add(noteEvery)
		if _, err := writeSteadily(c.Conn, []byte{progressNote}, c.stallMax); err != nil {
			return 0, err
		}
	}
	if err := c.Conn.SetReadDeadline(start.Add(c.left)); err != nil {
		return 0, err
	}
	n, err := c.Conn.Read(p)
	c.left -= time.Since(start)
	if c.bytes += n; c.bytes >= stallBytes {
		c.left, c.bytes = c.stallMax, 0
	}
	if errors.Is(err, os.ErrDeadlineExceeded) || (err == nil && c.left <= 0) {
		c.broken = fmt.Errorf("the request from %s stalled: less than %d KiB within %v; the connection is closed", c.RemoteAddr(), stallBytes>>10, c.stallMax)
		_ = c.Close()
		return n, c.broken
	}
	return n, err
}

func (c *incoming) Write(p []byte) (int, error) {
	c.resting = true
	return writeSteadily(c.Conn, p, c.stallMax)
}

func (c *incoming) Close() error {
	c.once.Do(func() { c.closed() })
	return c.Conn.Close()
}

// watchedReader calls progress after each 64 KiB.
type watchedReader struct {
	io.Reader
	progress func()
	bytes    int
}

func (r *watchedReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	if r.bytes += n; r.bytes >= stallBytes {
		r.bytes %= stallBytes
		r.progress()
	}
	return n, err
}

// writeSteadily writes p in pieces, each within stallMax.
func writeSteadily(conn net.Conn, p []byte, stallMax time.Duration) (int, error) {
	return writeInPieces(conn, p, func() error { return conn.SetWriteDeadline(time.Now().Add(stallMax)) })
}

// writeInPieces calls setDeadline before each piece.
func writeInPieces(conn net.Conn, p []byte, setDeadline func() error) (int, error) {
	written := 0
	for {
		if err := setDeadline(); err != nil {
			return written, err
		}
		n, err := conn.Write(p[written:min(len(p), written+stallBytes)])
		written += n
		if err != nil || written == len(p) {
			return written, err
		}
	}
}
