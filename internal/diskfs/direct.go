package diskfs

import (
	"errors"
	"io"
	"unsafe"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// BlockBytes is the unit of direct writes.
const BlockBytes = 4096

// DirectFile bypasses the page cache. A write is durable when it returns. Its
// offset, length and memory address must be multiples of BlockBytes. EINVAL means
// that the device or the file system does not take it.
type DirectFile interface {
	io.WriterAt
	io.Closer
}

// OpenDirect opens an existing file for direct writes, if fs has a method for that.
// It does not unwrap fs, because a wrapper must see every write.
func OpenDirect(fs vfs.FS, name string) (DirectFile, error) {
	if fs, ok := fs.(interface {
		OpenDirect(name string) (DirectFile, error)
	}); ok {
		return fs.OpenDirect(name)
	}
	return nil, errors.ErrUnsupported
}

// AlignedBuffer returns memory for direct writes.
func AlignedBuffer(bytes int) []byte {
	b := make([]byte, bytes+BlockBytes)
	skip := int(-uintptr(unsafe.Pointer(&b[0])) % BlockBytes)
	return b[skip : skip+bytes]
}
