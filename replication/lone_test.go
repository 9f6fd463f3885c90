//go:build integration

package replication_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/burst"
	"github.com/firndb/firn/replication"
	"github.com/firndb/firn/replication/replicationtest"
)

// The only voter reads without a round. With a second voter it needs that one's answer.
func TestSoleVoterGainsASecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1")
		rounds := make(chan int, 100)
		c.seats["n1"].adjust = func(o *replication.Options) {
			o.Metrics.Round = func(reads int, _ time.Duration) { rounds <- reads }
		}
		node, _ := c.start().write("text").now()
		err := node.ReadIndex(t.Context())
		if synctest.Wait(); err != nil || len(rounds) != 0 {
			t.Errorf("a read at the only voter: %v, after %d rounds", err, len(rounds))
		}
		c.join(c.add("n2"))
		c.await("n2 is a voter", 10*time.Second, func() bool { return c.role("n2") == replication.RoleVoter })
		c.sim.Part("n1", "n2")
		if err := node.ReadIndex(t.Context()); !errors.Is(err, firn.ErrUnavailable) && !errors.Is(err, firn.ErrNotLeader) {
			t.Errorf("a read without the second voter: %v", err)
		}
	})
}

// stalledClient takes no answer until its context ends.
type stalledClient struct{ ctx context.Context }

func (stalledClient) Claim() bool     { return true }
func (s stalledClient) WriteClaimed() { <-s.ctx.Done() }
func (s stalledClient) Release()      { go s.WriteClaimed() }

// The goroutine that applies also answers, but it does not wait for the client.
func TestStalledClientDoesNotStopApplying(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, "n1").start()
		node, _ := c.write("before").now()
		answered := make(chan error)
		ctx := burst.WithWriter(t.Context(), stalledClient{t.Context()})
		node.ProposeThen(ctx, replicationtest.Item("stalled", 10), func(_ command.Result, err error) {
			go func() { answered <- err }()
		})
		if err := <-answered; err != nil {
			t.Fatal(err)
		}
		c.write("after")
		c.agree([]string{"before", "stalled", "after"})
	})
}
