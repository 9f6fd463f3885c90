//go:build linux || darwin

package replication

import (
	"time"

	"golang.org/x/sys/unix"
)

// asleep returns for how long the machine has slept since it was booted.
func asleep() time.Duration {
	var awake, all unix.Timespec
	if unix.ClockGettime(clockAwake, &awake) != nil || unix.ClockGettime(clockWithSleep, &all) != nil {
		return 0 // these clocks exist in every version of the system that Go supports
	}
	return time.Duration(all.Nano() - awake.Nano())
}
