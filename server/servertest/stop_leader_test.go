//go:build integration

package servertest_test

import (
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/servertest"
)

// A leader pauses for up to ten seconds between its attempts to reach a node that was down for long. A
// transfer to that node times out meanwhile. A second one would block in Raft, for ever if the leader
// then stops. [servertest.Virtual] fails on such a goroutine.
func TestLeaderStopsBeforeItsSuccessorHasCaughtUp(t *testing.T) {
	t.Parallel()
	for extra := range 8 {
		servertest.Virtual(t, func(t *testing.T) {
			c := servertest.Start(t, 3)
			leader := c.AwaitLeader()
			behind, other := (leader+1)%3, (leader+2)%3
			c.Stop(behind)
			succeeds(c.Dial().Append(t.Context(), firn.Write{Stream: "order-1", Drafts: []firn.Draft{{Type: "Placed"}}}))(t)
			time.Sleep(time.Minute + time.Duration(extra)*time.Second)
			c.Run(behind)
			time.Sleep(1200 * time.Millisecond) // the leader has heard that it is up
			c.Stop(other)
			time.Sleep(300 * time.Millisecond)
			c.Stop(leader)
		})
	}
}
