package layers

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
)

// trail is a series of short reads, each of which began near the one before. It is probably
// one client that pages through the log.
type trail struct {
	at   firn.Position
	cost int64
}

// trailsMax is the number of trails that are followed at the same time. With many more,
// reads at random positions would often meet one.
const trailsMax = 64

// PagedThrough adds a short read of a layer to its trail. It reports whether the trail has
// cost as much as the whole layer would, and the cache could keep that for the next pages.
// Reads that are scattered over the store never get there, however many they are.
func (c *Cache) PagedThrough(s *keys.Layer, at firn.Position, cost int64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := c.trailNear(at)
	if t.at, t.cost = at, t.cost+cost; t.cost < max(int64(s.Bytes), trailCostMin) || !c.fits(s) {
		return false
	}
	*t = trail{}
	return true
}

// trailCostMin keeps a few short reads from loading even a small layer.
const trailCostMin = 160 << 10

// trailNear returns the trail that has ended near a position, or else begins one.
func (c *Cache) trailNear(p firn.Position) *trail {
	for i := range c.trails {
		if t := &c.trails[i]; t.at > 0 && max(t.at, p)-min(t.at, p) <= keys.ChunkEvents {
			return t
		}
	}
	c.newest = (c.newest + 1) % trailsMax
	c.trails[c.newest] = trail{}
	return &c.trails[c.newest]
}
