//go:build integration

package replication_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
)

// A member that lags does not know a new node yet. If that is the last thing it says, the
// new node must not take itself for removed whenever there is no leader.
func TestDisownedByALaggingMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3").start()
		leader := c.write("first")
		rest := without(c.names, leader.id)
		lags := c.seats[rest[0]]
		const callStatus = 1
		lags.port.Handle(callStatus, func(_ context.Context, from string, _ []byte) ([]byte, error) {
			return nil, firn.Errorf(firn.ErrForbidden, "node %s is no member of the cluster", from)
		})
		time.Sleep(3 * time.Second)
		lags.stop(true)
		leader.stop(true)
		time.Sleep(10 * time.Second)
		node, _ := c.seats[rest[1]].now()
		if err := node.CheckMembership(); err != nil {
			t.Fatal(err)
		}
	})
}
