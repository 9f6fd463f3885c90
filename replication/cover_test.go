//go:build integration

package replication_test

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn/replication"
)

// A follower that began with an image has stored the leader's first entries, and
// the answer is lost. So the leader sends them again, behind an entry that the
// follower has only as the end of its image. The leader's own log still begins at
// entry 1, so there is no other image to save the follower.
func TestAnswerAfterImageIsLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		if !answerAfterImageIsLost(t, replication.Rules{}) {
			t.Error("the follower hangs")
		}
	})
}

// What the library does by itself in that situation: the leader goes back to
// entry 1, and sends it for ever.
func TestAnswerAfterImageIsLostUpstream(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		if answerAfterImageIsLost(t, replication.NewRules(func(r *replication.TestRules) { r.Uncovered = true })) {
			t.Error("the follower goes on; requests need not be covered any more")
		}
	})
}

// answerAfterImageIsLost reports whether the follower goes on.
func answerAfterImageIsLost(t *testing.T, rules replication.Rules) bool {
	c := newCluster(t, "n1", "n2", "n3")
	c.seats["n1"].adjust, c.seats["n3"].adjust = small, small
	c.seats["n3"].rules = rules
	c.start()
	c.write("first")
	want := []string{"first"}
	c.agree(want)
	lead := func(name string) {
		t.Helper()
		c.await(name+" leads", 30*time.Second, func() bool {
			l := c.leader()
			if l.id != name {
				node, _ := l.now()
				_ = node.Transfer(t.Context(), name)
			}
			return l.id == name
		})
	}
	lead("n1")
	away := c.seats["n3"]
	away.stop(true)
	c.fill(&want, 10, "n1")
	away.start(nil)
	c.agree(want)
	if away.restarts != 1 {
		t.Fatalf("n3 was opened again %d times, want 1, for an image", away.restarts)
	}
	if last, err := away.log.LastIndex(); err != nil || last != 0 {
		t.Fatalf("the log of n3 goes up to %d behind the image, %v", last, err)
	}
	c.sim.Delay("n3", "n2", 100*time.Millisecond) // so that the answer to the first entry of n2's term is under way
	lead("n2")
	if first, err := c.seats["n2"].log.FirstIndex(); err != nil || first != 1 {
		t.Fatalf("the log of n2 begins at %d, %v", first, err)
	}
	c.await("n3 has stored it", time.Second, func() bool {
		last, err := away.log.LastIndex()
		return err == nil && last > 0
	})
	c.sim.Break("n2", "n3")
	c.sim.Delay("n3", "n2", 0)
	want = append(want, "last")
	c.write("last")
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
		if _, m := away.now(); len(m.Texts()) == len(want) {
			return true
		}
	}
	return false
}

// slowReads is a log that calls before ahead of each read.
type slowReads struct {
	raft.LogStore
	before func(index uint64)
}

func (l slowReads) GetLog(index uint64, entry *raft.Log) error {
	l.before(index)
	return l.LogStore.GetLog(index, entry)
}

// A leader builds a request for a follower. After it has read the previous entry, its log
// is shortened up to and including the entry to send.
func TestLogIsShortenedWhileARequestIsBuilt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var slowIndex atomic.Uint64 // its first read waits
		shortened := make(chan struct{})
		before := func(index uint64) {
			if slowIndex.CompareAndSwap(index, 0) {
				select {
				case <-shortened:
				case <-t.Context().Done():
				}
			}
		}
		c := newSmallCluster(t)
		for _, s := range c.seats {
			s.rules = replication.NewRules(func(r *replication.TestRules) {
				r.WrapLog = func(log raft.LogStore) raft.LogStore { return slowReads{log, before} }
			})
		}
		leader := c.start().write("first")
		c.agree([]string{"first"})

		node, _ := leader.now()
		index := node.Raft().LastIndex() + 1
		slowIndex.Store(index)
		if err := leader.propose("large", 512<<10); err != nil {
			t.Fatal(err)
		}
		c.await("the leader removes the entry", 2*time.Minute, func() bool {
			node.Forget() // the log is not kept for followers that seem to be down
			_, err := leader.log.Entry(index)
			return err != nil
		})
		close(shortened)
		for _, s := range c.seats {
			c.await(s.id+" answers a linearizable read", 10*time.Second, func() bool {
				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				defer cancel()
				node, _ := s.now()
				return node.ReadIndex(ctx) == nil
			})
		}
		c.write("last")
		c.agree([]string{"first", "large", "last"})
	})
}
