//go:build integration

package group

import "time"

// SetLagCost pretends that a count has just taken so long. In virtual time none takes any.
func (c *Coordinator) SetLagCost(cost time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lag.counting.cost, c.lag.counting.triedAt = cost, c.o.Now()
}
