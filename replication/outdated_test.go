//go:build integration

package replication_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn/replication"
)

func TestOlderDiskFollowsALeaderThatItDoesNotKnow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := crashable(t, "n1", "n2", "n3").start()
		c.lead("n1")
		n3 := c.seats["n3"]
		older := n3.copyDirectory()
		c.join(c.add("n4"))
		c.await("n4 has a vote", time.Minute, func() bool { return c.role("n4") == replication.RoleVoter })
		c.lead("n4")
		c.write("before")
		time.Sleep(2 * time.Second)
		n3.kill()
		n3.use(older)
		n3.start(nil)
		c.agree([]string{"before"})
		c.await("n3 votes again", 5*time.Second, func() bool { return !n3.says("older copy") })
	})
}
