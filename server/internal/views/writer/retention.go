package writer

import (
	"time"

	"github.com/firndb/firn/engine"
)

const (
	expiryPauseMax = time.Minute
	expiredAtOnce  = 8192
)

// expiryIsDue reports whether the build should look for expired versions.
func (b *build) expiryIsDue(s engine.Sight) bool {
	return b.Retention > 0 && b.Horizon < s.Head() && s.Now().Sub(b.expiredAt).Abs() >= min(expiryPauseMax, b.Retention)
}

// expire removes some of the expired versions.
func (b *build) expire(s engine.Sight) error {
	horizon, err := b.HorizonAt(b.engine, s.Now())
	if horizon = min(horizon, s.Head()); err == nil && horizon > b.Horizon {
		b.Horizon, err = b.past.Expire(horizon, expiredAtOnce)
	}
	if err != nil {
		return err
	}
	if b.Horizon >= horizon {
		b.expiredAt = s.Now()
	}
	return b.past.Flush()
}
