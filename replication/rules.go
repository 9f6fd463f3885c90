package replication

import (
	"time"

	"github.com/hashicorp/raft"
)

// rules disables single workarounds for defects of the library. The zero value
// has all workarounds enabled; only tests in this package use others. A test
// first shows the defect with the workaround disabled, and then that it is
// gone.
type rules struct {
	fastHeartbeats bool // heartbeats bypass Raft's main goroutine
	pipelining     bool // a second request is sent before the first is answered
	largeRequests  bool // 64 entries per request, of any size
	noWatchdogs    bool // nobody checks how long a write takes, or whether it fails
	verifyLeader   bool // reads rely on VerifyLeader's result
	anyDisk        bool // a member may return with an empty disk
	anyPeer        bool // nodes work together without having met
	unchecked      bool // the data on disk is not checked at the start
	uncovered      bool // entries covered by a snapshot count as missing from the log
	addressVotes   bool // a vote is for an address, whichever node has it
	unfilled       bool // small entries are sent a few at a time
	beatsWait      bool // heartbeats wait until entries are written
	toldEarly      bool // a node learns that it is removed before that is committed

	wrapLog func(raft.LogStore) raft.LogStore // adds faults between Raft and its disk
	hold    func(id raft.ServerID)            // called when an answer to AppendEntries has arrived
}

// config returns Raft's configuration for these options.
func (o *Options) config() *raft.Config {
	c := raft.DefaultConfig()
	c.LocalID = raft.ServerID(o.ID)
	c.HeartbeatTimeout = o.Timing.Heartbeat
	c.ElectionTimeout = o.Timing.Heartbeat
	// The longest that the library allows. No read relies on the lease, and with a
	// shorter one a leader on a busy machine steps down although nobody has missed it.
	c.LeaderLeaseTimeout = o.Timing.Heartbeat
	c.CommitTimeout = o.Timing.Heartbeat / 15 // the maximum delay after which a follower learns, while there are no appends, that an entry is committed
	// Heartbeats wait for earlier requests, so requests are kept short.
	c.MaxAppendEntries = requestEntries
	if o.rules.largeRequests {
		c.MaxAppendEntries = 64
	}
	c.BatchApplyCh = true
	c.NoSnapshotRestoreOnStart = true // a snapshot is only a record; the data is in the machine
	c.ShutdownOnRemove = false
	c.NoLegacyTelemetry = true
	// The log's size decides about snapshots and about what is kept, see trim.go.
	c.SnapshotInterval = 24 * time.Hour
	c.SnapshotThreshold = 1 << 60
	c.TrailingLogs = 1 << 60
	c.Logger = newLogger(o.Logger.With("node", o.ID, "part", "raft"))
	return c
}

// requestEntries is the maximum number of entries in one AppendEntries. With 64
// entries of 512 KiB, heartbeats were delayed until the leader was lost.
const requestEntries = 4
