//go:build integration

package replication_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/replication/replicationtest"
)

// A follower whose disk is full leaves Raft and can still be read; the majority
// goes on. Above twice the reserve it takes part again by itself.
func TestFollowerFull(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3").start()
		leader := c.write("first")
		c.agree([]string{"first"})
		full := c.seats[without(c.names, leader.id)[0]]
		full.diskFree.Store(1<<30 - 1)
		time.Sleep(2 * time.Second)
		c.write("second")
		time.Sleep(2 * time.Second)
		node, machine := full.now()
		if got := machine.Texts(); len(got) != 1 {
			t.Errorf("the full node took %v", got)
		}
		if s := node.Status(); !strings.Contains(s.Trouble, "1073741823 bytes free") {
			t.Errorf("it says: %q", s.Trouble)
		}
		if now := c.leader(); now != leader {
			t.Errorf("leadership went from %s to %s", leader.id, now.id)
		}
		full.diskFree.Store(2<<30 - 1)
		time.Sleep(3 * time.Second)
		if got := machine.Texts(); len(got) != 1 {
			t.Errorf("below twice the reserve it took %v", got)
		}
		full.diskFree.Store(2 << 30)
		c.agree([]string{"first", "second"})
		if full.failure() != nil {
			t.Errorf("it failed: %v", full.failure())
		}
	})
}

// A leader whose disk is full hands leadership on to one that has room; where
// nobody has, it says so to whoever appends.
func TestLeaderFull(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3").start()
		old := c.write("first")
		c.agree([]string{"first"})
		time.Sleep(2 * time.Second)
		other := c.seats[without(c.names, old.id)[0]]
		other.diskFree.Store(0)
		time.Sleep(2 * time.Second)
		old.diskFree.Store(0)
		time.Sleep(2 * time.Second)
		third := without(without(c.names, old.id), other.id)[0]
		if node, _ := c.seats[third].now(); node.Raft().State() == raft.Leader {
			t.Error("a leader that cannot reach a majority leads")
		}

		alone := newCluster(t, "m1").start()
		alone.write("first")
		alone.seats["m1"].diskFree.Store(0)
		time.Sleep(2 * time.Second)
		if err := alone.seats["m1"].propose("too much", 10); !errors.Is(err, firn.ErrNoSpace) {
			t.Errorf("an append: %v", err)
		}
		alone.seats["m1"].diskFree.Store(4 << 30)
		time.Sleep(2 * time.Second)
		alone.write("again")
	})
}

// Where too many disks are full, appends are refused, and what frees space works as
// long as half of the reserve is free. Then everything but reading is refused.
func TestFullDisksTakeDeletes(t *testing.T) {
	item := func(i command.Item) []byte { return command.AppendItem(nil, i) }
	frees := map[string][]byte{
		"delete":      item(&command.Change{Stream: []byte("s"), Life: firn.Delete{}}),
		"truncate":    item(&command.Change{Stream: []byte("s"), Life: firn.Truncate{Before: 1}}),
		"limits":      item(&command.Change{Stream: []byte("s"), Life: firn.Limits{MaxCount: 1}}),
		"scavenge":    item(&command.ScavengeAt{Micros: 1}),
		"view delete": item(&command.Define{Class: command.ClassView, Name: []byte("v"), Expect: firn.Any}),
		"purge":       item(&command.Version{To: 1}), // see Advance
	}
	for _, names := range [][]string{{"n1"}, {"n1", "n2", "n3"}} {
		for full := len(names)/2 + 1; full <= len(names); full++ {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, names...).start()
				c.write("first")
				c.agree([]string{"first"})
				fill := func(free uint64) {
					for _, name := range names[:full] {
						c.seats[name].diskFree.Store(free)
					}
					time.Sleep(5 * time.Second)
				}
				try := func(what string, item []byte) error {
					node, _ := c.leader().now()
					ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
					defer cancel()
					_, err := node.Propose(ctx, item)
					return err
				}
				fill(1<<30 - 1)
				if err := try("append", replicationtest.Item("refused", 10)); !errors.Is(err, firn.ErrNoSpace) {
					t.Errorf("with %d of %d disks full, an append: %v", full, len(names), err)
				}
				for what, item := range frees {
					if err := try(what, item); err != nil {
						t.Errorf("with %d of %d disks full, %s: %v", full, len(names), what, err)
					}
				}
				node, _ := c.leader().now()
				if s := node.Status(); !strings.Contains(s.Trouble, "refuses appends") && !strings.Contains(s.Trouble, "appends are refused") {
					t.Errorf("the status says %q", s.Trouble)
				}
				fill(1<<29 - 1)
				if len(names) == 1 {
					if err := try("delete", frees["delete"]); !errors.Is(err, firn.ErrNoSpace) {
						t.Errorf("below half the reserve, a delete: %v", err)
					}
				}
				fill(2 << 30)
				c.write("second")
				c.agree([]string{"first", "second"})
			})
		}
	}
}

// Every node derives the same views, so all disks fill together.
func TestAViewIsDeletedWithoutAFreeByte(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3").start()
		c.write("first")
		c.agree([]string{"first"})
		for _, s := range c.seats {
			s.viewBytes.Store(5 << 30)
			s.ballast.Store(64 << 20)
			s.diskFree.Store(0)
		}
		time.Sleep(10 * time.Second)
		node, _ := c.leader().now()
		define := func(body string) error {
			_, err := node.Propose(t.Context(), command.AppendItem(nil, &command.Define{Class: command.ClassView, Name: []byte("v"), Expect: firn.Any, Body: []byte(body)}))
			return err
		}
		if err := define("{}"); !errors.Is(err, firn.ErrNoSpace) || !strings.Contains(err.Error(), "Views take 5368709120 bytes") {
			t.Errorf("defining a view: %v", err)
		}
		if err := define(""); err != nil {
			t.Errorf("deleting it: %v", err)
		}
	})
}

// Leadership goes where there is room.
func TestLeaderFullHandsOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3").start()
		old := c.write("first")
		c.agree([]string{"first"})
		time.Sleep(2 * time.Second)
		old.diskFree.Store(0)
		c.await("another one leads", 3*time.Second, func() bool { return c.leader() != old })
		c.write("second")
		c.agree([]string{"first", "second"}, without(c.names, old.id)...)
	})
}
