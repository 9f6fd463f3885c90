//go:build unix

package socket

import (
	"io"
	"net"
	"os"
	"syscall"
)

type reader struct {
	conn net.Conn
	raw  syscall.RawConn
	call func(fd uintptr) bool
	b    []byte // the argument of call
	n    int    // its results
	err  error
}

// NewReader returns a reader for one goroutine at a time. It behaves like conn, also with
// deadlines and when conn is closed.
func NewReader(conn net.Conn) io.Reader {
	r := &reader{conn: conn, raw: rawConn(conn)}
	if r.raw == nil {
		return conn
	}
	r.call = func(fd uintptr) bool {
		r.n, r.err = read(fd, r.b)
		return r.err != syscall.EAGAIN
	}
	return r
}

func (r *reader) Read(b []byte) (int, error) {
	if len(b) == 0 || len(b) > shortBytes {
		return r.conn.Read(b)
	}
	r.b = b
	ended := r.raw.Read(r.call)
	r.b = nil
	switch {
	case ended != nil || r.err == syscall.EINTR:
		return r.conn.Read(b) // reports a deadline or a closed connection in the usual words
	case r.err != nil:
		return 0, &net.OpError{Op: "read", Net: "tcp", Source: r.conn.LocalAddr(), Addr: r.conn.RemoteAddr(), Err: os.NewSyscallError("read", r.err)}
	case r.n == 0:
		return 0, io.EOF
	}
	return r.n, nil
}
