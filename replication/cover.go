package replication

import (
	"errors"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn/replication/raftlog"
)

// A log that begins after a snapshot does not contain the terms of earlier
// entries. So the library refuses every request that refers to such an entry.
// The leader takes this for a difference between the logs, and tries again with
// one entry earlier, and so on. If the leader's own log still begins at entry
// 1, it finally sends entry 1 forever. A single lost answer is enough to cause
// this.
//
// But entries covered by a snapshot are committed, so they are the same in the
// log of every possible leader. Two changes tell the library so: requests are
// shortened to begin after the snapshot ([cover]), and the last entry of the
// snapshot seems to exist if its term is needed ([disk.GetLog]).

// cover removes from a leader's request the entries that the newest snapshot
// covers. The answer is then correct for the whole request.
func cover(log *raftlog.Log, r *raft.AppendEntriesRequest) {
	if r.PrevLogEntry == 0 && len(r.Entries) == 0 {
		return // a heartbeat
	}
	snapshot, ok := log.Snapshot()
	if !ok || r.PrevLogEntry >= snapshot.Index {
		return
	}
	r.Entries = r.Entries[min(uint64(len(r.Entries)), snapshot.Index-r.PrevLogEntry):]
	r.PrevLogEntry, r.PrevLogTerm = snapshot.Index, snapshot.Term
}

// GetLog returns an entry of the log. For the last entry of the newest
// snapshot, it returns a placeholder that has only the term. Entry 1 is excluded:
// it has no previous entry whose absence would make a leader send an image.
func (d *disk) GetLog(index uint64, entry *raft.Log) error {
	err := d.LogStore.GetLog(index, entry)
	if index <= 1 || d.uncovered || !errors.Is(err, raft.ErrLogNotFound) {
		return err
	}
	if snapshot, ok := d.kept.Snapshot(); ok && snapshot.Index == index {
		*entry = raft.Log{Index: index, Term: snapshot.Term, Type: raft.LogNoop, Extensions: []byte(placeholderMark)}
		return nil
	}
	return err
}

// placeholderMark is never stored or sent.
const placeholderMark = "placeholder"

var errShortened = errors.New("the log was shortened while the request was built; a full copy is sent instead")

// isPlaceholder reports whether [disk.GetLog] has made an entry up. A request contains
// one if the log was shortened after the leader had read the previous entry. It must not
// be sent: the follower would store a no-op in place of a committed command.
func isPlaceholder(entry *raft.Log) bool { return string(entry.Extensions) == placeholderMark }
