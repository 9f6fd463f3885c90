package server

import (
	"fmt"
	"runtime/debug"
	"slices"

	"github.com/firndb/firn/engine"
)

const (
	memoryBytesMin = 1 << 30
	programBytes   = 64 << 20 // code and the stacks of threads, which Go's limit does not cover
)

// checkMemory derives the size of the caches from Config.MemoryBytes, or checks that they fit.
func (c *Config) checkMemory() error {
	switch most := (c.MemoryBytes - memoryBytesMin/2) / 2; {
	case c.MemoryBytes == 0:
	case c.MemoryBytes < memoryBytesMin:
		return fmt.Errorf("memory of %d bytes; give at least 1 GiB", c.MemoryBytes)
	case c.CacheBytes == 0:
		c.CacheBytes = c.MemoryBytes / 4
	case c.CacheBytes > most:
		return fmt.Errorf("a cache of %d MiB in %d MiB of memory; give a cache of at most %d MiB, or leave it out", c.CacheBytes>>20, c.MemoryBytes>>20, most>>20)
	}
	return nil
}

// engineCacheBytes is the engine's part of the caches. The Raft log has the rest.
func (c *Config) engineCacheBytes() int64 { return c.CacheBytes * 15 / 16 }

// answerBytes limits the answers that clients have not taken; 0: the default.
func (c *Config) answerBytes() int64 { return min(c.MemoryBytes/8, 512<<20) }

// followerLayers limits the layers that subscriptions hold beside the cache; 0: the default.
func (c *Config) followerLayers() int { return int(min(c.MemoryBytes/(1<<30), 8)) }

// heapBytes is what Config.MemoryBytes leaves to Go's heap, including garbage.
func (c *Config) heapBytes(cgo bool) int64 {
	heap := c.MemoryBytes - programBytes
	if cgo {
		heap -= engine.PebbleBytes(c.engineCacheBytes()) * 3 / 2 // malloc keeps some of what was freed
	}
	return heap
}

// limitMemory makes the garbage collector keep the process within Config.MemoryBytes. A
// lower GOMEMLIMIT stays.
func (n *Node) limitMemory() error {
	if n.config.MemoryBytes > 0 {
		debug.SetMemoryLimit(min(debug.SetMemoryLimit(-1), n.config.heapBytes(builtWithCgo())))
	}
	return nil
}

func builtWithCgo() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "CGO_ENABLED", Value: "1"})
}
