// Package snapshots stores the states that folds have computed of streams.
//
// All of it is in Pebble, under two prefixes (keys.go, values.go). [Writer] applies the
// commands and serves a restore, and thin.go says which snapshots are kept. [Newest] and
// [Next] answer questions. [Verify] and [Dump] are for the commands of these names.
//
// A scavenge does not touch snapshots. A delete or a truncation removes those that it makes
// useless, when it is applied ([Writer.DropStale]).
package snapshots
