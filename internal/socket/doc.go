// Package socket reads from and writes to a TCP connection without waking other threads.
// It bypasses the methods of a connection that exposes its socket through [syscall.Conn].
package socket
