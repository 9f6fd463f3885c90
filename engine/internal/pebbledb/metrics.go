package pebbledb

// Metrics describe a store. The counters start when it is opened.
type Metrics struct {
	DiskBytes      uint64
	FlushedBytes   uint64 // including ingested tables
	CompactedBytes uint64
	Flushes        int64
	BlockCache     struct{ Hits, Misses int64 }

	// ReadsTableStats is true while Pebble has new tables to read in the background.
	ReadsTableStats bool
}

func (db *database) Metrics() Metrics {
	all := db.DB.Metrics()
	m := Metrics{
		DiskBytes:       all.DiskSpaceUsage(),
		Flushes:         all.Flush.Count,
		ReadsTableStats: !all.Table.InitialStatsCollectionComplete || all.Table.PendingStatsCollectionCount > 0,
	}
	m.BlockCache.Hits, m.BlockCache.Misses = all.BlockCache.Hits, all.BlockCache.Misses
	for i := range all.Levels {
		level := &all.Levels[i]
		m.FlushedBytes += level.TableBytesFlushed + level.TableBytesIngested
		m.CompactedBytes += level.TableBytesCompacted
	}
	return m
}
