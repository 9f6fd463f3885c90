//go:build integration

package replication_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn/replication"
)

// A node that knows no frames follows and leads, and gets frames once it is updated.
func TestNodeWithoutFrames(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "old")
		old, leader := c.seats["old"], c.seats["n1"]
		old.rules = replication.NewRules(func(r *replication.TestRules) { r.NoFrames = true })
		c.start().write("first")
		texts := []string{"first"}
		for _, s := range []*seat{old, leader} {
			time.Sleep(time.Second)
			if err := c.leader().node.Transfer(t.Context(), s.id); err != nil {
				t.Fatal(err)
			}
			c.write(s.id, s.id)
			texts = append(texts, s.id)
			c.agree(texts)
		}
		if leader.node.SendsFrames("old") || !leader.node.SendsFrames("n2") {
			t.Error("the leader must send frames to n2, and only there")
		}
		old.rules = replication.Rules{}
		old.reopen()
		c.write("updated")
		c.agree(append(texts, "updated"))
		if !leader.node.SendsFrames("old") {
			t.Error("the updated node gets no frames")
		}
	})
}
