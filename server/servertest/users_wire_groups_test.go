//go:build integration

package servertest_test

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// groupOperations are the rows of the TCP protocol about consumer groups.
func groupOperations() []operation {
	return []operation{
		{name: "create a group", right: firn.RightConsume, is: kinds(wire.KindCreateGroup), role: firn.RoleWrite, of: onCategory, do: only(func(d *doing) error {
			_, err := d.db.CreateGroup(d.ctx, firn.Group{Name: d.group, Category: "order"})
			return err
		})},
		{name: "create a group of all", right: firn.RightConsume, is: kinds(wire.KindCreateGroup), role: firn.RoleWrite, of: onWhole, do: only(func(d *doing) error {
			_, err := d.db.CreateGroup(d.ctx, firn.Group{Name: d.group, All: true})
			return err
		})},
		{name: "create a group of a stream", right: firn.RightConsume, is: kinds(wire.KindCreateGroup), role: firn.RoleWrite, of: onStream, do: only(func(d *doing) error {
			_, err := d.db.CreateGroup(d.ctx, firn.Group{Name: d.group, Stream: "order-1"})
			return err
		})},
		{name: "update a group", is: kinds(wire.KindUpdateGroup), role: firn.RoleWrite, of: onGroup, do: only(func(d *doing) error {
			_, err := d.db.UpdateGroup(d.ctx, firn.Group{Name: d.group, Category: "order", MaxAttempts: 3})
			return err
		})},
		{name: "change the filter of a group", is: kinds(wire.KindUpdateGroupFilter), role: firn.RoleWrite, of: onGroup, do: only(func(d *doing) error {
			_, err := d.db.UpdateGroupFilter(d.ctx, firn.Group{Name: d.group, Category: "order", Types: []string{"Put"}})
			return err
		})},
		{name: "resume a group", is: kinds(wire.KindPauseGroup), role: firn.RoleWrite, of: onGroup, do: only(func(d *doing) error {
			_, err := d.db.ResumeGroup(d.ctx, d.group)
			return err
		})},
		{name: "delete a group", is: kinds(wire.KindDeleteGroup), role: firn.RoleWrite, of: onGroup, do: only(func(d *doing) error {
			_, err := d.db.DeleteGroup(d.ctx, d.group)
			return err
		})},
		{name: "groups", is: kinds(wire.KindGroups), role: firn.RoleRead, do: only(func(d *doing) error { _, err := d.db.Groups(d.ctx); return err })},
		{name: "group", is: kinds(wire.KindGroup), role: firn.RoleRead, of: onGroup, do: only(func(d *doing) error {
			_, err := d.db.GroupInfo(d.ctx, d.group)
			return err
		})},
		{name: "consume and settle", is: kinds(wire.KindConsume, wire.KindSettle), role: firn.RoleWrite, of: onGroup, do: func(d *doing) (seen []string, err error) {
			u, err := d.db.Consume(d.ctx, d.group, 1)
			if err != nil {
				return nil, err
			}
			defer u.Close()
			for delivery, err := range u.Deliveries(d.ctx) {
				if err != nil {
					return seen, err
				}
				return []string{delivery.Event.Stream}, u.Settle(d.ctx, firn.Settlement{Token: delivery.Token, Outcome: firn.Ack})
			}
			return seen, nil
		}},
		{name: "unsettled", is: kinds(wire.KindUnsettled), role: firn.RoleRead, of: onGroup, do: only(func(d *doing) error {
			_, err := d.db.Unsettled(d.ctx, d.group)
			return err
		})},
		{name: "parked", is: kinds(wire.KindParked), role: firn.RoleRead, of: onGroup, do: only(func(d *doing) error {
			for _, err := range d.db.Parked(d.ctx, d.group) {
				return err
			}
			return nil
		})},
		{name: "replay", is: kinds(wire.KindUnpark), role: firn.RoleWrite, of: onGroup, do: only(func(d *doing) error {
			_, err := d.db.Replay(d.ctx, d.group, firn.ParkedSelection{All: true})
			return err
		})},
		{name: "drop", is: kinds(wire.KindUnpark), role: firn.RoleWrite, of: onGroup, do: only(func(d *doing) error {
			_, err := d.db.Drop(d.ctx, d.group, firn.ParkedSelection{All: true})
			return err
		})},
		{name: "redeliver", is: kinds(wire.KindRedeliver), role: firn.RoleWrite, of: onGroup, do: only(func(d *doing) error {
			_, err := d.db.Redeliver(d.ctx, d.group, firn.Redelivery{From: firn.StartPoint(), DryRun: true})
			return err
		})},
		{name: "outstanding", is: kinds(wire.KindOutstanding), role: firn.RoleRead, of: onStream, do: only(func(d *doing) error {
			_, err := d.db.Outstanding(d.ctx, firn.OutstandingQuery{Stream: "order-1"})
			return err
		})},
		{name: "rewind", is: kinds(wire.KindRewind), role: firn.RoleWrite, of: onGroup, do: only(func(d *doing) error {
			_, err := d.db.Rewind(d.ctx, d.group, firn.StartPoint(), true)
			return err
		})},
		{name: "wait until idle", is: kinds(wire.KindWaitIdle), role: firn.RoleRead, of: onGroup, do: only(func(d *doing) error {
			_, err := d.db.WaitUntilIdle(d.ctx, 0, d.group)
			return err
		})},
		{name: "wait for a group", is: kinds(wire.KindWaitGroup), role: firn.RoleRead, of: onGroup, do: only(func(d *doing) error {
			_, err := d.db.WaitGroup(d.ctx, d.group, 0)
			return err
		})},
	}
}
