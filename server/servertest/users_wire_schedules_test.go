//go:build integration

package servertest_test

import (
	"errors"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// scheduleOperations are the rows of the TCP protocol about schedules.
func scheduleOperations() []operation {
	set := func(key string) firn.Write {
		return firn.ScheduleIn(key, time.Hour, firn.To("order-1", firn.Any, firn.Draft{Type: "Put"}), firn.To("cart-1", firn.Any, firn.Draft{Type: "Put"}))
	}
	// A row works on a schedule of the boss. Not to find it counts as a refusal.
	row := func(name string, kind wire.Kind, do func(d *doing, key string) (found bool, err error)) operation {
		return operation{name: name, is: kinds(kind), role: firn.RoleWrite, of: onBatch, do: only(func(d *doing) error {
			key := d.group + "/"
			if _, err := d.boss.Append(d.ctx, set(key)); err != nil {
				d.t.Fatal(err)
			}
			found, err := do(d, key)
			if errors.Is(err, firn.ErrNotFound) || err == nil && !found {
				return firn.ErrForbidden
			}
			return err
		})}
	}
	change := func(name string, write func(key string) firn.Write) operation {
		return row(name, wire.KindAppend, func(d *doing, key string) (bool, error) {
			done, err := d.db.Append(d.ctx, write(key))
			return err == nil && done.Schedules[0].State != firn.ScheduleNone, err
		})
	}
	return []operation{
		change("set a schedule", func(key string) firn.Write { return set(key + "new") }),
		row("replace a schedule", wire.KindAppend, func(d *doing, key string) (replaced bool, err error) {
			before, _ := d.boss.Schedule(d.ctx, key)
			_, err = d.db.Append(d.ctx, firn.ScheduleIn(key, time.Hour, firn.To("order-1", firn.Any, firn.Draft{Type: "Put"})))
			_, gone := d.boss.Schedule(d.ctx, before.ID.String())
			return errors.Is(gone, firn.ErrNotFound), err
		}),
		change("move a schedule", func(key string) firn.Write { return firn.RescheduleIn(key, 2*time.Hour) }),
		change("cancel a schedule", firn.CancelSchedule),
		row("show a schedule", wire.KindSchedule, func(d *doing, key string) (bool, error) {
			_, err := d.db.Schedule(d.ctx, key)
			return true, err
		}),
		row("list schedules", wire.KindSchedules, func(d *doing, key string) (bool, error) {
			for _, err := range d.db.Schedules(d.ctx, firn.ScheduleQuery{Prefix: key}) {
				return true, err
			}
			return false, nil
		}),
		row("cancel schedules by prefix", wire.KindCancelSchedules, func(d *doing, key string) (bool, error) {
			n, err := d.db.CancelSchedules(d.ctx, key)
			return n > 0, err
		}),
		{name: "pause schedules", is: kinds(wire.KindPauseSchedules), role: firn.RoleAdmin, right: firn.RightOperate, do: only(func(d *doing) error {
			return d.db.PauseSchedules(d.ctx)
		})},
		{name: "resume schedules", is: kinds(wire.KindResumeSchedules), role: firn.RoleAdmin, right: firn.RightOperate, do: only(func(d *doing) error {
			return d.db.ResumeSchedules(d.ctx)
		})},
		{name: "read the test clock", is: kinds(wire.KindClock), role: firn.RoleRead, do: only(func(d *doing) error {
			_, err := d.db.Clock(d.ctx)
			return err
		})},
		{name: "advance the test clock", is: kinds(wire.KindAdvanceClock), role: firn.RoleAdmin, right: firn.RightOperate, do: only(func(d *doing) error {
			_, err := d.db.AdvanceClock(d.ctx, firn.Advance{})
			return err
		})},
		{name: "status of schedules", is: kinds(wire.KindScheduleStatus), role: firn.RoleRead, do: only(func(d *doing) error {
			_, err := d.db.ScheduleStatus(d.ctx)
			return err
		})},
	}
}
