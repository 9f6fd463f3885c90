//go:build integration

package servertest_test

import (
	"fmt"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/testing/testenv"
	"github.com/firndb/firn/server/servertest"
)

// A follower learns of a commit some milliseconds after the leader has acknowledged it.
func TestFollowerAcceptsARightThatWasJustGranted(t *testing.T) {
	t.Parallel()
	c, ctx := servertest.Start(t, 3), t.Context()
	admin := as(t, c.Addresses, defineUser(t, c.Dial(), "root", firn.RoleAdmin))
	token := userWith(t, admin, "team", `{"allow":["all:none-"]}`)

	for i, call := range []func(db *client.Client, stream string) (any, error){
		func(db *client.Client, stream string) (any, error) {
			return db.Append(ctx, firn.To(stream, firn.Any, draft()))
		},
		func(db *client.Client, stream string) (any, error) {
			return db.Change(ctx, stream, firn.Any, firn.Tombstone{})
		},
		func(db *client.Client, stream string) (any, error) {
			return db.CreateGroup(ctx, firn.Group{Name: "g", Stream: stream})
		},
	} {
		db, stream := as(t, c.Addresses, token), fmt.Sprint("order-", i)
		succeeds(db.Groups(ctx))(t)
		testenv.Await(t, "the client's node is a follower", func() bool { return admin.Transfer(ctx, "") == nil })
		changeUser(t, admin, "team", firn.UserChange{Suspended: new(i == 0)}) // the first call comes after a resumption
		changeUser(t, admin, "team", firn.UserChange{Suspended: new(false), Allow: &[]firn.Rule{{Rights: firn.StreamRights, Prefix: stream}}})
		if _, err := call(db, stream); err != nil {
			t.Errorf("call %d: %v", i, err)
		}
	}
}
