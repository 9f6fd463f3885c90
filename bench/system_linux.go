package bench

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// allocate reserves the file's blocks. A filesystem that cannot do so gets them
// when the file is written over.
func allocate(f *os.File, size int64) error {
	err := retryInterrupted(func() error { return unix.Fallocate(int(f.Fd()), 0, 0, size) })
	if errors.Is(err, unix.EOPNOTSUPP) {
		return nil
	}
	return err
}

// datasync syncs the file's data, and of its metadata only what reading the
// data back needs.
func datasync(f *os.File) error {
	return retryInterrupted(func() error { return unix.Fdatasync(int(f.Fd())) })
}

// InMemory reports whether the directory is on a filesystem that is not on a
// disk at all, so that durable figures mean nothing there.
func InMemory(dir string) bool {
	var info unix.Statfs_t
	if err := unix.Statfs(dir, &info); err != nil {
		return false
	}
	return info.Type == unix.TMPFS_MAGIC || info.Type == unix.RAMFS_MAGIC
}

// retryInterrupted calls again after a signal, as package os does for its own
// calls.
func retryInterrupted(call func() error) error {
	for {
		if err := call(); !errors.Is(err, unix.EINTR) {
			return err
		}
	}
}

// describe names the kernel and the processor.
func describe() (kernel, cpu string) {
	var u unix.Utsname
	if err := unix.Uname(&u); err != nil {
		return "", ""
	}
	kernel = unix.ByteSliceToString(u.Sysname[:]) + " " + unix.ByteSliceToString(u.Release[:]) + " " + unix.ByteSliceToString(u.Machine[:])
	text, err := os.ReadFile("/proc/cpuinfo")
	if err != nil {
		return kernel, ""
	}
	for line := range strings.Lines(string(text)) {
		if name, value, _ := strings.Cut(line, ":"); strings.TrimSpace(name) == "model name" {
			return kernel, strings.TrimSpace(value)
		}
	}
	return kernel, ""
}

// evictFromPageCache syncs first, because posix_fadvise(2) leaves dirty pages in the cache.
func evictFromPageCache(f *os.File) error {
	if err := f.Sync(); err != nil {
		return err
	}
	return unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED)
}

// The fields of proc_pid_stat(5), counted from the one after the program's name.
const (
	statChildrenUser, statChildrenSystem = 13, 14 // of those that have ended
	statResidentPages                    = 21

	statTick = 10 * time.Millisecond
)

// processUsage includes the time of all descendants, living or not. It is zero for a process that
// has just ended.
func processUsage(pid int) (u Usage) {
	var own unix.Timespec
	clock := int32(^pid<<3 | 2) // what clock_getcpuclockid(3) returns
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil || unix.ClockGettime(clock, &own) != nil {
		return u
	}
	number := func(text string) int {
		n, _ := strconv.Atoi(text) // the kernel has printed it
		return n
	}
	fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
	u.CPU = time.Duration(own.Nano()) + statTick*time.Duration(number(fields[statChildrenUser])+number(fields[statChildrenSystem]))
	u.Memory = uint64(number(fields[statResidentPages]) * os.Getpagesize())
	children, _ := os.ReadFile(fmt.Sprintf("/proc/%d/task/%[1]d/children", pid)) // none, if it has ended
	for child := range strings.FieldsSeq(string(children)) {
		u.CPU += processUsage(number(child)).CPU
	}
	return u
}
