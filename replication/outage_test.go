//go:build integration

package replication_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
)

func TestOutage(t *testing.T) {
	t.Parallel()
	for name, fault := range map[string]func(c *cluster, leader, s *seat){
		"cut off":       func(c *cluster, _, s *seat) { c.sim.Part(s.id, without(c.names, s.id)...) },
		"one-way link":  func(c *cluster, leader, s *seat) { c.sim.Cut(leader.id, s.id) },
		"full disk":     func(_ *cluster, _, s *seat) { s.diskFree.Store(1 << 20) },
		"large packets": func(c *cluster, leader, s *seat) { c.loseLarge(leader.id, s.id) },
		"large packets, also of the exchange": func(c *cluster, _, s *seat) {
			for _, name := range without(c.names, s.id) {
				c.sim.LoseLarge(name, s.id, 300)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, "n1", "n2", "n3")
				leader, rest := settled(c)
				s := c.seats[rest[0]]
				current, others := s.node.Current(), []context.Context{leader.node.Current(), c.seats[rest[1]].node.Current()}
				fault(c, leader, s)
				if err := leader.propose("missed", overMTU); err != nil {
					t.Fatal(err)
				}
				if took := c.await("an outage", 8*time.Second, func() bool { return current.Err() != nil }); took < 5*time.Second {
					t.Errorf("an outage after %v", took)
				}
				for _, err := range []error{context.Cause(current), context.Cause(s.node.Current()), s.node.CheckProgress(), s.node.ReadIndex(t.Context())} {
					if !errors.Is(err, firn.ErrUnavailable) {
						t.Errorf("during the outage: %v", err)
					}
				}
				c.sim.Heal()
				s.diskFree.Store(100 << 30)
				c.agree([]string{"before", "missed"})
				c.await("its end", 2*time.Second, func() bool { return s.node.Current().Err() == nil })
				if err := errors.Join(context.Cause(others[0]), context.Cause(others[1])); err != nil {
					t.Errorf("on another node: %v", err)
				}
			})
		})
	}
}

func TestNoOutage(t *testing.T) {
	t.Parallel()
	for name, happen := range map[string]func(c *cluster, leader, s *seat){
		"a quiet store": func(*cluster, *seat, *seat) {},
		"a failover":    func(_ *cluster, leader, _ *seat) { leader.stop(true) },
		"a lag": func(c *cluster, leader, s *seat) {
			c.sim.Throttle(leader.id, s.id, 200_000)
			for range 40 {
				if err := leader.propose("large", 100_000); err != nil {
					c.t.Fatal(err)
				}
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t, "n1", "n2", "n3")
				leader, rest := settled(c)
				s := c.seats[rest[0]]
				current := s.node.Current()
				happen(c, leader, s)
				time.Sleep(30 * time.Second)
				if err := context.Cause(current); err != nil {
					t.Error(err)
				}
			})
		})
	}
}
