package count

import (
	"crypto/sha256"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/lookup"
)

// Cache has the tallies of recent counts. It is safe for concurrent use.
//
// Apply does not know of it. Instead, each count begins by following the log from where the last one
// stopped, and notes the layers whose events have changed meanwhile.
type Cache struct {
	bytesMax int // set by NewCache

	mu      sync.Mutex
	tallies map[key]*tally
	bytes   int

	since, through firn.Position            // the changes between these heads are known; 0: none
	changedAt      map[uint32]firn.Position // by layer: at or after its last change
	shared         uint64                   // the changes of categories' limits up to since, and up to through
}

type key struct {
	query [sha256.Size]byte
	part  lookup.Positions
}

// NewCache returns an empty cache.
func NewCache(bytesMax int64) *Cache {
	return &Cache{bytesMax: int(bytesMax), tallies: map[key]*tally{}, changedAt: map[uint32]firn.Position{}}
}

// get returns a tally if it holds for a state and a time, or nil. The state may be older than the
// tally. Changes must have been followed up to its head. expiring reports that only time has outdated
// the tally, and will outdate a new one too.
func (c *Cache) get(k key, layer uint32, s *lookup.State, now int64) (_ *tally, expiring bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := c.tallies[k]
	if t == nil || max(c.since, c.changedAt[layer]) > min(t.head, s.Progress.Head) {
		return nil, false
	}
	if !t.ages.holdAt(s, now) {
		return nil, now < t.ages.expiringUntil
	}
	return t, false
}

// put keeps a tally. It evicts at random: counts pass over the layers in order, so evicting the
// least recently used would leave a count that is slightly too large without any hit.
func (c *Cache) put(k key, t *tally) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if t.bytes > c.bytesMax/4 {
		return
	}
	c.remove(k)
	for victim := range c.tallies {
		if c.bytes+t.bytes <= c.bytesMax {
			break
		}
		c.remove(victim)
	}
	c.tallies[k] = t
	c.bytes += t.bytes
}

func (c *Cache) remove(k key) {
	if t := c.tallies[k]; t != nil {
		c.bytes -= t.bytes
		delete(c.tallies, k)
	}
}

// unfollowed returns the positions up to a state's head whose changes are not known yet. The cache
// starts again instead if they are more than most, or more than all before them.
func (c *Cache) unfollowed(s *lookup.State, most firn.Position) lookup.Positions {
	c.mu.Lock()
	defer c.mu.Unlock()
	head, shared := s.Progress.Head, s.Progress.Totals.Shared
	switch {
	case head <= c.through:
	case !s.MayHide():
		c.through = head
	case shared != c.shared || head-c.through > min(c.through, most):
		c.since, c.through, c.shared, c.bytes = head, head, shared, 0
		clear(c.tallies)
		clear(c.changedAt)
	}
	return lookup.Positions{From: c.through + 1, To: head}
}

// noteChanges takes the layers that have changed at the next unfollowed positions, up to last.
func (c *Cache) noteChanges(changed map[uint32]bool, last firn.Position) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for layer := range changed {
		c.changedAt[layer] = max(c.changedAt[layer], last)
	}
	c.through = max(c.through, last)
}
