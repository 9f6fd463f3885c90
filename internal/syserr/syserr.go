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
type Kind struct{ unix, windows []syscall.Errno }

// The failures that Firn tells apart.
var (
	// DISK_FULL, HANDLE_DISK_FULL, DISK_QUOTA_EXCEEDED
	NoSpace = Kind{[]syscall.Errno{syscall.ENOSPC, syscall.EDQUOT}, []syscall.Errno{112, 39, 1295}}
	// WRITE_PROTECT
	ReadOnly = Kind{[]syscall.Errno{syscall.EROFS}, []syscall.Errno{19}}
	// CRC, IO_DEVICE, FILE_CORRUPT, DISK_CORRUPT
	Unreadable = Kind{[]syscall.Errno{syscall.EIO}, []syscall.Errno{23, 1117, 1392, 1393}}
	// SHARING_VIOLATION, LOCK_VIOLATION. Only for the error of taking a lock.
	Locked = Kind{[]syscall.Errno{syscall.EAGAIN, syscall.EACCES}, []syscall.Errno{32, 33}}
	// WSAECONNREFUSED, CONNECTION_REFUSED
	Refused = Kind{[]syscall.Errno{syscall.ECONNREFUSED}, []syscall.Errno{10061, 1225}}
	// WSAECONNRESET, WSAECONNABORTED, NETNAME_DELETED
	Reset = Kind{[]syscall.Errno{syscall.ECONNRESET}, []syscall.Errno{10054, 10053, 64}}
	// BROKEN_PIPE, NO_DATA
	BrokenPipe = Kind{[]syscall.Errno{syscall.EPIPE}, []syscall.Errno{109, 232}}
)

// Is reports whether err is, or wraps, a failure of a kind.
func Is(err error, kind Kind) bool { return isOn(runtime.GOOS, err, kind) }

func isOn(system string, err error, kind Kind) bool {
	numbers := kind.unix
	if system == "windows" {
		numbers = slices.Concat(numbers, kind.windows)
	}
	return slices.ContainsFunc(numbers, func(number syscall.Errno) bool { return errors.Is(err, number) })
}
