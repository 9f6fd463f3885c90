//go:build unix

package openfiles

import "syscall"

// Limit returns how many files and connections the process may have open. Go has raised the
// soft limit to the hard one at the start.
func Limit() int {
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return limitUnknown
	}
	return int(min(limit.Cur, unlimited))
}

// limitUnknown is the most common limit.
const limitUnknown = 1024
