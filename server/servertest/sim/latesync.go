package sim

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"
)

// lateSync lets a leader replicate an entry that it has not written yet, to just enough
// followers for a majority. Then it and these followers lose power. It starts again at
// once, and forms a majority with the nodes that have never seen the entry.
func (c *cluster) lateSync(random *rand.Rand) (mend func()) {
	ctx, cancel := context.WithTimeout(c.over, 500*time.Millisecond)
	defer cancel()
	leader := c.leader(ctx)
	if leader == nil {
		return func() {}
	}
	others := slices.DeleteFunc(slices.Clone(c.nodes()), func(s *seat) bool { return s == leader })
	unaware, reached := others[:len(others)/2], others[len(others)/2:]
	leader.excuse(time.Minute)
	for _, s := range unaware {
		c.net.Part(leader.id, s.id)
	}
	met := leader.write.met.Load()
	leader.write.shut()
	c.wait(time.Duration(20+random.IntN(500)) * time.Millisecond)
	if leader.write.met.Load() == met {
		leader.write.open()
		return c.net.Heal
	}
	mend = c.crash(append(reached, leader), LateSync, random)
	leader.write.open()
	c.net.Heal()
	c.closing.Go(leader.again)
	return mend
}
