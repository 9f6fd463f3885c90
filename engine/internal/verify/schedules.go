package verify

import (
	"context"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/schedules"
)

// schedules checks the keys of schedules (17).
func (v *verifier) schedules(ctx context.Context) error {
	report := func(key []byte, err error) error {
		if errors.Is(err, firn.ErrDamaged) {
			return v.fault(17, key, "", 0, "%v", err)
		}
		return v.unreadable(key, err)
	}
	return schedules.Read(v.db, func(r *schedules.Reader) error {
		c := schedules.Checker{Reader: r, Head: v.state.Progress.Head, Scavenged: len(v.state.Scavenges) > 0}
		all, faults := []byte{keys.PrefixSchedule}, len(v.report.Faults)
		err := v.each(ctx, all, keys.PrefixEnd(all), func(key, value []byte) error { return report(key, c.Check(key, value)) })
		if err != nil || len(v.report.Faults) > faults {
			return err
		}
		return report(all, c.Finish())
	})
}
