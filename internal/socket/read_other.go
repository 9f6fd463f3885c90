//go:build !unix

package socket

import (
	"io"
	"net"
)

// NewReader returns conn on this system.
func NewReader(conn net.Conn) io.Reader { return conn }
