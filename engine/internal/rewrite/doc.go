// Package rewrite owns every change of a sealed layer. Each node makes these changes by itself, at
// its own time. No result of Apply depends on them.
//
//	sweep       removes the events that a scavenge has made gone          sweep.go, removal.go
//	redact      puts the replacements of erased events into their layer   redact.go
//	prune       does both to what a node keeps of a dropped layer         prune.go
//	drop        leaves the events of an archived layer to its object      move.go
//	bring back  makes them local again                                    bringback.go
//	repair      replaces corrupt events by those of another replica       repair.go
//
// Each of these only describes its edit. One function, changeLayer in change.go, carries it out,
// with the locks, the digest, the indexes and the cache. A purge (purge.go) then has Pebble rewrite
// the files that still hold old content, and the leader writes such objects again (object.go).
//
// A cut (cut.go) is the exception. It truncates a copy that nobody else uses, and the copy is closed
// afterwards, so it needs neither locks nor a valid cache.
//
// # Lock order
//
// A goroutine that holds one of these may take only those below it:
//
//	Rewriter.sweeping   shared by sweeps; exclusive for a move, or for WithCurrentLayer
//	Rewriter.purging    held by a purge, or by these two, which may wait for the bucket
//	hashindex.Index     its turn to change files; its Update enters the store
//	store.Local.Enter   shared by all who use Pebble; exclusive for Close
//	Rewriter.changing   held for one change of a layer; never while the network is used
//	tagindex.Index      its lock for writing
//	ingest.Writer       its turn to commit or ingest
//
// Apply and reads take none of the Rewriter's locks in this list.
package rewrite
