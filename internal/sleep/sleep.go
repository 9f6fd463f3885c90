// Package sleep has the ways to pause: for a time, after failures, to keep a rate, and to leave
// the machine to others. The Go client imports it, so it imports only the standard library.
package sleep

import (
	"context"
	"time"
)

// For returns once so much time has passed, or with the context's cause.
func For(ctx context.Context, d time.Duration) error {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
