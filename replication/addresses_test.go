//go:build integration

package replication_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn/replication"
)

// recorded returns the members with their addresses, as the configuration of a node
// has them.
func recorded(s *seat) string {
	node, _ := s.now()
	var all []string
	for _, m := range node.Raft().GetConfiguration().Configuration().Servers {
		all = append(all, fmt.Sprintf("%s=%s/%v", m.ID, m.Address, m.Suffrage))
	}
	return strings.Join(all, " ")
}

// isRecorded waits until all nodes have these members.
func (c *cluster) isRecorded(want string, among ...string) {
	c.t.Helper()
	got := ""
	defer func() {
		if got != want {
			c.t.Errorf("recorded is %s, want %s", got, want)
		}
	}()
	for _, name := range among {
		c.await(name+" knows the members "+want, 30*time.Second, func() bool {
			got = recorded(c.seats[name])
			return got == want
		})
	}
}

// All nodes come back with new addresses, and a list of them. The history goes on,
// and the next start needs no list. The addresses may also be each other's old ones.
func TestAllNodesMove(t *testing.T) {
	for name, to := range map[string][3]string{
		"elsewhere":  {"n1:7510", "n2:7510", "n3:7510"},
		"permuted":   {"n2:7410", "n3:7410", "n1:7410"},
		"two change": {"n2:7410", "n1:7410", "n3:7410"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, "n1", "n2", "n3").start()
				c.write("before")
				c.agree([]string{"before"})
				c.stop()
				for i, name := range c.names {
					c.seats[name].peer = to[i]
				}
				// Without the list nobody finds anybody, and each node says so.
				if name == "elsewhere" {
					for _, name := range c.names {
						c.seats[name].start(nil)
					}
					for _, name := range c.names {
						c.await(name+" says what is wrong", 10*time.Second, func() bool {
							node, _ := c.seats[name].now()
							return strings.Contains(node.Status().Trouble, "do not respond") && strings.Contains(node.Status().Trouble, "--bootstrap")
						})
					}
					c.stop()
				}
				c.start()
				c.write("after")
				c.agree([]string{"before", "after"})
				want := fmt.Sprintf("n1=%s/Voter n2=%s/Voter n3=%s/Voter", to[0], to[1], to[2])
				c.isRecorded(want, c.names...)
				node, _ := c.leader().now()
				if s := node.Status(); s.Trouble != "" {
					t.Errorf("afterwards the status says %q", s.Trouble)
				}
				c.stop()
				for _, name := range c.names {
					c.seats[name].start(nil)
				}
				c.write("last")
				c.agree([]string{"before", "after", "last"})
			})
		})
	}
}

// One node comes back at a new address. It knows the others, and tells them.
func TestOneNodeMoves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3").start()
		c.write("before")
		c.agree([]string{"before"})
		moves := c.seats["n3"]
		moves.stop(false)
		moves.peer = "n3:7510"
		moves.start(nil)
		c.isRecorded("n1=n1:7410/Voter n2=n2:7410/Voter n3=n3:7510/Voter", c.names...)
		c.write("after")
		c.agree([]string{"before", "after"})

		time.Sleep(3 * time.Second)
		moves.stop(false)
		moves.peer = "n3:7410"
		moves.start(nil)
		c.isRecorded("n1=n1:7410/Voter n2=n2:7410/Voter n3=n3:7410/Voter", c.names...)
	})
}

// A member that has moved is asked at its new address before that is recorded.
func TestMovedMemberIsAsked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3").start()
		leader := c.write("before")
		moves := c.seats[without(c.names, leader.id)[0]]
		moves.stop(false)
		old := moves.peer
		moves.peer = moves.id + ":7510"
		moves.start(nil)
		node, _ := leader.now()
		c.await("the new address is known", 10*time.Second, func() bool {
			return slices.ContainsFunc(node.Status().Nodes, func(n replication.NodeStatus) bool { return n.Peer == moves.peer })
		})
		if !strings.Contains(recorded(leader), old) {
			t.Fatal("the new address is recorded already")
		}
		if _, err := node.AskPurge(t.Context(), moves.id, 1); err != nil {
			t.Error(err)
		}
	})
}

