//go:build !unix

package socket

import "io"

// TryWrite writes nothing on this system.
func TryWrite(io.Writer, []byte) int { return 0 }
