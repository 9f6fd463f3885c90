//go:build !race

package socket

import (
	"syscall"
	"unsafe"
)

// An ordinary system call wakes the runtime's monitor thread if the process was idle, in case
// the call blocks. A caller that waits for each answer is idle before every call, and that
// thread took about a fifth of its processor time. Go's sockets never block, so these calls do not
// tell the runtime. The race detector must see them, and gets the ordinary ones.

func read(fd uintptr, b []byte) (int, error)  { return call(syscall.SYS_READ, fd, b) }
func write(fd uintptr, b []byte) (int, error) { return call(syscall.SYS_WRITE, fd, b) }

func call(trap, fd uintptr, b []byte) (int, error) {
	n, _, errno := syscall.RawSyscall(trap, fd, uintptr(unsafe.Pointer(unsafe.SliceData(b))), uintptr(len(b)))
	if errno != 0 {
		return -1, errno
	}
	return int(n), nil
}
