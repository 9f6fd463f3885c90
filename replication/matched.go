package replication

import "github.com/hashicorp/raft"

// A follower may commit only entries that it knows to match the leader's: those up
// to the end of the request (figure 2 of the Raft paper). The library commits up to
// the end of the follower's own log, where an earlier leader may have left an entry
// that was never committed. Usually the request replaces that entry. But a leader
// chooses the end of a request before its pause between retries, and reads the
// commit index after it. The follower would then apply what nobody else has.

// limitToMatched lowers a request's commit index to its last entry. Both sender and
// receiver call it, so that a follower does not rely on its leader for this.
func limitToMatched(r *raft.AppendEntriesRequest) {
	r.LeaderCommitIndex = min(r.LeaderCommitIndex, r.PrevLogEntry+uint64(len(r.Entries)))
}
