//go:build unix

package socket

import (
	"io"
	"net"
	"syscall"
)

// Writer writes without waiting, for one goroutine at a time.
type Writer struct {
	raw  syscall.RawConn // nil: it writes nothing
	call func(fd uintptr) bool
	b    []byte // the argument of call
	n    int    // its result
}

// NewWriter returns a Writer for w. It writes nothing unless w exposes its socket.
func NewWriter(w io.Writer) *Writer {
	s := &Writer{raw: rawConn(w)}
	s.call = func(fd uintptr) bool {
		s.n, _ = write(fd, s.b)
		return true
	}
	return s
}

// TryWrite writes as much of b as the connection takes at once, and returns how much that
// was. The next ordinary write reports a broken connection. No other write may be running.
func (s *Writer) TryWrite(b []byte) int {
	if s.raw == nil {
		return 0
	}
	s.b, s.n = b, 0
	_ = s.raw.Write(s.call)
	s.b = nil
	return max(s.n, 0)
}

type exposed interface {
	net.Conn
	syscall.Conn
}

// rawConn returns nil unless v is a connection that exposes its socket. One with TLS does not.
func rawConn(v any) syscall.RawConn {
	if conn, ok := v.(exposed); ok {
		if raw, err := conn.SyscallConn(); err == nil {
			return raw
		}
	}
	return nil
}
