package replication

import "sync"

// transfers remembers to which voters a transfer of leadership has failed.
//
// A transfer that times out leaves a request with the library's replication to that voter. Until that
// is taken, the next transfer blocks without a time limit, and the leader refuses appends meanwhile. If
// the leader steps down or stops first, it blocks for ever; see [refusal].
type transfers struct {
	failed sync.Map // from a voter's id to its last failedTransfer
}

type failedTransfer struct{ term, lastIndex uint64 }

func (t *transfers) noteFailed(id string, term, lastIndex uint64) {
	t.failed.Store(id, failedTransfer{term, lastIndex})
}

// isPending reports whether a voter with this commit index lacks entries that a failed transfer of this
// term has asked for.
func (t *transfers) isPending(id string, term, commit uint64) bool {
	last, ok := t.failed.Load(id)
	return ok && last.(failedTransfer).term == term && commit < last.(failedTransfer).lastIndex
}
