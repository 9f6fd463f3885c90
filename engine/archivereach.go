package engine

import "github.com/firndb/firn"

// Unlike [Engine.Archive], these take no lock and no time, so they may be asked for every call.

// SearchedThrough returns the last position for which Apply relies on [Engine.SearchArchive]; 0 if
// no layer was ever archived.
func (e *Engine) SearchedThrough() firn.Position { return e.published.Load().ArchivedThrough() }

// DroppedThrough returns the last position whose event this node may have to fetch from the bucket;
// 0 if it has all events.
func (e *Engine) DroppedThrough() firn.Position {
	dropped := e.dropped() // first, so that it is within the sealed layers
	if dropped == 0 {
		return 0
	}
	return e.published.Load().Sealed[dropped-1].Last
}
