package sim

import (
	"errors"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/firndb/firn/internal/testing/check"
)

// Run runs one cluster, and returns what has happened in it. The error says
// which promises were broken, as the errors of package check do; then the trace is
// kept in a file, which the test's log names.
//
// t is for the bubble. Run does not fail it.
func Run(t *testing.T, seed uint64, o Options) (Report, error) {
	t.Helper()
	began := time.Now()
	var c *cluster
	InBubble(t, func(*testing.T) {
		c = newCluster(seed, o)
		c.run()
	})
	c.report.Wall, c.trace.ended = time.Since(began), true
	if c.settled {
		c.compare()
	}
	err := errors.Join(c.faults...)
	c.report.Outcomes = map[check.Outcome]int{}
	for _, o := range []check.Outcome{check.Done, check.NotDone, check.Unknown} {
		c.report.Outcomes[o] = c.history.Ledger.Count(o)
	}
	c.report.Checked = time.Since(began) - c.report.Wall
	if err != nil {
		t.Logf("seed %d: %s", seed, c.trace.keep(seed, err))
	}
	return c.report, err
}

// run is what happens in the bubble.
func (c *cluster) run() {
	defer c.stop()
	if err := c.start(); err != nil {
		c.fault(Alive, "%v", err)
		return
	}
	began := time.Now()
	var users sync.WaitGroup
	for i := range c.o.Groups {
		g := &group{c: c, number: i, random: rand.New(rand.NewPCG(c.seed, uint64(100+i)))}
		users.Go(g.run)
	}
	c.follow()
	users.Go(c.numberInvoices)
	c.hurt(began.Add(c.o.For))
	ran := time.Since(began)
	c.count(func(r *Report) { r.Simulated, r.Counted = ran, c.counted(ran) })
	c.mend()
	c.enough.Store(true)
	if err := c.await(); err != nil {
		c.fault(Alive, "%v", err)
		c.end()
	}
	users.Wait()
	if c.archive != nil {
		c.archive.awaitMoved()
	}
	c.scrub()
	c.settle()
	c.end()
	c.following.Wait()
}
