//go:build integration

package tcp_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/internal/tcp"
	"github.com/firndb/firn/server/servertest"
	"github.com/firndb/firn/server/wire"
)

func TestProtocol1KeepsNewerGroupSettings(t *testing.T) {
	t.Parallel()
	rate := firn.Rate{Events: 5, Per: time.Second}
	door, db := withGroup(t, tcp.Options{}, firn.Group{Rate: rate, Concurrency: 3, Hold: time.Hour})
	r := rawDial(t, door)
	r.write([]byte(wire.Magic))
	r.send(0, &wire.Hello{VersionMin: 1, VersionMax: 1})
	r.receive()
	for i, kind := range []wire.Kind{wire.KindUpdateGroup, wire.KindUpdateGroupFilter, wire.KindDeploy} {
		g := firn.Group{Name: "g", All: true, MaxAttempts: uint32(i + 1)}
		var change wire.Message = &wire.DefineGroup{Is: kind, ID: firn.NewID(), Group: g}
		if kind == wire.KindDeploy {
			head, _, _ := db.Head(t.Context(), firn.Consistency{})
			change = &wire.Deploy{ID: firn.NewID(), Deployment: firn.Deployment{Planned: head, Groups: []firn.Group{g}}}
		}
		r.write(wire.Version(1).AppendFrame(nil, uint64(i+1), change))
		r.receive()
		info, err := db.GroupInfo(t.Context(), "g")
		if is := info.Group; err != nil || is.MaxAttempts != g.MaxAttempts || is.Rate != rate || is.Concurrency != 3 || is.Hold != time.Hour {
			t.Errorf("after %v: %+v, %v", kind, is, err)
		}
	}
}

func TestPaceNeedsTheUpgrade(t *testing.T) {
	t.Parallel()
	nodes := servertest.StartInMemory(t, 1, func(_ int, c *server.Config) {
		c.Listen.HTTP, c.Heartbeat, c.HoldVersion = "", 20*time.Millisecond, command.VersionGroupPace-1
	})
	db, ctx := nodes.Dial(), t.Context()
	at, err := db.CreateGroup(ctx, firn.Group{Name: "g", All: true, Hold: time.Hour})
	if err != nil {
		t.Fatal(err)
	}
	paced := firn.Group{Name: "g", All: true, Concurrency: 1}
	_, created := db.CreateGroup(ctx, firn.Group{Name: "h", All: true, Rate: firn.Rate{Events: 1, Per: time.Second}})
	_, updated := db.UpdateGroup(ctx, paced)
	_, deployed := db.Deploy(ctx, firn.Deployment{Planned: at, Groups: []firn.Group{paced}})
	for _, err := range []error{created, updated, deployed} {
		if !errors.Is(err, firn.ErrUnsupported) || !strings.Contains(err.Error(), "finish the upgrade") {
			t.Errorf("got %v", err)
		}
	}
}

func TestNewLeaderKeepsThePace(t *testing.T) {
	t.Parallel()
	nodes := realNodes(t, 3)
	db := nodes.Dial()
	appendTo(t, db, "a", "b")
	groups := []firn.Group{
		{Name: "rate", All: true, Rate: firn.Rate{Events: 1, Per: time.Hour}},
		{Name: "concurrency", All: true, Concurrency: 1, Lease: time.Hour},
	}
	delivers := func(name string, wait time.Duration) bool {
		u, err := db.Consume(t.Context(), name, 1)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = u.Close() })
		ctx, cancel := context.WithTimeout(t.Context(), wait)
		defer cancel()
		for _, err := range u.Deliveries(ctx) {
			return err == nil
		}
		return false
	}
	for _, g := range groups {
		if _, err := db.CreateGroup(t.Context(), g); err != nil || !delivers(g.Name, patience) {
			t.Fatalf("the new group %s delivers nothing (%v)", g.Name, err)
		}
	}
	nodes.Stop(nodes.AwaitLeader())
	nodes.AwaitLeader()
	for _, g := range groups {
		if delivers(g.Name, 300*time.Millisecond) {
			t.Errorf("the new leader exceeds the %s", g.Name)
		}
	}
}
