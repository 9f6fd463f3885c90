//go:build integration

package servertest_test

import (
	"errors"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server"
	"github.com/firndb/firn/server/servertest"
)

func defineAdmin(t *testing.T, db *client.Client) error {
	change := firn.UserChange{Role: firn.RoleAdmin, Token: new(firn.TokenHash("boss"))}
	return errorOf(db.Define(t.Context(), firn.UserDefinition, "boss", change.Source(), firn.None))
}

// readsLocally reports whether a node answers a caller without a token.
func readsLocally(t *testing.T, address string) bool {
	db, err := client.Dial(t.Context(), address, client.Options{Timeout: time.Second, Dial: servertest.Network(t).Dial})
	if err == nil {
		defer db.Close()
		_, _, err = db.Head(t.Context(), firn.Consistency{Local: true})
	}
	if err != nil && !errors.Is(err, firn.ErrUnavailable) && !errors.Is(err, firn.ErrUnauthenticated) {
		t.Fatal(err)
	}
	return err == nil
}

func TestFirstUserNeedsEveryMember(t *testing.T) {
	t.Parallel()
	for _, downFor := range []time.Duration{0, time.Minute} {
		servertest.Virtual(t, func(t *testing.T) {
			c := servertest.Start(t, 3)
			time.Sleep(10 * time.Second)
			down := (c.AwaitLeader() + 1) % 3
			c.Stop(down)
			time.Sleep(downFor)
			wantRefusal(t, defineAdmin(t, c.Dial()), firn.ErrUnavailable, "firn cluster remove")
			c.Run(down)
			if err := defineAdmin(t, c.Dial()); err != nil {
				t.Fatal(err)
			}
			for i := range 3 {
				if readsLocally(t, c.Address(i)) {
					t.Errorf("node %d is open", i)
				}
			}
		})
	}
}

func TestFirstUserSparesMembersThatRequireUsers(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, func(t *testing.T) {
		c := servertest.StartWith(t, 3, func(_ int, c *server.Config) { c.RequireUsers, c.AdminToken = true, operatorToken })
		time.Sleep(10 * time.Second)
		c.Stop(2)
		time.Sleep(10 * time.Second)
		if err := defineAdmin(t, as(t, c.Addresses, operatorToken)); err != nil {
			t.Fatal(err)
		}
	})
}

// The members are closed, and then the entry fails: that is how a member that misses it sees things.
func TestClosedMemberNeedsLeader(t *testing.T) {
	t.Parallel()
	servertest.Virtual(t, func(t *testing.T) {
		c := servertest.Start(t, 3)
		db, usedID := c.Dial(), firn.NewID()
		succeeds(db.DefineWithID(t.Context(), usedID, firn.RoleDefinition, "r", []byte(`{"allow":["read"]}`), firn.None))(t)
		change := firn.UserChange{Role: firn.RoleAdmin, Token: new(firn.TokenHash("boss"))}
		if _, err := db.DefineWithID(t.Context(), usedID, firn.UserDefinition, "boss", change.Source(), firn.None); err == nil {
			t.Fatal("the user was created")
		}
		if !readsLocally(t, c.Address(0)) {
			t.Error("a node that reaches its leader refuses")
		}
		c.Stop(1)
		c.Stop(2)
		time.Sleep(10 * time.Second)
		if readsLocally(t, c.Address(0)) {
			t.Error("the node is open")
		}
		c.Stop(0)
		c.Run(0)
		if readsLocally(t, c.Address(0)) {
			t.Error("the node is open after a restart")
		}
	})
}
