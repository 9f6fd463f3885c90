// Package continuous keeps a store's backups in a bucket: bases, which are full copies, and the
// entries of the Raft log after them. docs/internals/formats/bucket.md has the layout and the bytes.
// It also writes and deletes the objects of archived layers, because backups decide how long those stay.
//
// This package may change in any release.
//
// The package serves Firn's own commands and nodes. Its API is not promised, and may change in any release.
//
// A restore takes a base, applies the entries after it, and compares the hash chain after each
// object of the log. So it ends with the bytes that the cluster had.
// Package internal/restore runs it from a [Plan].
//
// # Why it needs no lock
//
// A cluster writes only under its own history, and a restored one has a new history. Only the
// leader writes. Committed entries are the same on all nodes, so the late upload of a deposed
// leader only overlaps with its successor's. A base counts once its manifest is there, which is
// written after its files, and removed before them.
//
// Copies of one node's disk share a history. So a leader writes only while it has proof that the
// history is its cluster's own, and its bucket refuses all other writes.
//
// # Where to start reading
//
//	store.go, log.go, base.go   what is in the bucket
//	storage.go, take.go         a history as package backup's Storage and Target
//	survey.go, plan.go          what can be restored, and how
//	backer.go, lead.go          the tasks of every node, and those of the leader
//	proof.go, owner.go          why a history is this cluster's, and how the leader keeps checking
//	writers.go, takeover.go     what clusters with one history tell each other, and how a person decides
//	record.go, settings.go      what the cluster remembers about its bucket
//	location.go                 how it notices that a URL has become empty or older
//	rivals.go, confirm.go       other histories that may be in use, and how a person ends these warnings
//	ship.go                     how the leader uploads the log; log_end.go shows if its end is lost
//	maintain.go, expire.go      when it takes bases, and what it removes
//	rules.go, deletions.go      what the provider deletes and keeps by itself
//	check.go                    how it learns what the bucket really has
//	prefix_key.go, rekey.go     which keys may write under a prefix, and how they change
//	erasures.go                 what a restore must erase again; ship_erasures.go uploads it
//	erasures_unchecked.go       the erasures that an earlier release wrote without a checksum
//	handover.go                 what becomes of it when a history is removed
//	archive.go, members.go      how the leader moves layers to the bucket, and what it asks of the members
//	responder.go                how a member answers
//	pace.go                     how long the leader rests between layers
//	collect.go, holds.go        when an archived object is deleted; notices.go delays that
package continuous