// A cluster of one has nobody to tell.
func TestOnlyNodeMoves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1").start()
		c.write("before")
		c.seats["n1"].stop(false)
		c.seats["n1"].peer = "n1:7510"
		c.seats["n1"].start(nil)
		c.isRecorded("n1=n1:7510/Voter", "n1")
	})
}

// A node starts with a list from before another one has moved and a third was
// removed. That changes nothing, also while the others are down.
func TestStaleListChangesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3", "n4").start()
		c.write("before")
		c.agree([]string{"before"})
		stale := c.first()
		leader, _ := c.leader().now()
		if err := leader.Transfer(t.Context(), "n1"); err != nil {
			t.Fatal(err)
		}
		c.await("n1 leads", 10*time.Second, func() bool { return c.leader().id == "n1" })
		leader, _ = c.seats["n1"].now()
		if err := leader.Remove(t.Context(), "n4", replication.VoterChange{}); err != nil {
			t.Fatal(err)
		}
		c.seats["n2"].stop(false)
		c.seats["n2"].peer = "n2:7510"
		c.seats["n2"].start(nil)
		const want = "n1=n1:7410/Voter n2=n2:7510/Voter n3=n3:7410/Voter"
		c.isRecorded(want, "n1", "n2", "n3")

		c.seats["n3"].stop(false)
		c.seats["n2"].stop(false)
		c.seats["n3"].start(stale)
		c.write("one is down", "n1", "n3")
		time.Sleep(time.Minute)
		c.isRecorded(want, "n1", "n3")
		c.seats["n2"].start(stale)
		c.write("after", "n1", "n2", "n3")
		c.agree([]string{"before", "one is down", "after"}, "n1", "n2", "n3")
		c.isRecorded(want, "n1", "n2", "n3")
	})
}

// A node has voted for another one in a term. A third node that has moved to the
// address of that one does not get the same vote again, as the library would have it.
func TestVoteIsNotForAnAddress(t *testing.T) {
	for _, upstream := range []bool{true, false} {
		t.Run(fmt.Sprint("upstream=", upstream), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, "n1", "n2", "n3")
				for _, s := range c.seats {
					s.rules = replication.NewRules(func(r *replication.TestRules) { r.AddressVotes, r.AnyPeer = upstream, true })
				}
				c.start()
				leader := c.write("before")
				c.agree([]string{"before"})
				rest := without(c.names, leader.id)
				voter, moved := c.seats[rest[0]], c.seats[rest[1]]
				node, _ := voter.now()
				term := node.Raft().CurrentTerm()
				leader.stop(true)
				moved.stop(true)
				c.await("no leader is known", 10*time.Second, func() bool {
					_, id := node.Raft().LeaderWithID()
					return id == ""
				})
				stranger, stop := c.stranger("n0")
				defer stop()
				ask := func(id string) bool {
					request := &raft.RequestVoteRequest{
						RPCHeader: raft.RPCHeader{ProtocolVersion: 3, ID: []byte(id), Addr: []byte(leader.peer)},
						Term:      term + 1, LastLogIndex: 1 << 40, LastLogTerm: term,
					}
					var answer raft.RequestVoteResponse
					if err := stranger.RequestVote(raft.ServerID(voter.id), raft.ServerAddress(voter.peer), request, &answer); err != nil {
						t.Fatal(err)
					}
					return answer.Granted
				}
				if !ask(leader.id) {
					t.Fatal("the first vote was refused")
				}
				if got := ask(moved.id); got != upstream {
					t.Errorf("the vote for the node that has the address of the first: %t", got)
				}
			})
		})
	}
}

// A node that starts just before the others asks them several times within a moment.
func TestSilentMembersAreNotReportedAtTheStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3")
		c.seats["n1"].start(c.first())
		node, _ := c.seats["n1"].now()
		reported := func() bool { return strings.Contains(node.Status().Trouble, "do not respond") }
		for range 5 {
			node.Hint(c.first()) // starts a round
			time.Sleep(10 * time.Millisecond)
		}
		if reported() {
			t.Errorf("just after the start: %s", node.Status().Trouble)
		}
		c.await("n1 reports the silent members", 10*time.Second, reported)
	})
}
