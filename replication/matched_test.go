//go:build integration

package replication_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn/replication"
)

// strand cuts a leader off, and lets it store an entry that nobody else gets.
func (c *cluster) strand(leader *seat) (others []string) {
	c.t.Helper()
	for _, name := range c.names {
		if name != leader.id {
			others = append(others, name)
			c.sim.Part(leader.id, name)
		}
	}
	if leader.propose("never committed", 10) == nil {
		c.t.Fatal("a leader has committed alone")
	}
	return others
}

// A new leader is slow to store its first entry, while the old one is down. The first
// request that reaches the old one was planned before that entry and is sent after
// its commit. It must not commit what the old leader has at the same index.
func TestStaleEntryIsNotCommitted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, logs := faultyCluster(t, func(*replication.TestRules) {})
		c.start()
		old := c.write("before")
		time.Sleep(5 * time.Second) // until the leader has nothing of its own to propose
		for name, l := range logs {
			if name != old.id {
				l.gate.shut()
			}
		}
		others := c.strand(old)
		old.stop(true)
		c.sim.Heal()
		time.Sleep(2 * time.Second)
		for _, name := range others {
			logs[name].gate.open()
		}
		old.start(nil)
		c.write("after", others...)
		c.agree([]string{"before", "after"})
	})
}

// A leader of an older release still sends such a request.
func TestCommitBeyondTheRequestIsIgnored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3").start()
		old := c.write("before")
		time.Sleep(5 * time.Second)
		node, _ := old.now()
		shared, term := node.Raft().LastIndex(), node.Raft().CurrentTerm()
		next := c.write("after", c.strand(old)...)
		sender, stop := c.stranger(next.id)
		defer stop()
		var answer raft.AppendEntriesResponse
		err := sender.AppendEntries(raft.ServerID(old.id), raft.ServerAddress(old.id+":7410"), &raft.AppendEntriesRequest{
			RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(next.id), Addr: []byte(next.id + ":7410")},
			Term:      term + 1, PrevLogEntry: shared, PrevLogTerm: term, LeaderCommitIndex: shared + 1,
		}, &answer)
		if err != nil || !answer.Success {
			t.Fatalf("the request was answered with %+v, %v", answer, err)
		}
		c.sim.Heal()
		c.agree([]string{"before", "after"})
	})
}
