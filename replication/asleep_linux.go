package replication

import "golang.org/x/sys/unix"

// See clock_gettime(2). The first is Go's monotonic clock.
const clockAwake, clockWithSleep = unix.CLOCK_MONOTONIC, unix.CLOCK_BOOTTIME
