package replication

import "golang.org/x/sys/unix"

// See clock_gettime(3). The first is mach_absolute_time, which is Go's monotonic clock.
const clockAwake, clockWithSleep = unix.CLOCK_UPTIME_RAW, unix.CLOCK_MONOTONIC_RAW
