//go:build unix

package socket

import (
	"io"
	"net"
	"syscall"
)

// TryWrite writes as much of b as w takes at once, and returns how much that was. It
// writes nothing unless w is a plain TCP connection. The next ordinary write reports
// a broken connection. No other write may be running.
func TryWrite(w io.Writer, b []byte) (n int) {
	conn, ok := w.(*net.TCPConn)
	if !ok {
		return 0
	}
	if raw, err := conn.SyscallConn(); err == nil {
		_ = raw.Write(func(fd uintptr) bool {
			n, _ = syscall.Write(int(fd), b)
			return true
		})
	}
	return max(n, 0)
}
