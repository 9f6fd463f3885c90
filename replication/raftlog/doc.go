// Package raftlog is Raft's disk: it stores the entries of the log, the vote
// and the term, and the record of the newest snapshot.
//
// This package may change in any release.
//
// Everything is a record in one log (keys.go), so there is one order. What is
// stored in one step is one frame (frame.go): one synced write (write.go,
// direct.go) into a file whose blocks were written before (segment.go,
// keeper.go). Nothing is written twice and nothing is compacted; files without
// live entries are reused, or removed by [Log.Purge]. docs/internals/formats/raftlog.md
// describes the format, and how an incomplete last write differs from damage.
//
// # Opening
//
// A replica starts in this order:
//
//	log, err := raftlog.Open(dir, raftlog.Options{OnFatal: stop})
//	if id, meta, ok := log.Received(); ok {
//		…  // replace the engine's directory by the image with that id (again, if need be)
//		err = log.Adopt() // the log starts after the image; term and vote stay
//	}
//	…  // open the engine; it must have applied at least log.Snapshot().Index
//	snapshots := raftlog.NewSnapshots(log, images)
//	r, err := raft.NewRaft(config, fsm, log, log, snapshots, transport)
//	log.Running()
//
// Set config.NoSnapshotRestoreOnStart, because the record of a snapshot has no
// data to restore. raft.NewLogCache is not needed, because the newest entries
// are in memory.
//
// Open reads and checks every entry, which takes about a second for 1 GiB. If
// an entry is damaged or missing, or the log has lost its end, it returns
// [firn.ErrDamaged], so that the replica cannot vote.
//
// # What is durable on return
//
//   - StoreLogs: all the entries, in one synced write.
//   - StoreInBackground: nothing. The entries are durable when WaitSynced or any
//     later write has returned.
//   - DeleteRange: the removal, synced.
//   - SetUint64 and Set: the value, synced, with one exception. Raft writes a
//     vote in two steps, first the term and then the candidate. After a crash
//     between them, the previous candidate would appear to have the vote in the
//     new term. So LastVoteTerm stays in memory (and is read from there) until
//     LastVoteCand is set, and both are written at once. After a crash in
//     between, no vote was given.
//   - Reset and Adopt: everything they change, in one synced write.
//
// The log never gets a gap. New entries must follow the last one, or the newest
// snapshot if there is none. DeleteRange removes entries from the beginning, up
// to the newest snapshot, or from the end.
//
// How many entries to keep after a snapshot is limited in bytes, which Raft
// cannot count. So set its TrailingLogs so high that it never removes any, and
// call DeleteRange up to [Log.IndexForBytes].
//
// # When the disk fails
//
// After the first error that leaves the content of the disk in doubt, the log
// stops. It calls Options.OnFatal once, on a goroutine of its own, and from
// then on every method returns that error. No write returns nil after it.
// Damage that is found while reading has the same effect, because a replica
// with a damaged log must not vote.
//
// If the disk hangs, so does the caller of a write, which is mostly Raft's own
// goroutine. Package replication has a watchdog for that, and closes a node
// without waiting for Raft. This package does not wait for such a write either:
// entries can still be read, other writes return when the log is closed, and
// Close returns after some seconds. The directory then stays locked until the
// process ends.
//
// Raft answers some of these errors with a panic, which would end the process
// that embeds it. Two calls can cause that: reading an entry that must exist,
// and writing the current term. After [Log.Running] these calls do not return.
// They end the calling goroutine, which is one of Raft's, with runtime.Goexit.
// Raft then stops answering, but Shutdown still works. Other callers read
// entries with [Log.Entry], which always returns.
//
// # Snapshots and images
//
// A snapshot that this replica takes is a record of about 200 bytes: index,
// term and configuration. Its data is in the engine, which must have flushed
// everything up to the index before the record is written. So the snapshot of
// the FSM does this:
//
//	func (s *snapshot) Persist(sink raft.SnapshotSink) error {
//		if err := s.engine.Flush(); err != nil {
//			return err
//		}
//		sink.(*raftlog.Sink).Flushed()
//		return sink.Close()
//	}
//
// Closing a sink fails if neither Flushed was called nor an image was written
// to it, because Raft truncates the log as soon as the sink is closed.
//
// An image is a full copy of a replica's data. It is made only when Raft sends
// a snapshot to a replica that lags too far behind. [Images] connects both
// sides with the engine. Receiving an image:
//
//	Raft                     Snapshots                     Images
//	Create ────────────────► (nothing yet)
//	io.Copy ───────────────► first Write ────────────────► Receive(id, meta)
//	                         Write ──────────────────────► Receiver.Write
//	Close ─────────────────► Close ──────────────────────► Receiver.Finish: verified, synced
//	                         record "received", synced
//	                         from here on the log takes no entries
//	FSM.Restore ◄─────────── Open(id): the record, no bytes
//	                                   … the replica is closed and opened again, see above
//
// Until the record is written, nothing has changed for the replica. From then
// on StoreLogs and DeleteRange return an error, because their entries would be
// checked against data that is about to be replaced. So nothing is acknowledged
// that Adopt could remove. Votes continue. FSM.Restore starts the restart of
// the replica and returns nil; it must ignore what Raft still applies to the
// old engine.
//
// Adopt follows Raft's own rule: if the log has an entry with the image's index
// and term, it keeps the entries after it, otherwise it removes all entries.
package raftlog
