// Package syserr recognises errors of the operating system. On Windows, most of Go's syscall.E*
// are invented numbers that no call returns.
package syserr

import (
	"errors"
	"runtime"
	"slices"
	"syscall"
)

// Kind is a failure, with its numbers. Windows' are those of winerror.h.
type Kind struct{ unix, windows numbers }

type numbers = []syscall.Errno

// The failures that Firn tells apart.
var (
	NoSpace    = Kind{numbers{syscall.ENOSPC, syscall.EDQUOT}, numbers{112, 39, 1295}} // DISK_FULL, HANDLE_DISK_FULL, DISK_QUOTA_EXCEEDED
	ReadOnly   = Kind{numbers{syscall.EROFS}, numbers{19}}                             // WRITE_PROTECT
	Unreadable = Kind{numbers{syscall.EIO}, numbers{23, 1117, 1392, 1393}}             // CRC, IO_DEVICE, FILE_CORRUPT, DISK_CORRUPT
	Locked     = Kind{numbers{syscall.EAGAIN, syscall.EACCES}, numbers{32, 33}}        // SHARING_VIOLATION, LOCK_VIOLATION. Only for the error of taking a lock.
	Refused    = Kind{numbers{syscall.ECONNREFUSED}, numbers{10061, 1225}}             // WSAECONNREFUSED, CONNECTION_REFUSED
	Reset      = Kind{numbers{syscall.ECONNRESET}, numbers{10054, 10053, 64}}          // WSAECONNRESET, WSAECONNABORTED, NETNAME_DELETED
	BrokenPipe = Kind{numbers{syscall.EPIPE}, numbers{109, 232}}                       // BROKEN_PIPE, NO_DATA
)

// Is reports whether err is, or wraps, a failure of a kind.
func Is(err error, kind Kind) bool { return isOn(runtime.GOOS, err, kind) }

func isOn(system string, err error, kind Kind) bool {
	matches := func(number syscall.Errno) bool { return errors.Is(err, number) }
	matchesOnWindows := system == "windows" && slices.ContainsFunc(kind.windows, matches)
	return matchesOnWindows || slices.ContainsFunc(kind.unix, matches)
}
