//go:build integration

package replication_test

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// After a purge no log holds an entry from before it, though nobody appends, and the
// cluster goes on.
func TestPurgeLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3").start()
		leader := c.write("first")
		c.agree([]string{"first"})
		before, err := leader.log.LastIndex()
		if err != nil {
			t.Fatal(err)
		}
		var purging sync.WaitGroup
		for _, name := range c.names {
			node, _ := c.seats[name].now()
			purging.Go(func() {
				if err := node.PurgeLog(t.Context()); err != nil {
					t.Errorf("%s: %v", name, err)
				}
			})
		}
		time.Sleep(time.Second)
		if first, err := leader.log.FirstIndex(); first > before || err != nil {
			t.Errorf("the log begins at %d (%v) before there is a later command", first, err)
		}
		node, _ := leader.now()
		if err := node.Advance(t.Context()); err != nil {
			t.Fatal(err)
		}
		purging.Wait()
		for _, name := range c.names {
			if _, err := c.seats[name].log.Entry(before); err == nil {
				t.Errorf("%s still has entry %d", name, before)
			}
		}
		c.write("second")
		c.agree([]string{"first", "second"})
	})
}
