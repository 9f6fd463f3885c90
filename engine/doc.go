// Package engine is the storage engine: it applies the commands of the Raft log
// to a store of events on Pebble, and reads the events as of any point in time. The comment
// of [Engine] has the protocol.
//
// This package may change in any release.
//
// # What the caller must do
//
//	e, err := engine.Open(dir, engine.Options{OnFatal: stop})
//	for entries := range log {                // in order, after Applied()
//		results, err := e.Apply(entries)      // one goroutine; an error is fatal
//		…                                     // results[i] are those of entries[i]
//	}
//	index, _, err := e.Flush()                // the log may now be truncated up to index
//	err = e.Close()
//
// # Three parts
//
// A layer is a run of consecutive positions, sorted by stream. The newest layer is open, and in
// memory. All others are sealed.
//
//	reading     read*.go                        returns events, and changes nothing
//	applying    apply*.go, internal/apply       adds to the open layer, alike on all nodes
//	rewriting   rewrite*.go, internal/rewrite   changes sealed layers, on each node by itself
//
// They share internal/store: Pebble, the cache, the indexes, and the state that Apply
// publishes. The remaining files concern the store as a whole, such as its images and verification.
//
// # Reading
//
// A source finds the events: of one stream (internal/streamread), by position (read_scan.go), by types
// and tags (read_bytag.go), or by id (read_byid.go).
//
// # The other packages in internal
//
// Each imports only those before it:
//
//	keys       the table of prefixes, and the bytes of keys and values
//	pebbledb   Pebble's options, and the workarounds for its behaviour
//	layers     a layer in memory, and the cache of layers
//	archive    layers in a bucket, and what a node keeps of them
//	ingest     how events get from memory into Pebble, and what a crash leaves
//	prepare    the work on drafts that needs no order
//	hashindex  which layers may have an id
//	match      whether an event matches a query by types and tags
//	groups     what consumer groups have settled
//	lookup     single questions: the event at a position, what is visible
//	erased     the records that replace erased events
//	snapshots  the stored states of folds
//	schedules  events that are to be appended later
//	tagindex   which events may match such a query
//	window     recent events by their ids
//	streamread the events of one stream
//	image      full copies of a store
//	dumper     keys and commands as text
//	store      what the three parts share
//	verify     the checks of the invariants, and of the files
//	presearch  searches for conditions before their items are proposed
//	wakeup     finds the waiting followers that a new event concerns
//	lastmatch  whether the last match of a condition is still visible
//	count      how many visible events have each category and type
//
// Each key prefix has one row in internal/keys/prefixes.go, which purge, restore,
// verify and dump read. The packages groups, snapshots and schedules each own their
// keys: how they are written, cut, erased, verified and dumped.
//
// # Where to start reading
//
// internal/keys/keys.go; the comments of apply and rewrite; internal/lookup/horizon.go, which decides
// what a reader may see; archive.go, about layers in a bucket.
//
// # Invariants
//
// These hold after every batch. [Engine.Verify] checks each of them, and
// reports violations with its number:
//
//  1. Positions are dense: each one from 1 to the head is in exactly one layer,
//     once. Layers follow each other without a gap; the open one is the last.
//  2. Revisions are dense: those of a stream count from 0, across its layers.
//     Only a copy from another store leaves gaps: before the stream's first event
//     in a layer, which a truncation then hides.
//  3. The first event of a stream in a layer has an entry in i, which names the
//     layer, and every entry in i has its event.
//  4. o lists the events of its positions as the records have them; the open
//     layer has the lists that are complete.
//  5. c has exactly the hashes that follow from the records of its layer.
//  6. l has the bounds, bytes, digest and summary that follow from the records.
//  7. Each event that records a change to a stream as a whole has a state in s,
//     at the same position, which follows from the event and the previous
//     state.
//  8. Times never go back from one position to the next.
//  9. The head and the totals in m|applied are the ones that counting gives.
//  10. Each record is intact: both checksums, the digest, and its own key.
//  11. Every key is described in package keys.
//  12. The entries in m do not contradict each other: format, settings, chain.
//  13. Each event in the stream of definitions has its version in d, at the same
//     position and with the same content. The versions of a definition count
//     from 1.
//  14. n lists the snapshots in v. Each of them is intact, is of a revision that
//     its stream has, and is one that internal/snapshots/thin.go keeps.
//  15. Every defined group has its progress, within the store. Its counts match
//     its asides, and each aside can be found by its time and by the stream
//     that it holds. No other group has keys.
//  16. The remnants of removed events are intact. System events are never
//     removed, except those of the audit stream.
//  17. Each schedule has its receipt, its place in the order and, while it can fire, its
//     writes. Nothing else is in w, and its totals are the ones that counting gives.
//  18. t has exactly the types and tags of the events up to the position in u.
//  19. Each replacement in x has the stream, revision, time, id and type of its event.
//  20. b has an object for each layer before the boundary. The oldest of these layers
//     have an outline in a, with each position once, in place of their e, o and r keys.
package engine
