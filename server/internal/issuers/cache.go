package issuers

import (
	"crypto/sha256"
	"sync"
)

// cache keeps valid tokens by their hashes, so that an HTTP request costs no signature check.
// It has two halves. When the newer one is full, the older one is dropped.
type cache struct {
	mu           sync.RWMutex
	newer, older map[[sha256.Size]byte]*Token
	newerBytes   int
}

const (
	cacheHalfBytes = 8 << 20
	entryBytes     = 256 // beside the token's text
)

func (c *cache) get(hash [sha256.Size]byte) *Token {
	c.mu.RLock()
	defer c.mu.RUnlock()
	if t := c.newer[hash]; t != nil {
		return t
	}
	return c.older[hash]
}

func (c *cache) add(hash [sha256.Size]byte, t *Token) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.newer == nil || c.newerBytes >= cacheHalfBytes {
		c.older, c.newer, c.newerBytes = c.newer, map[[sha256.Size]byte]*Token{}, 0
	}
	c.newer[hash] = t
	c.newerBytes += len(t.text) + entryBytes
}
