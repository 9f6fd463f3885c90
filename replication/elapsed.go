package replication

import (
	"sync"
	"time"
)

// elapsed returns a clock that measures time and that nobody can set. Go's monotonic
// clock stands still on some systems while the machine sleeps, so that time is added.
//
// Every append reads this clock, and asleep costs two system calls. So its result is
// reused while the wall clock, which a sleep advances, has hardly moved.
func elapsed(asleep func() time.Duration) func() time.Duration {
	const reuse = 10 * time.Millisecond
	begun, before := time.Now(), asleep()
	var mu sync.Mutex
	var asked int64 // wall clock, in nanoseconds
	var slept time.Duration
	return func() time.Duration {
		mu.Lock()
		defer mu.Unlock()
		now := time.Now()
		if time.Duration(now.UnixNano()-asked).Abs() > reuse {
			asked, slept = now.UnixNano(), asleep()-before
		}
		return now.Sub(begun) + slept
	}
}
