package layers

import (
	"container/list"
	"context"
	"errors"
	"sync"
	"unsafe"

	"github.com/firndb/firn/engine/internal/keys"
)

// Cache holds decoded layers, so that several followers that read the same
// part of the log decode it only once. It is limited by bytes and keeps the
// layers that were used last.
type Cache struct {
	bytesMax int64 // set by NewCache

	mu     sync.Mutex
	bytes  int64
	byNo   map[uint32]*list.Element
	recent *list.List // of *cachedLayer, the last used one first
	hits   uint64
	misses uint64
	trails [trailsMax]trail
	newest int // index in trails
}

type cachedLayer struct {
	layer uint32
	read  chan struct{} // closed when view and err are set
	view  *View
	err   error
	bytes int64 // guarded by the cache's mu; 0 until it is known
}

func NewCache(bytesMax int64) *Cache {
	return &Cache{bytesMax: bytesMax, byNo: make(map[uint32]*list.Element), recent: list.New()}
}

// Peek returns a layer if it is in the cache.
func (c *Cache) Peek(layer uint32) *View {
	c.mu.Lock()
	defer c.mu.Unlock()
	element := c.byNo[layer]
	if element == nil {
		return nil
	}
	cached := element.Value.(*cachedLayer)
	if cached.bytes == 0 {
		return nil // it is still being read
	}
	c.recent.MoveToFront(element)
	c.hits++
	return cached.view
}

// ShouldPrefetch reports whether a layer is neither cached nor being read, and would fit
// into the cache.
func (c *Cache) ShouldPrefetch(s *keys.Layer) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.byNo[s.Number] == nil && c.fits(s)
}

func (c *Cache) fits(s *keys.Layer) bool {
	return int64(s.Bytes)+int64(s.Count())*int64(unsafe.Sizeof(Record{})) <= c.singleBytesMax()
}

// Get returns a layer, and reads it if it is not in the cache. Concurrent calls
// for one layer share one read. ctx ends the wait for another call's read. If that
// read ends with its own context, one of the waiting calls reads the layer.
func (c *Cache) Get(ctx context.Context, layer uint32, read func() (*View, error)) (*View, error) {
	for {
		cached, first := c.join(layer)
		if first {
			defer c.finish(cached)
			cached.view, cached.err = read()
			return cached.view, cached.err
		}
		select {
		case <-cached.read:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		if !errors.Is(cached.err, context.Canceled) && !errors.Is(cached.err, context.DeadlineExceeded) {
			return cached.view, cached.err
		}
	}
}

// join returns the entry of a layer. first says that it is new, and the caller must read the layer.
func (c *Cache) join(layer uint32) (_ *cachedLayer, first bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if element := c.byNo[layer]; element != nil {
		c.hits++
		c.recent.MoveToFront(element)
		return element.Value.(*cachedLayer), false
	}
	c.misses++
	cached := &cachedLayer{layer: layer, read: make(chan struct{}), err: context.Canceled} // until read has returned
	c.byNo[layer] = c.recent.PushFront(cached)
	return cached, true
}

// finish keeps a layer that was read. Nothing else removes its entry before.
func (c *Cache) finish(cached *cachedLayer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	defer close(cached.read)
	if cached.err != nil {
		c.remove(c.byNo[cached.layer])
		return
	}
	cached.bytes = cached.view.memory()
	c.bytes += cached.bytes
	c.shrink()
}

// Add adds a layer that has just been sealed. Followers near the head are a
// little behind it and need this layer next.
func (c *Cache) Add(t *Tail) {
	v := t.Snapshot()
	v.IDs, v.index = nil, nil // readers of the cache need neither
	cached := &cachedLayer{layer: v.Layer, read: make(chan struct{}), view: v, bytes: v.memory()}
	close(cached.read)
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byNo[v.Layer] != nil {
		return
	}
	c.byNo[v.Layer] = c.recent.PushFront(cached)
	c.bytes += cached.bytes
	c.shrink()
}

func (c *Cache) remove(element *list.Element) {
	cached := c.recent.Remove(element).(*cachedLayer)
	delete(c.byNo, cached.layer)
	c.bytes -= cached.bytes
}

// singleBytesMax is the size of the largest layer that is kept, without any other. So a cache that
// has room for an ordinary layer also takes one of long-lived streams.
func (c *Cache) singleBytesMax() int64 { return 2 * c.bytesMax }

// shrink removes the layers that were not used for the longest time.
func (c *Cache) shrink() {
	for element := c.recent.Back(); element != nil && c.bytes > c.bytesMax; {
		if element.Value.(*cachedLayer).bytes == c.bytes && c.bytes <= c.singleBytesMax() {
			return
		}
		before := element.Prev()
		if element.Value.(*cachedLayer).bytes > 0 {
			c.remove(element)
		}
		element = before
	}
}

// Forget drops a layer from the cache after events were removed from it.
func (c *Cache) Forget(layer uint32) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if element := c.byNo[layer]; element != nil && element.Value.(*cachedLayer).bytes > 0 {
		c.remove(element)
	}
}

// Stats returns the hits and misses so far, and the size of the cached layers.
func (c *Cache) Stats() (hits, misses uint64, bytes int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.hits, c.misses, c.bytes
}
