//go:build integration

package servertest_test

import (
	"errors"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

const ordersView = "view: orders\ncategory: order\n\"on\": {\"*\": merge}\ncolumns: {n: integer}\n"

// withOrders does an operation once the view orders answers queries.
func withOrders(do func(d *doing) error) func(*doing) ([]string, error) {
	return only(func(d *doing) error {
		_, err := d.boss.Define(d.ctx, firn.ViewDefinition, "orders", []byte(ordersView), firn.None)
		for ; err == nil || errors.Is(err, firn.ErrAlreadyExists) || errors.Is(err, firn.ErrUnavailable); time.Sleep(time.Millisecond) {
			if _, err = d.boss.SQL(d.ctx, firn.SQLQuery{SQL: "SELECT count(*) FROM orders"}); err == nil {
				return do(d)
			}
		}
		d.t.Fatal(err)
		return nil
	})
}

// viewOperations are the rows of views. The view follows the category order, and those who may
// read order-1 may read all of it.
func viewOperations() []operation {
	querying := func(statement string) func(*doing) ([]string, error) {
		return withOrders(func(d *doing) error { _, err := d.db.SQL(d.ctx, firn.SQLQuery{SQL: statement}); return err })
	}
	return []operation{
		{name: "query a view", is: kinds(wire.KindSQL), role: firn.RoleRead, of: onStream, do: querying("SELECT count(*) FROM orders")},
		{name: "query a view's history", is: kinds(wire.KindSQL), role: firn.RoleRead, of: onStream, do: querying("SELECT * FROM orders_history")},
		{name: "query events", is: kinds(wire.KindSQL), role: firn.RoleRead, of: onVisible, do: func(d *doing) (seen []string, err error) {
			result, err := d.db.SQL(d.ctx, firn.SQLQuery{SQL: "SELECT DISTINCT stream FROM events"})
			for _, row := range result.Rows {
				seen = append(seen, row[0].(string))
			}
			return seen, err
		}},
		{name: "watch a view", is: kinds(wire.KindWatchSQL), role: firn.RoleRead, of: onStream, do: withOrders(func(d *doing) (err error) {
			for _, err = range d.db.WatchSQL(d.ctx, firn.SQLQuery{SQL: "SELECT n FROM orders"}) {
				break
			}
			return err
		})},
		{name: "list views", is: kinds(wire.KindViews), role: firn.RoleRead, of: onStream, do: withOrders(func(d *doing) error {
			all, err := d.db.Views(d.ctx, firn.Consistency{})
			if err == nil && len(all) == 0 { // not to find it counts as a refusal
				return firn.ErrForbidden
			}
			return err
		})},
		{name: "list a view's failures", is: kinds(wire.KindViewFailures), role: firn.RoleRead, of: onStream, do: withOrders(func(d *doing) error {
			_, err := d.db.ViewFailures(d.ctx, firn.ViewFailureQuery{View: "orders"})
			return err
		})},
		{name: "follow a view", is: kinds(wire.KindViewFeed), role: firn.RoleRead, of: onStream, do: withOrders(func(d *doing) (err error) {
			for _, err = range d.db.FollowView(d.ctx, "orders", "") {
				break
			}
			return err
		})},
		{name: "suggest a view", is: kinds(wire.KindSuggestView), role: firn.RoleRead, of: onStream, do: only(func(d *doing) error {
			_, err := d.db.SuggestView(d.ctx, "order")
			return err
		})},
		{name: "check types", is: kinds(wire.KindCheckTypes), role: firn.RoleRead, of: onStream, do: only(func(d *doing) error {
			_, err := d.db.MisspeltTypes(d.ctx, "order", []string{"Paidd"})
			return err
		})},
		{name: "check a view", is: kinds(wire.KindCheckView), role: firn.RoleAdmin, do: only(func(d *doing) error {
			_, err := d.db.CheckView(d.ctx, []byte(ordersView))
			return err
		})},
		{name: "define a view", is: kinds(wire.KindDefine), role: firn.RoleAdmin, do: only(func(d *doing) error {
			_, err := d.db.Define(d.ctx, firn.ViewDefinition, "orders", []byte(ordersView), firn.Any)
			return err
		})},
		{name: "rebuild a view", is: kinds(wire.KindRebuildView), role: firn.RoleAdmin, do: withOrders(func(d *doing) error {
			_, err := d.db.RebuildView(d.ctx, "orders")
			return err
		})},
	}
}
