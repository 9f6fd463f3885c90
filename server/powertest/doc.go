// Package powertest tests power failures of whole nodes: of the store, the Raft
// log, the vote, and every other file in the data directory. It is for tests.
//
//	report, broken := powertest.Run(ctx, seed, 20_000)
//	points, broken := powertest.Every(ctx, seed, 4, 1)
//	faults, broken := powertest.Faults(ctx, seed, 1, 1)
//
// A node is a cluster of one, built by package server, on a disk in memory
// (Pebble's crashable MemFS). While it works or starts, the disk is copied
// before an operation that changes it, in a state that a power failure may
// leave: none, half or all of the unsynced data is kept, by blocks of 4 KiB and
// by names in directories. The node itself continues, so one life gives many
// power failures.
//
// A journal records what the clients asked for and what they were told, and
// each copy is kept with the length of the journal at that time. Later a node
// is started on the copy and compared with it:
//
//   - Acknowledged events are there exactly once, where the client was told, in
//     one piece. Positions and revisions have no gap. There are no other events
//     (Ledger in package check).
//   - The node has at least everything that the old one had applied, and its
//     log is the beginning of the old one's final log, with the same ids,
//     streams and times.
//   - Conditions were judged correctly, and a read by tags agrees with the log.
//   - The hash chain is the same at the same index.
//   - Changes to streams, definitions and snapshots are there as they were
//     acknowledged. The consumer group has passed what was acknowledged, and
//     nothing that was not delivered.
//   - Every invariant of the store holds (Verify).
//   - Requests with an unknown outcome are sent again with the same ids. The
//     answer says that this is a retry exactly if the events were there.
//
// Some of these nodes continue to work, and all of them may lose power while
// they start, and so on: a node goes through up to a dozen power failures.
//
// A power failure counts as losing data if bytes were written and not synced,
// in any file except the log's witness, which is not synced by design.
//
// Faults makes single operations fail instead, on every file and at any time.
//
// This package may change in any release.
package powertest
