//go:build !linux && !darwin

package replication

import "time"

// asleep has nothing to add on Windows. There Go's monotonic clock is the interrupt time, which
// includes sleep and hibernation.
func asleep() time.Duration { return 0 }
