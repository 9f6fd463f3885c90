package replication

import (
	"slices"

	"github.com/hashicorp/raft"

	"github.com/firndb/firn/internal/testing/planted"
)

// The library sends an entry to the followers when StoreLogs has returned, so an
// append would wait for two syncs in a row. Therefore a leader's StoreLogs returns
// at once, and the leader syncs while its followers do. The library then counts
// the leader too early: its commit index may cover an entry that no majority has
// synced. Four rules keep that from having an effect:
//
//  1. Only a leader's commands are written in the background ([disk.mayOverlap]).
//  2. Every other write to the log waits for them (raftlog.Log.StoreInBackground).
//     A node stores a later term before it follows a leader, votes or becomes a
//     candidate in that term. So neither its acknowledgements nor its votes rest
//     on an entry that is not synced.
//  3. The machine applies only what this node has synced ([fsm.waitSynced]).
//  4. A commit index leaves this node only as far as it has synced
//     ([transport.limitCommit], [Node.commitIndex]).
//
// docs/internals/decisions/replication-leader-sync.md says what is lost without each.

// mayOverlap reports whether entries may be sent before they are synced here.
// Raft itself acts on the commit of a leader's first entry and of a change of the
// members, out of reach of rules 3 and 4. A single node would gain nothing.
//
// It runs on Raft's main goroutine, which alone changes the state.
func (d *disk) mayOverlap(entries []*raft.Log) bool {
	r := d.raft.Load()
	return r != nil && r.State() == raft.Leader &&
		!slices.ContainsFunc(entries, func(e *raft.Log) bool { return e.Type != raft.LogCommand }) &&
		len(r.GetConfiguration().Configuration().Servers) > 1
}

// storeInBackground starts a write that Raft does not wait for. The watchdog
// still sees it, and its failure still stops the node.
func (d *disk) storeInBackground(entries []*raft.Log) error {
	err := d.kept.StoreInBackground(entries, func() {
		d.background.start()
		d.before()
	}, func(err error) {
		d.background.stop()
		d.wrote(entries, err)
	})
	if err != nil {
		d.failed(err)
	}
	return err
}

// waitSynced waits until this node has synced an entry. If it never does, the node
// has failed or is being closed, and nothing more is applied.
func (f *fsm) waitSynced(index uint64) {
	if f.over == nil && !planted.Is(planted.AppliedBeforeSync) { // the caller is answered while only a minority has the entry
		f.over = f.disk.kept.WaitSynced(f.ctx, index)
	}
}

// limitCommit must be the last change to a request's commit index.
func (t *transport) limitCommit(args *raft.AppendEntriesRequest) {
	if !planted.Is(planted.CommitSentBeforeSync) { // a follower applies an entry that only a minority has
		args.LeaderCommitIndex = t.log.LimitToSynced(args.LeaderCommitIndex)
	}
}

// commitIndex returns the last entry that is known to be synced at a majority.
func (n *Node) commitIndex() uint64 { return n.o.Log.LimitToSynced(n.raft.CommitIndex()) }
