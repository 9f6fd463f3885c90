package server

import (
	"context"
	"fmt"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"time"

	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/task"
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
		return fmt.Errorf("a memory limit of %d bytes is too low; use at least 1 GiB", c.MemoryBytes)
	case c.CacheBytes == 0:
		c.CacheBytes = c.MemoryBytes / 4
	case c.CacheBytes > most:
		return fmt.Errorf("a cache of %d MiB is too large for %d MiB of memory; use at most %d MiB, or omit --cache", c.CacheBytes>>20, c.MemoryBytes>>20, most>>20)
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

// memoryTask lowers Go's limit by what the process holds beside Go's memory. Most of that belongs
// to SQLite, which maps its own: nothing without views, and hundreds of MiB while large queries run.
func (n *Node) memoryTask() task.Task {
	const pause = 100 * time.Millisecond
	ceiling := debug.SetMemoryLimit(-1)
	adjust := func(context.Context) error {
		if use, ok := readProcessUse(); ok {
			debug.SetMemoryLimit(min(ceiling, n.config.heapBytesBeside(int64(use.memory)-goBytes())))
		}
		return nil
	}
	// Node task: With `--memory`, limits the Go heap to the part of [the budget](../reference/limits.md#memory) that SQLite and the
	// executable do not use.
	return task.Task{Name: "memory", Step: task.Every(pause, adjust), Close: func() { debug.SetMemoryLimit(ceiling) }}
}

// heapBytesBeside leaves Go at least half of the budget. With less it would only collect garbage.
func (c *Config) heapBytesBeside(otherBytes int64) int64 {
	return max(c.MemoryBytes-otherBytes, c.MemoryBytes/2)
}

// goBytes returns the memory that counts towards Go's limit.
func goBytes() int64 {
	samples := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	metrics.Read(samples)
	return int64(samples[0].Value.Uint64() - samples[1].Value.Uint64())
}

func builtWithCgo() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "CGO_ENABLED", Value: "1"})
}
