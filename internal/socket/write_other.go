//go:build !unix

package socket

import "io"

// Writer writes nothing on this system.
type Writer struct{}

// NewWriter returns a Writer.
func NewWriter(io.Writer) *Writer { return nil }

// TryWrite returns 0.
func (*Writer) TryWrite([]byte) int { return 0 }
