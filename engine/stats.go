package engine

import (
	"time"

	"github.com/firndb/firn"
)

// Stats are statistics about a store. Events and Streams count everything that was
// ever written, even if it is hidden now. System streams and their events are
// counted separately.
type Stats struct {
	Events, SystemEvents   uint64
	Streams, SystemStreams uint64
	Bytes                  uint64 // size of all records
	Layers                 uint64 // number of sealed layers
	UnindexedLayers        uint64 // see [Engine.UnindexedLayers]
	OpenEvents             uint64 // number of events in the open layer
	Head                   firn.Position
	HeadTime               time.Time
	Scavenged              firn.Position // position of the newest scavenge; 0: there was none
	Scavengeable           Swept         // what another scavenge would remove, as of the node's last count
	LayersToSweep          uint64        // what this node still has to search after the newest scavenge
	DiskBytes              uint64

	BlockCacheHits, BlockCacheMisses int64 // since the store was opened, like all fields below
	LayerCacheHits, LayerCacheMisses uint64
	LayerCacheBytes                  int64
	StateCacheHits, StateCacheMisses uint64 // states of streams that Apply has looked up
	FlushedBytes, CompactedBytes     uint64 // written to disk
}

// Events returns [Stats].Events, without the cost of the other statistics.
func (e *Engine) Events() uint64 {
	s := e.store.State()
	return uint64(s.Progress.Head) - s.Progress.Totals.SystemEvents
}

// Stats returns statistics about the store.
func (e *Engine) Stats() (Stats, error) {
	if err := e.store.Enter(); err != nil {
		return Stats{}, err
	}
	defer e.store.Leave()
	s, m := e.store.State(), e.store.DB.Metrics()
	stats := Stats{
		Events: uint64(s.Progress.Head) - s.Progress.Totals.SystemEvents, SystemEvents: s.Progress.Totals.SystemEvents,
		Streams: s.Progress.Totals.Streams, SystemStreams: s.Progress.Totals.SystemStreams,
		Bytes:  s.Progress.Totals.Bytes,
		Layers: uint64(len(s.Sealed)), UnindexedLayers: e.UnindexedLayers(), OpenEvents: uint64(len(s.Tail.Records)),
		Head: s.Progress.Head, HeadTime: s.TimeOfHead(), Scavenged: s.ScavengedAt(), LayersToSweep: e.rewriter.LayersToSweep(),
		DiskBytes:    m.DiskBytes + e.store.IDIndex.Bytes(),
		FlushedBytes: m.FlushedBytes, CompactedBytes: m.CompactedBytes,
		BlockCacheHits: m.BlockCache.Hits, BlockCacheMisses: m.BlockCache.Misses,
		StateCacheHits: s.StateHits, StateCacheMisses: s.StateMisses,
	}
	stats.LayerCacheHits, stats.LayerCacheMisses, stats.LayerCacheBytes = e.store.Cache.Stats()
	return stats, nil
}

// Activity returns a number that grows with every entry and every read. Background work
// learns from it whether the store is in use.
func (e *Engine) Activity() uint64 { return e.store.State().Progress.Index + e.batches.Load() }
