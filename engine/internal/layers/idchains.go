package layers

import (
	"sync"

	"github.com/firndb/firn/engine/internal/keys"
)

// idChains is a hash table over the ids of a Tail. Searches build it, so it costs an
// append nothing. A link is an index into View.IDs plus one; 0 ends a chain.
type idChains struct {
	mu      sync.Mutex
	newest  []uint32 // by bucket
	earlier []uint32 // by entry: the one before it in its bucket
}

const idBuckets = 1 << 15

// IDsWith returns the entries of IDs that have a hash, newest first. The view must come
// from a [Tail].
func (v *View) IDsWith(hash uint64) (found []keys.IDEntry) {
	c := &v.index.ids
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.newest == nil {
		c.newest = make([]uint32, idBuckets)
	}
	for len(c.earlier) < len(v.IDs) {
		bucket := &c.newest[v.IDs[len(c.earlier)].Hash%idBuckets]
		c.earlier = append(c.earlier, *bucket)
		*bucket = uint32(len(c.earlier))
	}
	for link := c.newest[hash%idBuckets]; link > 0; link = c.earlier[link-1] {
		// A newer view may have added entries that this one lacks.
		if int(link) <= len(v.IDs) && v.IDs[link-1].Hash == hash {
			found = append(found, v.IDs[link-1])
		}
	}
	return found
}
