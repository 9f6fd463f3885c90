//go:build integration

package replication_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/replication/replicationtest"
)

const mtu, overMTU = 1400, 2000

// settled starts a cluster, and returns its leader once that proposes nothing more itself.
func settled(c *cluster) (leader *seat, rest []string) {
	c.start().write("before")
	time.Sleep(3 * time.Second)
	leader = c.leader()
	return leader, without(c.names, leader.id)
}

func (c *cluster) loseLarge(from string, to ...string) {
	for _, name := range to {
		c.sim.LoseLarge(from, name, mtu)
	}
}

func TestStalledLeaderStepsDown(t *testing.T) {
	t.Parallel()
	for name, fault := range map[string]func(c *cluster, leader string, rest []string){
		"to both followers": func(c *cluster, leader string, rest []string) { c.loseLarge(leader, rest...) },
		"in both directions": func(c *cluster, leader string, rest []string) {
			for _, name := range rest {
				c.loseLarge(leader, name)
				c.loseLarge(name, leader)
			}
		},
		"and a one-way link": func(c *cluster, leader string, rest []string) {
			c.loseLarge(leader, rest[0])
			c.sim.Cut(leader, rest[1])
		},
		"also those of the exchange": func(c *cluster, leader string, rest []string) {
			for _, name := range rest {
				c.sim.LoseLarge(leader, name, 300)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, "n1", "n2", "n3")
				old, rest := settled(c)
				fault(c, old.id, rest)
				began := time.Now()
				if err := old.propose("lost", overMTU); !errors.Is(err, firn.ErrUnknown) {
					t.Errorf("the append that was lost ended with: %v", err)
				}
				next := c.write("after", rest...)
				if took := time.Since(began); took > 8*time.Second {
					t.Errorf("failover took %v", took)
				}
				term := next.node.Raft().CurrentTerm()
				time.Sleep(20 * time.Second)
				if err := next.propose("large", overMTU); err != nil || next.node.Raft().CurrentTerm() != term {
					t.Errorf("the new leader of term %d, in term %d: %v", term, next.node.Raft().CurrentTerm(), err)
				}
				c.sim.Heal()
				c.agree([]string{"before", "after", "large"})

				time.Sleep(2 * time.Second)
				if err := next.node.Transfer(t.Context(), ""); err != nil || c.leader() == old {
					t.Errorf("leadership went back to the node that had stepped down, or: %v", err)
				}
			})
		})
	}
}

// Stepping down would end the linearizable reads, too.
func TestStalledLeaderStaysIfNobodyCanReplaceIt(t *testing.T) {
	t.Parallel()
	for _, names := range [][]string{{"n1", "n2"}, {"n1", "n2", "n3"}} {
		t.Run(fmt.Sprint(len(names), " nodes"), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, names...)
				leader, rest := settled(c)
				for _, name := range rest[1:] {
					c.seats[name].stop(true)
				}
				term := leader.node.Raft().CurrentTerm()
				c.loseLarge(leader.id, rest[0])
				_ = leader.propose("late", overMTU)
				time.Sleep(10 * time.Second)
				for _, s := range []*seat{leader, c.seats[rest[0]]} {
					if status := s.node.Status(); status.Term != term || !strings.Contains(status.Trouble, "its entries do not reach "+rest[0]) {
						t.Errorf("%s, which was in term %d: %+v", s.id, term, status)
					}
					if err := s.node.ReadIndex(t.Context()); err != nil {
						t.Errorf("a read at %s: %v", s.id, err)
					}
				}
				if err := leader.propose("refused", 10); !errors.Is(err, firn.ErrUnavailable) || leader.node.CheckProgress() == nil {
					t.Errorf("an append: %v; progress: %v", err, leader.node.CheckProgress())
				}
				c.sim.Heal()
				c.await("progress", 15*time.Second, func() bool { return leader.node.CheckProgress() == nil })
				c.write("after", leader.id)
				c.agree([]string{"before", "late", "after"}, leader.id, rest[0])
			})
		})
	}
}

// The followers do not reach each other, and the leader does not hear of that.
func TestStalledLeaderReturnsIfNobodyReplacesIt(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3")
		old, rest := settled(c)
		c.sim.Part(rest[0], rest[1])
		for _, name := range rest {
			c.sim.LoseLarge(old.id, name, 300)
		}
		term := old.node.Raft().CurrentTerm()
		_ = old.propose("late", overMTU)
		time.Sleep(time.Minute)
		if terms := old.node.Raft().CurrentTerm() - term; terms == 0 || terms > 4 {
			t.Errorf("%d elections in a minute", terms)
		}
		c.sim.Heal()
		time.Sleep(15 * time.Second)
		c.write("after")
	})
}

func TestLeaderThatMakesProgressStays(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(c *cluster, leader *seat, rest []string){
		"slow links": func(c *cluster, leader *seat, rest []string) {
			for _, name := range rest {
				c.sim.Throttle(leader.id, name, 20_000)
			}
		},
		"one follower gets nothing": func(c *cluster, leader *seat, rest []string) { c.loseLarge(leader.id, rest[0]) },
		"the other one catches up": func(c *cluster, leader *seat, rest []string) {
			behind := c.seats[rest[1]]
			behind.stop(true)
			for range 40 {
				if err := leader.propose("missed", 200_000); err != nil {
					c.t.Fatal(err)
				}
			}
			time.Sleep(21 * time.Second) // the library has begun its longest pause
			c.sim.Throttle(leader.id, behind.id, 600_000)
			behind.start(nil)
			time.Sleep(time.Second)
			c.loseLarge(leader.id, rest[0])
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, "n1", "n2", "n3")
				leader, rest := settled(c)
				prepare(c, leader, rest)
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				if _, err := leader.node.Propose(ctx, replicationtest.Item("large", 400_000)); err != nil {
					t.Error(err)
				}
				if s := leader.node.Status(); s.Leader != leader.id {
					t.Errorf("%+v", s)
				}
			})
		})
	}
}

// The library pauses for 10 s before it tries a follower again that has often failed. Its heartbeats
// to that follower continue until then, even if the leader has stepped down.
func TestLeaderThatSteppedDownIsSilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1", "n2", "n3")
		old, rest := settled(c)
		c.loseLarge(old.id, rest[0])
		if err := old.propose("for one follower", overMTU); err != nil {
			t.Fatal(err)
		}
		time.Sleep(32 * time.Second) // the leader then steps down early in such a pause
		c.loseLarge(old.id, rest[1])
		if err := old.propose("lost", overMTU); !errors.Is(err, firn.ErrUnknown) {
			t.Fatalf("the append that was lost ended with: %v", err)
		}
		c.await("the leader steps down", time.Minute, func() bool { return old.node.Raft().State() != raft.Leader })
		if c.leader() == old {
			t.Error("the stalled leader was elected again")
		}
	})
}
