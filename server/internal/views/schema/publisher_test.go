//go:build integration

package schema

import (
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/views/definition"
)

func TestNotifyIgnoresOtherViews(t *testing.T) {
	p, changed := NewPublisher(nil), make(chan struct{}, 1)
	layout := &Layout{Plan: &definition.Plan{}}
	signals := func(definedAt firn.Position, carts, orders uint64) bool {
		p.Publish(&Catalog{DefinedAt: definedAt, Views: []View{
			{Name: "carts", Serving: &Build{Layout: layout, Changes: carts}},
			{Name: "orders", Serving: &Build{Layout: layout, Changes: orders}},
		}})
		select {
		case <-changed:
			return true
		default:
			return false
		}
	}
	stop := p.Notify(changed, []string{"orders"})
	got := [4]bool{signals(1, 0, 0), signals(1, 1, 0), signals(1, 1, 1), signals(2, 1, 1)}
	if want := [4]bool{true, false, true, true}; got != want {
		t.Errorf("signals for a new view, another's rows, its rows and a definition: %v, want %v", got, want)
	}
	stop()
	if signals(3, 2, 2) || len(p.listeners) > 0 {
		t.Error("the listener has outlived stop")
	}
}
